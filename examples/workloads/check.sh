#!/usr/bin/env bash
# Each example passes in its safe configuration, and is caught in the unsafe one, with one chosen fault.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/example_begin.bash
. "$here/../../tests/lib/example_begin.bash"
time_limit=1200
cp "$here/simrun.json" .

example() { # NAME UNSAFE_SETTING FAULT FAILURE [OPTION...]
	local name=$1 unsafe=$2 fault=$3 failure="$4" command=("${@:5}" "$here/$1.sh")
	succeeds "$name: the safe configuration passes" simrun -c simrun.json -fault "$fault" "${command[@]}"
	fails_with "$name: $unsafe is caught" "$failure" \
		simrun -c simrun.json -seeds 1-30 -until-fail -fault "$fault" -env "$unsafe" "${command[@]}"
}

if have redis redis-server; then
	example redis READS=replica cut:from=primary,to=replica,event=setup_complete,for=2s 'linearizability: .*stale read' \
		-env SYNC_LOG=1
	at_sync='node=primary,call=fdatasync,path=*.incr.aof,downtime=1ms'
	undo=(-c simrun.json -seeds 1-20 -until-fail -faults none
		-fault "crash:$at_sync,when=2" -fault "power:$at_sync,when=3,policy=all-lost")
	fails_with 'redis: a crash and a power loss undo a read' 'symptom: a read was undone' \
		simrun "${undo[@]}" -env UNDONE_READS=fail "$here/redis.sh"
	seed=$(sed -nE 's/^FAIL seed ([0-9]+).*/\1/p' "$out_file")
	succeeds 'redis: the script accepts that by default' simrun "${undo[@]:0:2}" -seed "$seed" "${undo[@]:5}" "$here/redis.sh"
	succeeds 'redis: SYNC_LOG=1 prevents that' \
		simrun "${undo[@]:0:2}" -seed "$seed" "${undo[@]:5}" -env UNDONE_READS=fail -env SYNC_LOG=1 "$here/redis.sh"
	if have 'redis: natively' strace; then exits 0 'redis: a read is undone natively' "$here/native-read-undone.sh"; fi
fi
if have etcd etcd etcdctl; then
	example etcd READS=serializable 'partition:groups=etcd1|etcd2+etcd3,event=setup_complete,for=3s' 'linearizability: .*stale read' \
		-durable 'restart:write:*.wal' # see README.md
	succeeds 'etcd with an operator passes' simrun -c simrun.json -faults none -env SNAPSHOT_EVERY=5 "$here/operated-etcd.sh"
	for action in compact 'upgrade 3' promote; do says "the operator gets through: $action" "^operator: $action"; done
fi
if have postgres psql setpriv; then
	share_with_users
	install -d -m 777 "$work/postgres"
	export DATA=$work/postgres/data
	answers 0 'postgres: natively' '^[1-9][0-9]* acknowledged' "$private_net" "$here/postgres.sh"
	example postgres ISOLATION=repeatable-read slow-link:from=postgres,to=driver,delay=2ms,event=setup_complete,for=1s \
		'isolation: .* not serializable' -env DATA
fi
done_testing
