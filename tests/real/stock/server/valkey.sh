#!/usr/bin/env bash
# Three servers with threads for their I/O become a cluster.
# needs: valkey-server valkey-cli
# soak: it is not in Debian 12
set -e
d=$(mktemp -d)
for i in 1 2 3; do
	mkdir "$d/$i"
	(cd "$d/$i" && SIMRUN_NODE=valkey$i exec valkey-server --port 710$i --cluster-enabled yes --io-threads 2 >log) &
done
for i in 1 2 3; do until valkey-cli -p 710$i ping >/dev/null 2>&1; do sleep 0.1; done; done
valkey-cli --cluster create 127.0.0.1:710{1,2,3} --cluster-yes >/dev/null
until valkey-cli -p 7101 cluster info | grep -q cluster_state:ok; do sleep 0.1; done
for i in {1..30}; do [ "$(valkey-cli -c -p 7101 set "key$i" "$i")" = OK ]; done
[ "$(valkey-cli -c -p 7102 get key7)" = 7 ]
kill %1 %2 %3
wait
rm -rf "$d"
