#!/bin/sh
# Exits with the status $1 if a node loses the data that it has synced.
mkdir store.d && : >store.d/f && sync
SIMRUN_NODE=n sh -c '[ -e store.d/f ] && [ ! -e store.ack ] && echo a >store.d/f && sync store.d/f; sleep 100' &
sleep 1
touch store.ack
sleep 5
[ -s store.d/f ] || exit "$1"
