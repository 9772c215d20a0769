#!/bin/bash
# A Redis Cluster of three primaries and three replicas, and the action that upgrades one of them to the program $NEW.
# Replicas never take over, so no write may be lost. docs/guides/writing-a-test.md explains actions.
#
#   simrun hunt -c redis-cluster.json -env NEW=/path/to/redis-server ./redis-cluster.sh
options() { # N
	echo --port "700$1" --bind 127.0.0.1 --dir "data/$1" --cluster-enabled yes --cluster-node-timeout 2000 \
		--cluster-replica-no-failover yes --appendonly yes --appendfsync always --repl-diskless-sync-delay 0
}

await_ready() { # N
	for _ in {1..20}; do
		[[ $(redis-cli -p "700$1" <<<$'cluster info\ninfo replication' 2>&1) =~ state:ok.*(role:master|link_status:up) ]] && return
		sleep 0.5
	done
	return 1
}

# shellcheck disable=SC2046 # the options are separate words
if [ "${1-}" = upgrade ]; then
	simrun restart "$NODE" -- "${NEW:-redis-server}" $(options "${NODE#n}") && await_ready "${NODE#n}"
	exit
fi

for n in 1 2 3 4 5 6; do
	mkdir -p data/$n
	# shellcheck disable=SC2046
	simrun start n$n -- redis-server $(options $n) &
	targets=${targets:+$targets,}redis://n$n:700$n
done
sleep 0.5
redis-cli --cluster create 127.0.0.1:700{1..6} --cluster-replicas 1 --cluster-yes >/dev/null
for n in 1 2 3 4 5 6; do await_ready $n; done
simrun workload register -targets "$targets" -rate 3 -for 12s -within 20s
