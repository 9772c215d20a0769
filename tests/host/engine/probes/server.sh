#!/bin/sh
# Waits for a stop signal at its first start. At its second start, it prints which one it has received.
if [ -e /started ]; then
	echo "received=$(cat /received 2>/dev/null)"
	echo end=
	exit
fi
: >/started
trap 'echo TERM >/received; exit' TERM
trap 'echo INT >/received; exit' INT
echo ready
sleep 1000 &
wait
