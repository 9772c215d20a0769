#!/bin/bash
# Three etcd servers. With READS=serializable a member answers reads alone, from data that may be stale.
set -u
# shellcheck source=examples/lib/etcd.bash
. "$(dirname "$0")/../lib/etcd.bash"
for i in 1 2 3; do start $i; done

targets=$(url 1),$(url 2),$(url 3)
simrun workload register -targets "${targets//http/etcd}" -etcd-reads "${READS:-linearizable}" -clients 3 -keys 1 -for 1s -rate 10
