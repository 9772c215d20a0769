#!/usr/bin/env bash
# The safe configurations pass, and simrun finds the failures that README.md lists. examples/systems/etcd has a pin of etcd's lease.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/example_begin.bash
. "$here/../../tests/lib/example_begin.bash"
time_limit=1800
cp "$here/simrun.json" .
hunt=(simrun hunt -c simrun.json)
lost='^failure 1 .*an acknowledged write is lost'

if have redis redis-server redis-cli; then
	answers 0 'Redis Streams pass' "$(all_pass 12)" "${hunt[@]}" -runs 12 -disk-error-panics any "$here/redis-log.sh"
	answers 1 'appendfsync everysec loses messages' "$lost" \
		"${hunt[@]}" -runs 100 -until-fail -shrink 0 -env APPENDFSYNC=everysec "$here/redis-log.sh"
	says 'the find names the server' '^failure 1 .* send of [0-9]+ at redis'
	# The faults are given, because a hunt may first find that a sentinel aborts.
	answers 1 'a failover gives a Redis lock to two clients' 'symptom: two clients hold one lock' \
		simrun -c simrun.json -seeds 1-10 -until-fail -faults none \
		-fault 'partition:groups=primary|replica,event=setup_complete,for=9s' \
		-fault pause:node=primary,event=setup_complete,lag=1s,for=8s "$here/redis-lock.sh" -lease 10s -timeout 500ms
fi
if have jetstream nats-server; then
	succeeds "JetStream's client gives up on a silent connection" simrun -c simrun.json \
		-fault 'silence:on=driver,peer=nats,data=next_by_subj,which=reply,for=15m,lasts=beyond-quiet' "$here/jetstream.sh"
	answers 1 'JetStream loses messages' "$lost" "${hunt[@]}" -runs 100 -until-fail -shrink 0 -faults power "$here/jetstream.sh"
fi
if have etcd etcd etcdctl; then
	succeeds 'etcd: lock passes without faults' simrun -c simrun.json -faults none "$here/etcd.sh" lock
	if [[ $(etcd --version) = *' 3.4.23'* ]]; then
		answers 1 'etcd: a watch misses a delete' '^failure 1 .*a watcher misses an event: delete' \
			"${hunt[@]}" -runs 100 -until-fail -shrink 0 "$here/etcd.sh" watch
		exits 0 'etcd: the delete is missed natively' "$private_net" "$here/native-delete-missed.sh"
	fi
fi
done_testing
