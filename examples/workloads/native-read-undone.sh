#!/bin/bash
# Without simrun: Redis is killed between the write of its log and the sync. It restarts, and returns the new value without
# a sync of that log. Exits with 0 only if the old value is back once the unsynced bytes are removed. SERVER selects the binary.
set -eu
[ "${1-}" = inside ] || exec "$(dirname "$0")/../../tests/lib/private_net.sh" "$0" inside
dir=$(mktemp -d)
trap 'exec 2>/dev/null; jobs -pr | xargs -r kill -KILL || true; wait; rm -rf "$dir"' EXIT
cd "$dir"
log=$PWD/appendonlydir/appendonly.aof.1.incr.aof

start() { # STRACE_OPTION...
	strace -D -f -qq -o syncs -P "$log" -e trace=fsync,fdatasync "$@" \
		"${SERVER:-redis-server}" --bind 127.0.0.1 --save '' --appendonly yes --appendfsync always >>redis.log &
	timeout 60 sh -c 'until redis-cli -e dbsize; do sleep 0.2; done' >/dev/null 2>&1
}

start -e inject=fdatasync:signal=KILL:when=2
redis-cli -e set key old
synced=$(stat -c %s "$log")
if redis-cli -e set key new; then exit 1; fi
wait

start
[ "$(redis-cli get key)" = new ]
sleep 2 # a periodic sync would show too
if grep sync syncs; then exit 1; fi
kill -KILL $!
wait

truncate -s "$synced" "$log"
start
[ "$(redis-cli get key)" = old ]
