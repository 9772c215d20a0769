#!/usr/bin/env bash
# safe.sh redis|postgres|etcd [RUNS [OPTION...]]: a hunt with the workload kv passes the system's safe settings.
# RUNS is 100 by default, and the options go to the hunt. examples/workloads/README.md explains the settings.
# shellcheck disable=SC2016,SC2317 # guests expand their variables; systems are called by name
set -u
# shellcheck source=tests/lib/example_begin.bash
. "$(dirname "$0")/../../lib/example_begin.bash"
system=${1:?expected redis, postgres or etcd} runs=${2:-100}
options=(-c "$top/examples/workloads/simrun.json")

script() { # TARGET SERVER...
	printf '#!/bin/bash\nSIMRUN_NODE=db %s&\nsimrun workload kv -targets %s -for 2s\n' "$(printf '%q ' "${@:2}")" "$1" >test.sh
	chmod 755 test.sh
}

prepare_redis() {
	requires redis redis-server
	options+=(-env SYNC_LOG=1 -faults +disk-error:call=write+pwrite64+pwritev -faults -fsync-error)
	script redis://db "$top/examples/lib/redis-repaired.sh" . --bind 127.0.0.1 --save '' --appendonly yes --appendfsync always
}

prepare_postgres() {
	local bin as=() data=$work/pg/data
	for bin in /usr/lib/postgresql/*/bin; do :; done
	requires postgres "$bin/initdb" setpriv
	share_with_users
	options+=(-faults +disk-error:call=write+pwrite64+pwritev) # it loses data after a failed read
	install -d -m 777 "$work/pg"
	[ "$(id -u)" != 0 ] || as=(setpriv --reuid postgres --regid postgres --clear-groups)
	"${as[@]}" "$bin/initdb" -D "$data" -U postgres -A trust --no-locale --no-sync --wal-segsize 1 >"$out_file" || exit 1
	script postgres://postgres@db "${as[@]}" sh -c 'rm -f "$0/postmaster.pid"; exec "$@"' "$data" "$bin/postgres" -D "$data" \
		-k '' -h 127.0.0.1 -c shared_buffers=1MB -c recovery_init_sync_method=syncfs -c autovacuum=off
}

prepare_etcd() {
	requires etcd etcd
	script etcd://db etcd --logger zap --log-level error
}

"prepare_$system" || exit 2
succeeds "$system: a hunt of $runs runs" simrun hunt -json "$work/runs.json" -seed 1 -runs "$runs" "${options[@]}" "${@:3}" ./test.sh
holds "$system: nine of ten runs have a verdict" "10 * $(jq -s 'map(select(.verdict == "pass")) | length' "$work/runs.json") >= 9 * $runs"
sed 's/^/# /' "$out_file"
done_testing
