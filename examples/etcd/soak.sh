#!/usr/bin/env bash
# For make soak: as check.sh, with more seeds.
exec "$(dirname "$0")/../../tests/lib/example.sh" etcd "${SEEDS:-100}" etcd etcdctl python3
