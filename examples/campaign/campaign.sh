#!/bin/bash
# campaign.sh TARGET SEEDS [OPTION...]: so many seeds of a target with its faults, and with options of simrun more; then whether each
# partition was one. Exit status: simrun's, or 1 when a partition let something through. SIMRUN: the command.
#
#     examples/campaign/campaign.sh etcd 100 -j 2
set -u
here=$(cd "$(dirname "$0")" && pwd)
target=$1 seeds=$2
shift 2
# shellcheck source=/dev/null
. "$here/targets/$target.bash"
: "${faults:?}"
[ -z "${READS:-}" ] || set -- -env READS "$@"
"${SIMRUN:-simrun}" -seeds "1-$seeds" -keep -trace events -fault-counts -c "$here/simrun.json" "${faults[@]}" "$@" "$here/cluster.sh" "$target"
status=$?
python3 -I "$here/proved.py" .simrun/seed-* || [ $status != 0 ] || status=1
exit $status
