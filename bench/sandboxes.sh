#!/usr/bin/env bash
# The CPU seconds of the same hunts with namespaces, and with the plain sandbox in a container. It needs root.
#
#   bench/sandboxes.sh [sqlite] [shop] [postgres] [etcd]     environment: RUNS for each hunt, REPEATS (default: 3)
set -eu
top=$(cd "$(dirname "$0")/.." && pwd)
simrun=$(realpath "${SIMRUN:-$top/simrun}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"

# Prints the CPU seconds of one hunt, in a fresh copy of its example.
measure() { # PREFIX SANDBOX
	rm -rf "$work/examples" && cp -r "$top/examples" "$work" && cd "$work/examples/$example"
	# shellcheck disable=SC2016 # the inner shell expands it
	"$1" bash -c 'TIMEFORMAT="cpu %U %S"; time "$@"' - "$simrun" hunt -sandbox "$2" -j 1 -shrink 0 -runs "${RUNS:-$runs}" \
		"${program[@]}" >"$work/out" 2>&1 || true
	grep -qE '^[0-9]+ runs: [1-9][0-9]* passed' "$work/out" || { cat "$work/out" >&2 && exit 1; }
	awk '$1 == "cpu" { print $2 + $3 }' "$work/out"
}

median() { printf '%s\n' "$@" | sort -n | sed -n "$((($# + 1) / 2))p"; }

[ $# != 0 ] || set -- sqlite shop postgres etcd
printf '%s\n' '| Hunt | Runs | namespaces | plain | Ratio |' '|---|---|---|---|---|'
for name; do
	case $name in
	sqlite) example=first runs=12 program=(./commit.sh) ;;
	shop) example=production-bug runs=8 program=(-c simrun.json -dependency redis ./test.sh) ;;
	postgres | etcd) example=$name runs=2 program=(./cluster.sh) ;;
	*) echo "sandboxes.sh: unknown hunt '$name'" >&2 && exit 2 ;;
	esac
	first=() second=()
	for _ in $(seq "${REPEATS:-3}"); do
		first+=("$(measure env namespaces)")
		second+=("$(measure "$top/tests/host/plain/container.sh" plain)")
	done
	echo "$name ${RUNS:-$runs} $(median "${first[@]}") $(median "${second[@]}")" |
		awk '{ printf "| %s | %d | %.1f | %.1f | %.2f |\n", $1, $2, $3, $4, $4 / $3 }'
done
