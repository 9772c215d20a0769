#!/bin/bash
# Three etcd servers. The arguments name the workload, watch or lock, and may give it options.
set -u
# shellcheck source=examples/lib/etcd.bash
. "$(dirname "$0")/../lib/etcd.bash"
for i in 1 2 3; do start $i; done

targets=$(url 1),$(url 2),$(url 3)
simrun workload "$@" -targets "${targets//http/etcd}"
