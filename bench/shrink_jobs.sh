#!/usr/bin/env bash
# shrink_jobs.sh RUN [OPTION...]: how often a shrink waits for runs, with each number of JOBS ("1 2 4 8").
# The count needs no idle CPUs. It overstates the gain, because each step takes as long as its slowest run.
set -eu
simrun=${SIMRUN:-$(dirname "$0")/../build/simrun}
run=${1:?usage: shrink_jobs.sh RUN [OPTION...]}
TIMEFORMAT='times %R %U %S'

for jobs in ${JOBS:-1 2 4 8}; do
	{ time "$simrun" shrink -v -j "$jobs" "${@:2}" "$run"; } 2>&1 | awk -v jobs="$jobs" '
		/^seed .* fails with / { runs = substr($(NF - 1), 2) }
		/^  idle jobs made / { ahead = $4 }
		/^determinism hash / { hash = $3 }
		/^times / { wall = $2; cpu = $3 + $4 }
		END {
			if (!runs) {
				print "simrun shrink has no result for this run" >"/dev/stderr"
				exit 1
			}
			printf "-j %-2d %d runs in %d steps: x%.1f; %.1f s, %.1f CPU seconds, hash %s\n",
				jobs, runs, runs - ahead, runs / (runs - ahead), wall, cpu, hash
		}'
done
