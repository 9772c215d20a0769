#!/usr/bin/env bash
# The CPU time of a request of io_uring under simrun, as a multiple of its syscall's, by the size of the submission.
set -eu
top=$(cd "$(dirname "$0")/.." && pwd)
simrun=$(realpath "${SIMRUN:-$top/build/simrun}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
gcc -O2 -D_GNU_SOURCE -o requests "$top/bench/requests.c"

cpu_time() { # ARGUMENT...
	local TIMEFORMAT='%U %S'
	{ time "$simrun" -faults none ./requests "$@" &>/dev/null; } 2>&1
}

syscalls=$(cpu_time syscalls 1)
for batch in 1 2 32; do
	requests=$(cpu_time ring $batch)
	awk -v batch=$batch '{ printf "requests.batch-%-3d x%.2f\n", batch, ($3 + $4) / ($1 + $2) }' <<<"$syscalls $requests"
done
