#!/bin/bash
# A lock in a Redis primary with a replica, which three sentinels promote. Both servers sync every write, but replication
# is asynchronous, so a failover can give one lock to two clients. REPLICA=no leaves only the primary.
set -u
dir=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null; wait 2>/dev/null; rm -rf "$dir"' EXIT

start() { # name port setting...
	mkdir "$dir/$1"
	printf '%s\n' "dir $dir/$1" "port $2" 'bind 127.0.0.1' "${@:3}" >"$dir/$1/conf"
	case $1 in
	sentinel*) SIMRUN_NODE=$1 redis-server "$dir/$1/conf" --sentinel >"$dir/$1.log" & ;;
	*) SIMRUN_NODE=$1 "$(dirname "$0")/../lib/redis-repaired.sh" "$dir/$1" --include "$dir/$1/conf" >"$dir/$1.log" & ;;
	esac
}
durable=('save ""' 'appendonly yes' 'appendfsync always' 'repl-diskless-sync-delay 0')
start primary 7001 "${durable[@]}"
targets=redis://127.0.0.1:7001
if [ "${REPLICA:-}" != no ]; then
	start replica 7002 "${durable[@]}" 'replicaof 127.0.0.1 7001'
	targets+=,redis://127.0.0.1:7002
	until redis-cli -p 7002 info replication 2>/dev/null | grep -q master_link_status:up; do sleep 0.1; done
	for i in 1 2 3; do
		start "sentinel$i" "2700$i" 'sentinel monitor locks 127.0.0.1 7001 2' \
			'sentinel down-after-milliseconds locks 1000' 'sentinel failover-timeout locks 3000'
	done
	until [ "$(redis-cli -p 27001 sentinel sentinels locks 2>/dev/null | grep -c '^runid')" = 2 ]; do sleep 0.5; done
fi
simrun workload lock -targets "$targets" "$@"
