#!/usr/bin/env bash
# Watchpoint switches, and hunts for races in managed runtimes (tracer/watchpoints, tracer/hooks). TAP; run.sh [long|soak].
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out time_limit=
here=$top/tests/threads/jit

switches() {
	local at
	gcc -O2 -g -no-pie -pthread -o watched "$here/watched.c" || exit 1
	at=at=access,data=0x$(nm watched | sed -n 's/ . counter$//p')
	answers 0 'no switch, no race' '^PASS' simrun ./watched
	answers 1 'a hold after a read loses an update, twice alike' 'after access 7 to 0x.* at work' simrun -check -switch "$at,pass=7" ./watched
	answers 1 'it replays' 'after access 7 to' simrun replay seed-1
	answers 0 'a hold after a write loses none' '^PASS' simrun -check -switch "$at,pass=8" ./watched
	answers 0 'accesses are counted exactly' 'the run had 16$' simrun -switch "$at,pass=99,thread=4" ./watched
	answers 129 'the address is required' 'must be given together' simrun -switch at=access ./watched
}

race() { # NAME RUNS TWIN_RUNS COMMAND...
	local name=$1 runs=$2 twin=$3
	shift 3
	have "$name" "$1" || return 0
	rm -rf .simrun
	answers 1 "$name: hunt finds the race" '^reproduce: ' simrun hunt -q -j 1 -until-fail -runs "$runs" "$@"
	answers 1 "$name: the find replays" '^FAIL' simrun replay "$(sed -n 's/^reproduce: .* replay //p' ../out | head -n 1)"
	answers 0 "$name: the correct twin passes $twin runs" "$twin passed" simrun hunt -q -j 1 -runs "$twin" "$@" fixed
}

runtimes() { # TWIN_RUNS
	if command -v javac >/dev/null; then javac -d . "$here/SharedList.java"; fi
	race Java 100 "$1" java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xmx32m -cp . SharedList
	race Node.js 200 "$1" node "$here/counter.js"
	race Python 100 "$1" python3 "$top/tests/threads/races/tally.py"
}

case ${1-} in
long) runtimes 8 ;;
soak) runtimes 500 ;;
*) switches ;;
esac
done_testing
