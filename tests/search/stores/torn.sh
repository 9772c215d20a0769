#!/bin/sh
# A store that overwrites its two pages with one synchronous write, and takes that for atomic.
if [ "${1:-}" = node ]; then
	[ ! -s record ] || cmp -s record a || cmp -s record b || simrun fail 'the record is torn'
	for version in b a b a; do
		sleep 0.5
		dd if=$version of=record bs=8192 conv=notrunc oflag=dsync status=none
	done
	exec sleep 999
fi
printf %08192d 0 | tee record >a
tr 0 1 <a >b
sync
SIMRUN_NODE=db "$0" node &
sleep 0.1
simrun setup-complete
sleep 3
