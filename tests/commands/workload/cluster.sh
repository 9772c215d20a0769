#!/bin/sh
# cluster.sh WORKLOAD BUG[,BUG...] [OPTION...]: one server of store.c for each BUG ("none" for a correct one), at the
# ports 7001 and up, and the workload with these options.
workload=$1 bugs=$2
shift 2
store=$PWD/store
dir=$(mktemp -d)
port=7000 targets='' servers=''
trap 'kill $servers 2>/dev/null; rm -rf "$dir"' EXIT
for bug in $(echo "$bugs" | tr , ' '); do
	port=$((port + 1)) targets=$targets${targets:+,}$port
	(cd "$dir" && SIMRUN_NODE=s$port exec "$store" serve $port "$workload" "$bug") &
	servers="$servers $!"
done
simrun workload "$workload" -targets "$targets" -for 2s "$@"
