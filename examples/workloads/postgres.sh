#!/bin/bash
# One PostgreSQL server, checked as serializable. ISOLATION=repeatable-read runs the transactions at that level.
# DATA names a data directory to keep. If a native run has made it, simulated runs are spared initdb.
set -u
for bin in /usr/lib/postgresql/*/bin; do :; done # the newest
dir=$(mktemp -d)
data=${DATA:-$dir/data}
# A simulation ends its nodes and discards its files by itself, and faster.
[ "${SIMRUN_OUTPUT-}" ] || trap 'kill -INT $(jobs -p) 2>/dev/null; wait; rm -rf "$dir"' EXIT

as=() # the server refuses to run as root
[ "$(id -u)" != 0 ] || { chown postgres "$dir" && as=(setpriv --reuid postgres --regid postgres --clear-groups); }
cd "$dir" || exit 1
[ -d "$data" ] || "${as[@]}" "$bin/initdb" -D "$data" -U postgres -A trust --no-locale --wal-segsize 1 >log || exit 1
# A crash during start-up can leave postmaster.pid empty, and the server then refuses to start.
# shellcheck disable=SC2016
SIMRUN_NODE=postgres "${as[@]}" sh -c 'rm -f "$0/postmaster.pid"; exec "$@"' "$data" \
	"$bin/postgres" -D "$data" -p 15432 -k '' -h 127.0.0.1 -c shared_buffers=1MB \
	-c deadlock_timeout=50ms -c recovery_init_sync_method=syncfs -c autovacuum=off >log 2>&1 &

simrun workload list-append -targets postgres://postgres@127.0.0.1:15432 -isolation "${ISOLATION:-serializable}" \
	-consistency serializable -clients 2 -keys 2 -for 1s -rate 30
