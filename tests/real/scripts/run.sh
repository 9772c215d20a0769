#!/usr/bin/env bash
# The scripts of tests/real/scripts, as people write them, run as they are: natively, and under simrun for three seeds, each twice.
# tests/real/scripts/run.sh [NAME...]; SEEDS (3).
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
PATH=$PATH:/usr/local/go/bin:/usr/sbin
# Of their own, since others may compile meanwhile; begun with what is there, or all of Go's library is compiled first.
export GOCACHE=$work/gocache
if command -v go >/dev/null; then cp -r "$(env -u GOCACHE go env GOCACHE)" "$GOCACHE" 2>/dev/null; fi

missing() { # SCRIPT: a program that it needs and that is not here
	local p programs
	read -ra programs < <(sed -n 's/^# needs: //p' "$1")
	for p in "${programs[@]}"; do
		command -v "$p" >/dev/null || { echo "$p"; return; }
	done
}

script() { # FILE
	local name lacks
	name=$(basename "$1")
	lacks=$(missing "$1")
	if [ -n "$lacks" ]; then
		skip "$name" "no $lacks"
		return
	fi
	native_begin "$1"
	native_end "$name natively"
	time_limit='' succeeds "$name: ${SEEDS:-3} seeds, each twice" \
		simrun -faults none -timeout 4m -env "GOCACHE=$GOCACHE" -seeds "1-${SEEDS:-3}" -j 2 -check "$1"
	rm -rf .simrun
}

GLOBIGNORE=$top/tests/real/scripts/run.sh
if [ $# = 0 ]; then set -- "$top"/tests/real/scripts/*; else set -- "${@/#/$top/tests/real/scripts/}"; fi
unset GLOBIGNORE
for s; do script "$s"; done
done_testing
