#!/bin/sh
# A driver that waits $1 times 4 s for a worker. With WEDGES, the worker hangs after a long pause. With TAKES_OVER, a
# standby becomes a second worker after its timeout.
# shellcheck disable=SC2016 # the nodes expand what is in single quotes
SIMRUN_NODE=worker sh -c 'began=$(date +%s); sleep 2; sleep 2; sleep 2
	[ -n "$WEDGES" ] && [ $(($(date +%s) - began)) -gt 60 ] || : >finished; sleep 999' &
SIMRUN_NODE=standby sh -c 'sleep 60; [ -z "$TAKES_OVER" ] || [ -e finished ] || : >second; sleep 999' &
for _ in $(seq "$1"); do
	sleep 4
	[ ! -e second ] || simrun fail 'two workers'
	[ ! -e finished ] || exit 0
done
simrun fail 'no answer'
