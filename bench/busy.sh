#!/usr/bin/env bash
# Programs that are busy until a deadline: simrun's CPU time against the native duration. The goal is 5.
# CPU time is what the run takes on an idle machine, because it uses one CPU. Each run starts without known sites.
# [MS=2000] bench/busy.sh [NAME...]
set -eu
top=$(cd "$(dirname "$0")/.." && pwd)
simrun=$(realpath "${SIMRUN:-$top/build/simrun}")
ms=${MS:-2000}
seconds=$(((ms + 999) / 1000))
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/cwd"
cd "$work/cwd"
"${CC:-gcc}" -O2 -pthread -o busy "$top/tests/guest/time/busy.c"
want=" $* "
missed=0

measure() { # NAME MILLISECONDS COMMAND...
	local name=$1 native=$2 TIMEFORMAT='%U %S'
	shift 2
	[[ $want = "  " || $want = *" $name "* ]] || return 0
	command -v "$1" >/dev/null || { echo "$name: skipped, no $1"; return 0; }
	rm -rf .simrun
	if ! { time "$simrun" -faults none -seed 1 -timeout 5m -- "$@" >../out 2>&1; } 2>../time; then
		cat ../out
		missed=1
		return 0
	fi
	awk -v name="$name" -v native="$native" '{
		ratio = ($1 + $2) * 1000 / native
		printf "busy.%-18s x%.2f  goal 5: %s\n", name, ratio, ratio <= 5 ? "met" : "MISSED"
		exit ratio > 5
	}' ../time || missed=1
}

for mode in compute compute-and-call ping-pong forks cpu-clock signals barriers; do
	measure $mode "$ms" ./busy $mode "$ms"
done
measure python "$ms" python3 -c "
import time
end = time.monotonic() + $ms / 1000
while time.monotonic() < end:
    sum(i * i for i in range(20000))"
measure openssl $((1000 * seconds)) openssl speed -seconds $seconds -bytes 1024 sha256
exit $missed
