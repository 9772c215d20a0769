#!/usr/bin/env bash
# Each seed has random power losses, and one of a majority just before it syncs its log.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" etcd-power 0 '' \
	'-faults power:rate=20/m -fault power:node=etcd1,with=etcd2,call=fdatasync,path=*.wal,when=10' etcd etcdctl curl
