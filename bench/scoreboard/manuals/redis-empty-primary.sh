#!/bin/sh
# A primary without persistence restarts empty, and its replica then drops its own copy of the data.
# With SAFE=1 the primary has a durable log.
durable=no
[ "${SAFE:-}" != 1 ] || durable=yes
mkdir primary replica
SIMRUN_NODE=primary redis-server --port 7001 --dir primary --save '' --appendonly $durable --appendfsync always \
	--repl-diskless-sync-delay 0 &
SIMRUN_NODE=replica redis-server --port 7002 --dir replica --save '' --replicaof 127.0.0.1 7001 &
python3 -S client.py replicate
