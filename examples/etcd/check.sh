#!/usr/bin/env bash
# For make check.
exec "$(dirname "$0")/../../tests/lib/example.sh" etcd 5 etcd etcdctl python3
