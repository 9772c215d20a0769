#!/bin/bash
# A driver of two nodes that exchange packets. Its argument is the command that follows a refused connection.
SIMRUN_NODE=db ./till &
sleep 0.1
SIMRUN_NODE=app sh -c 'while sleep 1; do ./till 1 >/dev/null 2>&1; done' &
simrun setup-complete
for _ in {1..6}; do
	sleep 0.5
	(echo GET /x >/dev/tcp/127.0.0.1/7100) || { eval "$1"; exit; }
done
