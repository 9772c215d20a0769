#!/bin/bash
# A Redis primary that syncs every write, and a replica. READS=replica also reads from the replica, which may lag.
# UNDONE_READS=fail also demands that no power loss undoes a read of an unacknowledged write.
set -u
dir=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null; wait 2>/dev/null; rm -rf "$dir"' EXIT # a replica can refuse SIGTERM

start() { # name port options...
	mkdir "$dir/$1"
	SIMRUN_NODE=$1 "$(dirname "$0")/../lib/redis-repaired.sh" "$dir/$1" --port "$2" --bind 127.0.0.1 --save '' --appendonly yes \
		--appendfsync always --repl-diskless-sync-delay 0 "${@:3}" >"$dir/$1.log" &
}
start primary 7001
start replica 7002 --replicaof 127.0.0.1 7001

targets=redis://127.0.0.1:7001
[ "${READS:-}" != replica ] || targets+=,redis://127.0.0.1:7002
simrun workload register -targets $targets -keys 1 -for 1s -rate 10 -undone-reads "${UNDONE_READS:-accept}"
