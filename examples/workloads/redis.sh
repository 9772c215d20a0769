#!/bin/bash
# A Redis primary that syncs every write, and a replica. READS=replica also reads from the replica, which may lag.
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

targets=7001
[ "${READS:-}" != replica ] || targets=7001,7002

# Without -e, redis-cli exits with 0 after an error, which would count as an acknowledgement.
export SWAP="if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], ARGV[2]) return 1"
# shellcheck disable=SC2016 # the commands' shell expands the variables
simrun workload register -targets $targets -keys 1 -for 1s -rate 10 \
	-read 'redis-cli -e -p $TARGET get $KEY' \
	-write 'redis-cli -e -p 7001 set $KEY $VALUE' \
	-cas 'redis-cli -e -p 7001 eval "$SWAP" 1 $KEY $FROM $TO'
