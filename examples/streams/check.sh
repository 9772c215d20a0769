#!/usr/bin/env bash
# Hunts pass the safe configurations, and find and shrink the failures that README.md lists.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/example_begin.bash
. "$here/../../tests/lib/example_begin.bash"
time_limit=1800
cp "$here/simrun.json" .
hunt=(simrun hunt -c simrun.json)
lost='^failure 1 .*an acknowledged write is lost' twice='^failure 1 .*two clients hold one lock'

if have redis redis-server redis-cli; then
	answers 0 'Redis Streams pass' '^60 runs: 60 passed' "${hunt[@]}" -runs 60 "$here/redis-log.sh"
	answers 1 'appendfsync everysec loses messages' "$lost" \
		"${hunt[@]}" -runs 100 -until-fail -env APPENDFSYNC=everysec "$here/redis-log.sh"
	says 'the cause is an unsynced write' 'cause: .*incr\.aof.* never made durable'
	answers 1 'a failover gives a Redis lock to two clients' "$twice" \
		"${hunt[@]}" -runs 200 -until-fail -faults -clock-jump,-clock-drift,-clock-strobe,-leap "$here/redis-lock.sh"
	says 'one of them got it from the replica' '^failure 1 .* at replica'
fi
if have jetstream nats-server; then
	answers 1 'JetStream loses messages' "$lost" "${hunt[@]}" -runs 100 -until-fail "$here/jetstream.sh"
	says 'the cause is an unsynced write' 'cause: .*\.blk.* never made durable'
fi
if have etcd etcd; then
	for workload in watch lock; do
		succeeds "etcd: $workload passes without faults" simrun -c simrun.json -faults none "$here/etcd.sh" $workload
	done
fi
done_testing
