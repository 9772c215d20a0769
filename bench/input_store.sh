#!/usr/bin/env bash
# The CPU time of commands with the input store, as a ratio to -keep-inputs off. Each starts without .simrun.
set -eu
simrun=$(realpath "${SIMRUN:-$(dirname "$0")/../simrun}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
TIMEFORMAT='%3U %3S'

compare() { # NAME COMMAND ARGUMENT...
	local size
	for _ in 1 2 3 4 5; do
		for size in off 1G; do
			rm -rf .simrun
			printf '%s ' $size
			{ time "$simrun" "$2" -j 1 -keep-inputs $size "${@:3}" >/dev/null 2>&1 || true; } 2>&1
		done
	done | awk -v name="$1" '!($1 in least) || $2 + $3 < least[$1] { least[$1] = $2 + $3 }
		END { printf "%-28s %.3f s without, ratio %.2f, ", name, least["off"], least["1G"] / least["off"] }'
	du -sh .simrun/.inputs-* | cut -f1
}

compare 'one kept shell run' run -keep sh -c date
compare '10 kept Python runs' run -keep -seeds 1-10 python3 -c 'import json'
compare 'one kept Java run' run -keep java -version
# shellcheck disable=SC2016 # the guest expands it
compare 'a hunt with a find' hunt -runs 30 sh -c 'SIMRUN_NODE=db sh -c "mkdir d || simrun fail twice; sleep 9" & sleep 5'
