#!/bin/sh
# A test of a store that syncs its write unless SYNC is off. The file `regressed` removes the sync.
if [ -z "${SIMRUN_NODE-}" ]; then
	simrun setup-complete
	[ -z "$(SIMRUN_NODE=db sh store.sh)" ] || [ -s data ] || simrun fail 'a write is lost'
elif [ ! -e started ]; then
	: >started
	sync .
	echo 1 >data
	[ "${SYNC-}" = off ] || [ -e regressed ] || sync data .
	echo stored
	sleep 1
fi
