#!/bin/sh
# Redis stores an expiry as a time of the wall clock, so a step of that clock ends a lease early.
# With SAFE=1 the key has no expiry.
SIMRUN_NODE=redis redis-server --port 7001 --save '' --appendonly yes --appendfsync always --loglevel warning &
python3 -S client.py lease
