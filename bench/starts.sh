#!/usr/bin/env bash
# Short programs on runtimes with JIT compilers: the CPU time of seeds 1 to 4, as a multiple of four native runs.
set -eu
top=$(cd "$(dirname "$0")/.." && pwd)
simrun=$(realpath "${SIMRUN:-$top/build/simrun}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

measure() { # NAME COMMAND...
	local name=$1 TIMEFORMAT='%U %S' native simulated
	shift
	rm -rf .simrun
	native=$({ time for _ in 1 2 3 4; do env -i PATH="$PATH" "$@" >/dev/null; done; } 2>&1)
	simulated=$({ time "$simrun" -faults none -j 1 -seeds 1-4 -- "$@" &>/dev/null; } 2>&1) ||
		{ echo "starts.$name failed" && exit 1; }
	awk -v name="$name" '{ printf "starts.%-10s x%.1f\n", name, ($3 + $4) / ($1 + $2) }' <<<"$native $simulated"
}

loop='x = 1, i = 0; while (i < 30000000) x = x * 31 + i++ | 0;'
echo "class Loop { public static void main(String[] a) { int $loop System.out.println(x); } }" >Loop.java
javac Loop.java
measure node node -e 1
measure node-loop node -e "let $loop console.log(x)"
measure java-loop java Loop
