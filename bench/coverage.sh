#!/usr/bin/env bash
# The CPU seconds of the same hunt without line coverage, with its default, and with a tracefile, which also covers
# programs whose sources this host lacks.
#
#   bench/coverage.sh [HUNT'S OPTIONS AND PROGRAM]     default: 12 runs of three etcd servers; REPEATS (default: 3)
set -eu
top=$(cd "$(dirname "$0")/.." && pwd)
simrun=$(realpath "${SIMRUN:-$top/simrun}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [ $# = 0 ]; then
	cp -r "$top/bench/scoreboard/manuals" "$work" && cd "$work/manuals"
	set -- -runs 12 -c simrun.json -env SAFE=1 ./etcd-serializable.sh
fi

measure() { # ARGUMENT...
	local TIMEFORMAT='cpu %U %S'
	{ time "$simrun" hunt -j 1 -shrink 0 -json "$work/runs" "$@" || true; } >"$work/out" 2>&1
	grep -q '"verdict":"pass"' "$work/runs" || { cat "$work/out" >&2 && exit 1; }
	awk '$1 == "cpu" { print $2 + $3 }' "$work/out"
}

printf '%s\n' '| Off | Default | Ratio | Tracefile | Ratio | Lines | Reached |' '|---|---|---|---|---|---|---|'
for _ in $(seq "${REPEATS:-3}"); do
	off=$(measure -coverage off "$@")
	default=$(measure "$@")
	file=$(measure -coverage "$work/lines.info" "$@")
	echo "$off $default $file $(grep -c '^DA:' "$work/lines.info") $(grep -c '^DA:.*,1$' "$work/lines.info")" |
		awk '{ printf "| %.1f | %.1f | %.2f | %.1f | %.2f | %d | %d |\n", $1, $2, $2 / $1, $3, $3 / $1, $4, $5 }'
done
