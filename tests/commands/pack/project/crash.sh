#!/bin/sh
# Fails if its node is restarted. Only then does it skip a program that reads one more file.
simrun start server -- sh -c 'echo started >>/tmp/starts; sync; exec sleep 100'
sleep 5
[ "$(wc -l </tmp/starts)" = 1 ] || exit 1
head data/extra.txt
