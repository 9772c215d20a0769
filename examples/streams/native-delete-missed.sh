#!/bin/bash
# Without simrun: a watch from the revision of a compaction misses a delete with that revision. Exits with 0 if it does.
set -u
dir=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$dir"' EXIT
export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=http://127.0.0.1:23791
etcd --data-dir "$dir/data" --listen-client-urls $ETCDCTL_ENDPOINTS --advertise-client-urls $ETCDCTL_ENDPOINTS \
	--listen-peer-urls http://127.0.0.1:23801 2>"$dir/log" &
for _ in {1..50}; do
	etcdctl get k >/dev/null 2>&1 && break
	sleep 0.2
done
{ etcdctl put k before && etcdctl del k && etcdctl put k after && etcdctl compaction --physical 3; } >/dev/null || exit 2
timeout 3 etcdctl watch --rev 3 k | tee "$dir/events"
grep -qx after "$dir/events" && ! grep -qx DELETE "$dir/events"
