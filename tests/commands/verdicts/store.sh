#!/bin/sh
# Exits with the status $1 if a node loses the data that it has synced.
mkdir /tmp/d && : >/tmp/d/f && sync
SIMRUN_NODE=n sh -c '[ -e /tmp/d/f ] && [ ! -e /tmp/ack ] && echo a >/tmp/d/f && sync /tmp/d/f; sleep 100' &
sleep 1
touch /tmp/ack
sleep 5
[ -s /tmp/d/f ] || exit "$1"
