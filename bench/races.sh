#!/usr/bin/env bash
# Runs and CPU seconds to each thread bug, for simrun hunt, for -preempt default and for native repetition.
# Each cell is the median of STARTS (5) searches. A search ends after RUNS (300) runs, or natively after NATIVE_SECONDS (2).
# FEEDBACK is the value of -feedback for the hunts; with it, only they are measured.
# bench/races.sh [NAME...]: prints a table in Markdown.
set -eu
cd "$(dirname "$0")/.."
top=$PWD
simrun=$(realpath "${SIMRUN:-build/simrun}")
out=$top/build/races
# shellcheck source=tests/threads/switches/build.sh
. tests/threads/switches/build.sh
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

echo '| bug | hunt, runs | CPU s | -preempt default, runs | CPU s | natively, runs | CPU s |'
echo '| --- | --- | --- | --- | --- | --- | --- |'
for src in $(bug_sources); do
	name=$(bug_name "$src")
	if [ $# -gt 0 ] && [[ " $* " != *" $name "* ]]; then continue; fi
	build_bug "$src" || continue
	(cd "$work" && python3 -I "$top/bench/races.py" "$simrun" "$name" "${race[@]}")
done
