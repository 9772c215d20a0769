#!/usr/bin/env bash
# example.sh NAME PROGRAM...: tests examples/NAME/cluster.sh, if each PROGRAM is installed. A PROGRAM may be a file.
# The script must pass natively and without faults. Each of SEEDS seeds (default 1) is run twice and compared, both without
# and with faults. If examples/NAME/build exists, it runs once, before all runs.
set -u
# shellcheck source=tests/lib/example_begin.bash
. "$(dirname "$0")/example_begin.bash"
name=$1 seeds=${SEEDS:-1}
shift
begin "$name" "$@"

built=()
if [ -x "${cluster%/*}/build" ]; then
	mkdir built
	export BUILT=$PWD/built
	"${cluster%/*}/build" "$BUILT" >log 2>&1 || { not_ok 'builds' <log; done_testing; }
	built=(-env BUILT)
fi
native_begin "$cluster"
sweep=(-seeds "1-$seeds" -j 2 -check "${built[@]}" "$cluster")
succeeds 'without faults, each seed passes twice' "$simrun" -faults none "${sweep[@]}"
# These scripts expect no faults. They may fail, or wait until the time limit, but both runs of a seed must be the same.
echo '{"duration": "30s"}' >horizon.json
capture "$simrun" -c horizon.json -faults default -json "$work/runs.json" "${sweep[@]}"
status=$?
clean 'with faults, each seed gives the same run twice' "$(
	((status <= 1)) || said '^INCONCLUSIVE .*( reached (a|no) verdict|first failed request|unfinished-driver)'
	[ "$(jq -s 'map(.determinism_hash // empty) | length' "$work/runs.json")" = "$seeds" ] || show "$out_file"
)"
native_end natively
done_testing
