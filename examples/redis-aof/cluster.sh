#!/bin/bash
# A redis that makes its log durable every second, and a client that counts on what was acknowledged:
#
#     simrun -seeds 1-50 -faults power:rate=60/m examples/redis-aof/cluster.sh
#
# With SAFE=1 every write is durable before it is acknowledged (appendfsync always), and nothing is lost.
set -u
# shellcheck source=examples/lib/redis.bash
. "$(cd "$(dirname "$0")" && pwd)/../lib/redis.bash"

start=(redis-server --dir)
[ "${SAFE:-}" != 1 ] || start=("$(dirname "$0")/../lib/redis-repaired.sh")
SIMRUN_NODE=redis "${start[@]}" "$dir" --port 7001 --bind 127.0.0.1 --save '' --daemonize no \
	--appendonly yes --appendfsync "$([ "${SAFE:-}" = 1 ] && echo always || echo everysec)" --logfile "$dir/log" &
server=$!

for i in $(seq 25); do
	ask set "key$i" "value$i"
	sleep 0.05
done
lost=
for i in $(seq 25); do
	ask get "key$i"
	[ "$reply" = "value$i" ] || lost+=" key$i"
done
[ -z "$lost" ] || { echo "acknowledged and lost:$lost"; exit 1; }
echo "25 acknowledged writes are there"
