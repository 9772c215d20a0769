#!/usr/bin/env bash
# clients.sh TREE: hunts with the built-in clients, beside those of a built source tree of 0.5.0 with its own scripts.
# Each figure is CPU time, summed over the seeds. SEEDS ("1 2 3"), RUNS (30) and PARTS select less or more.
set -eu
top=$(cd "$(dirname "$0")/.." && pwd)
old=$(realpath "${1:?usage: clients.sh TREE}")
declare -A binary=([old]=$old/simrun [new]=$(realpath "${SIMRUN:-$top/build/simrun}")) tree=([old]=$old [new]=$top)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 777 "$work" # for the user postgres
mkdir "$work/cwd" && cd "$work/cwd"
TIMEFORMAT='%U %S'

# Prints the runs, and the CPU seconds in user and kernel mode.
hunt() { # SIDE SEED EXPECTED_LINE ARGUMENTS...
	local seconds
	rm -rf .simrun
	seconds=$({ time "${binary[$1]}" hunt -j 1 -seed "$2" "${@:4}" &>"$work/out" || :; } 2>&1)
	grep -qE "$3" "$work/out" || { tail -n 20 "$work/out" >&2 && exit 1; }
	echo "$(sed -nE 's/^([0-9]+) runs?: .*/\1/p' "$work/out") $seconds"
}

measure() { # PART SIDE SEED
	local examples=${tree[$2]}/examples/workloads
	if [ "$1" = readme ]; then
		awk '$0 == "```sh" && ++n == 2 { inside = 1; next } inside && /^```/ { exit } inside' "${tree[$2]}/README.md" >cluster.sh
		hunt "$2" "$3" '^  needs ' -runs 100 -until-fail sh cluster.sh
	else
		hunt "$2" "$3" '^[0-9]+ runs: [1-9]' -runs "${RUNS:-30}" -shrink 0 -c "$examples/simrun.json" -env "DATA=$work/data" "$examples/$1.sh"
	fi
}

for part in ${PARTS:-redis etcd postgres readme}; do
	if [ "$part" = postgres ]; then # a native run makes the data directory, as the example advises
		DATA=$work/data PATH=$(dirname "${binary[new]}"):$PATH "$top/tests/lib/private_net.sh" "$top/examples/workloads/postgres.sh" >/dev/null
	fi
	for seed in ${SEEDS:-1 2 3}; do
		measure "$part" old "$seed"
		measure "$part" new "$seed"
	done >"$work/rows"
	awk -v part="$part" '{ runs[NR % 2] += $1; cpu[NR % 2] += $2 + $3 }
		END {
			if (part == "readme")
				printf "clients.readme    %.1f CPU seconds to an explained find, beside %.1f: x%.2f\n",
					2 * cpu[0] / NR, 2 * cpu[1] / NR, cpu[0] / cpu[1]
			else
				printf "clients.%-9s %.0f runs a CPU minute, beside %.0f: x%.1f\n", part,
					60 * runs[0] / cpu[0], 60 * runs[1] / cpu[1], runs[0] / cpu[0] / (runs[1] / cpu[1])
		}' "$work/rows"
done
