#!/usr/bin/env bash
# Compares the CPU time of a hunt that reports a find between two JVMs with that of the plain run. REPEATS (default: 3).
# A find reads a Java stack at each message, which is cheap only while simrun keeps the tables of each JVM.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
simrun=$(realpath "${SIMRUN:-$here/../../simrun}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
javac -d . "$here/PingPong.java"
cat >pair.sh <<'END'
java='java -cp . -Xint -XX:+UseSerialGC -XX:-UsePerfData -Xmx64m PingPong'
SIMRUN_NODE=server $java server &
sleep 1
SIMRUN_NODE=client $java client &
sleep 3
simrun fail 'the planted failure'
END

# Prints the CPU seconds of a command of simrun, which must report the planted failure.
measure() { # COMMAND OPTION...
	local TIMEFORMAT='cpu %U %S' status=0
	{ time "$simrun" "$@" -q -seed 1 -env PATH -faults none sh pair.sh; } >out 2>&1 || status=$?
	if [ "$status" != 1 ] || ! grep -q 'the planted failure' out; then cat out >&2 && exit 1; fi
	awk '$1 == "cpu" { print $2 + $3 }' out
}

printf '%s\n' '| Run | Hunt | Ratio |' '|---|---|---|'
for _ in $(seq "${REPEATS:-3}"); do
	run=$(measure run)
	hunt=$(measure hunt -j 1 -runs 1 -shrink 0)
	echo "$run $hunt" | awk '{ printf "| %.1f | %.1f | %.1f |\n", $1, $2, $2 / $1 }'
done
