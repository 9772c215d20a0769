#!/usr/bin/env bash
# For make check: drawn losses of power, and in every seed one of a majority, just before its log is made durable.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" etcd-power 0 '' \
	'-faults power:rate=20/m -fault power:node=etcd1,with=etcd2,call=fdatasync,path=*.wal,when=10' etcd etcdctl curl
