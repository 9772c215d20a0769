#!/bin/bash
# The servers of a target, a probe of the network on each, and a register workload. Also natively.
# LOAD: how many seconds it lasts (20). CLIENTS: how many it has (4).
#
#     simrun -seeds 1-100 -c examples/campaign/simrun.json -faults default examples/campaign/cluster.sh etcd
set -u
here=$(cd "$(dirname "$0")" && pwd)
target=${1:?a target: one of those in targets/}
dir=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" 2>/dev/null; wait; rm -rf "$dir"' EXIT
# shellcheck source=/dev/null
. "$here/targets/$target.bash"

export dir
read -ra nodes <<<"${names:?}"
for i in "${!nodes[@]}"; do
	SIMRUN_NODE=${nodes[i]} "$here/node.sh" "$target" $((i + 1)) "${#nodes[@]}" &
	pids+=($!)
done
python3 -I -S "$here/workload.py" "$target" bootstrap || exit 1
simrun workload register -model kv -targets "${asked:-$(seq -s , 0 $((${#nodes[@]} - 1)))}" -clients "${CLIENTS:-4}" \
	-for "${LOAD:-20}" -rate $((${CLIENTS:-4} * 20)) -- python3 -I -S "$here/workload.py" "$target"
