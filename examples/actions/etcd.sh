#!/bin/bash
# Three etcd members, and the action that replaces one: it removes the member, and adds it again without its data.
# $ETCD names the program. docs/guides/writing-a-test.md explains actions.
#
#   simrun hunt -durable 'create:*' -durable 'rename:*' -action 'replace=./etcd.sh replace' ./etcd.sh
#
# Without -durable the hunt fails, because etcd does not sync the name of its first log (examples/systems/bugs-found.md).
# shellcheck disable=SC2046 # the words of member() are separate arguments
member() { # N STATE
	echo "${ETCD:-etcd}" --name "n$1" --data-dir "data/$1" --logger zap --initial-cluster-state "$2" \
		--listen-client-urls "http://127.0.0.1:700$1" --advertise-client-urls "http://127.0.0.1:700$1" \
		--listen-peer-urls "http://127.0.0.1:800$1" --initial-advertise-peer-urls "http://127.0.0.1:800$1" \
		--initial-cluster n1=http://127.0.0.1:8001,n2=http://127.0.0.1:8002,n3=http://127.0.0.1:8003
}

ctl() { etcdctl --endpoints 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003 "$@" 2>/dev/null; }

# Prints the id of the member with this peer address, or nothing. It waits until some member answers.
member_id() { # URL
	until members=$(ctl member list); do sleep 1; done
	grep -F "$1" <<<"$members" | cut -d, -f1
}

# A fault can make a request fail after it has taken effect, so each loop asks for the result.
if [ "${1-}" = replace ]; then
	n=${NODE#n} url=http://127.0.0.1:800${NODE#n}
	simrun stop "$NODE"
	while id=$(member_id "$url") && [ -n "$id" ]; do ctl member remove "$id" || sleep 2; done
	rm -r "data/$n" && mkdir "data/$n" && sync
	while [ -z "$(member_id "$url")" ]; do ctl member add "$NODE" --peer-urls "$url" >/dev/null || sleep 2; done
	simrun restart "$NODE" -- $(member "$n" existing)
	until ctl endpoint health >/dev/null; do sleep 2; done
	exit
fi

mkdir -p data/{1,2,3} && sync # etcd does not sync the entry of its own directory
# A new member exits if it cannot reach the others, so it needs a restart policy.
for n in 1 2 3; do simrun start n$n -restart on-failure -restart-delay 2s -- $(member $n new) & done
simrun workload register -targets etcd://n1:7001,etcd://n2:7002,etcd://n3:7003 -clients 3 -rate 3 -for 15s
