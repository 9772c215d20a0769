#!/usr/bin/env bash
# How many seeds it takes to find each race of tests/threads/races/, by level of -preempt and by policy, and how often the program fails
# natively in as much time. One sweep of SEEDS (100) serves 20 starts, which begin at different seeds of it and go round.
# bench/preempt_levels.sh [NAME...]: prints a Markdown table.
set -eu
cd "$(dirname "$0")/.."
simrun=${SIMRUN:-build/simrun}
seeds=${SEEDS:-100}
columns=(off:random light:random default:random default:sticky default:pct heavy:random)
out=build/races
shopt -s nullglob
# shellcheck source=tests/threads/races/build.sh
. tests/threads/races/build.sh

# The median distance from 20 starts to the next seed that failed; with "more than" if none did.
median() { # FILE
	python3 -I - "$1" <<'P'
import json, statistics, sys
rows = sorted((json.loads(line) for line in open(sys.argv[1])), key=lambda run: run["seed"])
n = len(rows)
bad = [i for i, run in enumerate(rows) if run["verdict"] == "fail"]
starts = [k * n // 20 for k in range(20)]
print(round(statistics.median(min((b - s) % n for b in bad) + 1 for s in starts)) if bad else f"> {n}")
P
}

natively() { # SECONDS: "FAILED of RUNS"
	local until=$((SECONDS + $1)) runs=0 failed=0
	while [ $SECONDS -lt "$until" ]; do
		timeout 2 "${race[@]}" >/dev/null 2>&1 || failed=$((failed + 1))
		runs=$((runs + 1))
	done
	echo "$failed of $runs"
}

row() { # CELL...
	printf '| %s ' "$@"
	echo '|'
}

row race "${columns[@]/:/, }" natively
row "${columns[@]/*/---}" --- ---
for src in tests/threads/races/*.{c,cc,go,py}; do
	name=$(basename "${src%.*}")
	if [ $# -gt 0 ] && [[ " $* " != *" $name "* ]]; then continue; fi
	build_race "$src" || continue
	cells=() from=$SECONDS
	for c in "${columns[@]}"; do
		rm -f "$out/json"
		"$simrun" -q -trace off -json "$out/json" -seeds "1-$seeds" -preempt "${c%:*}" -sched "${c#*:}" "${race[@]}" >/dev/null 2>&1 || :
		cells+=("$(median "$out/json")")
	done
	row "$name" "${cells[@]}" "$(natively $(((SECONDS - from) / ${#columns[@]} + 1)))"
done
