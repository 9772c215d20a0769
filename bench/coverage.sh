#!/usr/bin/env bash
# The CPU seconds of the same hunt without and with line coverage.
#
#   bench/coverage.sh [HUNT'S OPTIONS AND PROGRAM]     default: 30 runs of the example etcd; REPEATS (default: 3)
set -eu
top=$(cd "$(dirname "$0")/.." && pwd)
simrun=$(realpath "${SIMRUN:-$top/simrun}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [ $# = 0 ]; then
	cp -r "$top/examples" "$work" && cd "$work/examples/etcd"
	set -- -runs 30 ./cluster.sh
fi

measure() { # COVERAGE ARGUMENTS...
	local TIMEFORMAT='cpu %U %S'
	{ time "$simrun" hunt -j 1 -shrink 0 -coverage "$@" || true; } >"$work/out" 2>&1
	grep -qE '^[0-9]+ runs: [1-9][0-9]* passed' "$work/out" || { cat "$work/out" >&2 && exit 1; }
	awk '$1 == "cpu" { print $2 + $3 }' "$work/out"
}

printf '%s\n' '| Without | With | Ratio | Lines |' '|---|---|---|---|'
for _ in $(seq "${REPEATS:-3}"); do
	without=$(measure off "$@")
	with=$(measure "$work/lines.info" "$@")
	echo "$without $with $(grep -c '^DA:' "$work/lines.info")" |
		awk '{ printf "| %.1f | %.1f | %.2f | %d |\n", $1, $2, $2 / $1, $3 }'
done
