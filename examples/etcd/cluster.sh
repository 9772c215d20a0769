#!/bin/bash
# Three stock etcd servers. Keys are written through etcdctl and over HTTP, the leader is killed and started again; every
# member must have every acknowledged key in the end. Plain bash, which runs natively just as well.
#
#     simrun -seeds 1-100 -faults none examples/etcd/cluster.sh
set -u
# shellcheck source=examples/lib/etcd.bash
. "$(cd "$(dirname "$0")" && pwd)/../lib/etcd.bash"

export ETCDCTL_API=3
ctl() { etcdctl --endpoints "$(url 1),$(url 2),$(url 3)" --dial-timeout 2s --command-timeout 5s "$@" 2>/dev/null; }

put() { # key value: until it is acknowledged
	until ctl put "$1" "$2" | grep -qx OK; do sleep 0.2; done
}

for i in 1 2 3; do start $i; done
put ready yes
echo "three servers are up"
for i in 1 2 3 4 5; do put "key$i" "value$i"; done

# The leader is whoever says so: its status has "true" in the fifth column.
until leader=$(ctl endpoint status | awk -F ', ' '$5 == "true" { print substr($1, length($1)) }') && [ -n "$leader" ]; do
	sleep 0.2
done
echo "etcd$leader leads, and is killed"
{ kill -9 "${pids[$leader]}" && wait "${pids[$leader]}"; } 2>/dev/null
for i in 6 7 8 9 10; do put "key$i" "value$i"; done
echo "ten keys are written"
start "$leader"

until python3 -I "$(dirname "$0")/put.py" "$(url "$leader")" key11 value11; do sleep 0.2; done
echo "an eleventh through the server that came back"

for n in 1 2 3; do
	for i in $(seq 1 11); do
		# From this member alone; the read is linearizable.
		until got=$(etcdctl --endpoints "$(url $n)" get --print-value-only "key$i" 2>/dev/null) && [ -n "$got" ]; do
			sleep 0.2
		done
		if [ "$got" != "value$i" ]; then
			echo "etcd$n has '$got' for key$i"
			exit 1
		fi
	done
done
echo "every server has all eleven"
