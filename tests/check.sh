#!/usr/bin/env bash
# make check: everything that must hold for every change. Prints what fails, and one last line with the counts.
# check.sh [PART...]: only these parts (lint units cli properties replay antithesis edges checkers nodes faults guests calls
# races waits leaks network disks real scripts examples). As many scripts run at once as there are CPUs, or as JOBS says.
set -u
cd "$(dirname "$0")/.." || exit 1
simrun=${SIMRUN:-build/simrun}
[[ $simrun = /* ]] || simrun=$PWD/$simrun
export SIMRUN=$simrun
export LOAD_NICE=${LOAD_NICE:-19} # the parts are each other's load
logs=build/check
mkdir -p $logs
rm -f $logs/*.counts
TIMEFORMAT='%U %S'
started=$SECONDS
parts=("$@")
jobs=${JOBS:-$(nproc)}
running=0
trap "trap - INT TERM; kill 0" INT TERM # background jobs of a script do not hear of ^C

wanted() { # PART
	[ ${#parts[@]} = 0 ] && return
	local p
	for p in "${parts[@]}"; do [ "$p" = "$1" ] && return; done
	return 1
}

# Runs a function of this script beside the others. What it prints comes in one piece, when it is done.
beside() { # FUNCTION ARGS...
	if [ "$running" -ge "$jobs" ]; then
		wait -n
		running=$((running - 1))
	fi
	{
		text=$("$@")
		printf '%s\n' "$text"
	} &
	running=$((running + 1))
}

counts() { # NAME PASSED FAILED SKIPPED
	echo "$2 $3 $4" >"$logs/$1.counts"
}

# Counts what a script says in TAP; its status counts when it said nothing of a failure.
tap() { # NAME COMMAND...
	local name=$1 log=$logs/$1.log status p f s from=$SECONDS
	shift
	{ time timeout -k 10 "${LIMIT:-900}" "$@" >"$log" 2>&1; } 2>"$logs/$name.cpu"
	status=$?
	s=$(grep -cE '^ok .*# SKIP' "$log")
	p=$(($(grep -cE '^ok ' "$log") - s))
	s=$((s + $(grep -c '^1\.\.0 # SKIP' "$log")))
	f=$(grep -cE '^not ok ' "$log")
	if [ "$status" != 0 ] && [ "$f" = 0 ]; then
		f=1
		echo "not ok - $name ended with status $status" >>"$log"
	fi
	counts "$name" "$p" "$f" "$s"
	echo "# $name: $p passed, $f failed, $s skipped ($((SECONDS - from)) s, $(awk '{ printf "%.0f", $1 + $2 }' "$logs/$name.cpu") of a CPU)"
	[ "$f" = 0 ] || grep -A 12 -E '^not ok' "$log"
	[ "$s" = 0 ] || grep -E '^(ok|1\.\.0) .*# SKIP' "$log" | sed -E 's/^(ok [0-9]* - |1..0 )/# skipped: /' | sort | uniq -c | sort -rn | head -n 5
}

# The programs of cmocka: their tests are their results.
units() {
	local src name log status p f all=0 bad=0 from=$SECONDS
	for src in tests/unit/*_test.c; do
		name=$(basename "$src" .c)
		log=$logs/$name.log
		timeout -k 10 120 "build/tests/unit/$name" >"$log" 2>&1
		status=$?
		p=$(grep -c '^\[       OK \]' "$log")
		f=$(grep -E '^\[  FAILED  \] [a-z_0-9]+$' "$log" | sort -u | wc -l)
		[ "$status" = 0 ] || [ "$f" != 0 ] || f=1
		all=$((all + p)) bad=$((bad + f))
		[ "$f" = 0 ] || { echo "not ok - $name (status $status)"; tail -n 20 "$log"; }
	done
	counts units $all $bad 0
	echo "# units: $all passed, $bad failed ($((SECONDS - from)) s)"
}

# The same as an ordinary user, who may not see where we are.
cli_user() {
	local home
	home=$(mktemp -d /tmp/simrun-user-XXXXXX)
	cp "$simrun" "$home"
	cp --parents tests/{cli,tap}.sh tests/guest/{thread_idle.c,guest.h} "$home"
	chown -R 65534:65534 "$home"
	tap cli-user setpriv --reuid=65534 --regid=65534 --clear-groups \
		env "SIMRUN=$home/simrun" "HOME=$home" USER=nobody "$home/tests/cli.sh"
	rm -rf "$home"
}

# One after the other: natively they use the same ports.
examples() {
	local t
	for t in examples/*/check.sh; do
		[ ! -x "$t" ] || tap "$(basename "$(dirname "$t")")" "$t"
	done
}

# The long ones first, so that the short ones fill the gaps.
wanted real && beside tap real tests/real.sh
wanted examples && beside examples
wanted guests && beside tap guests tests/run.sh
wanted races && FIXED_SEEDS=10 beside tap races tests/races.sh
wanted waits && beside tap waits tests/waits.sh
wanted faults && beside tap faults tests/faults.sh
wanted disks && beside tap disks tests/disks.sh
wanted disks && beside tap mapped tests/mapped.sh
wanted properties && beside tap properties tests/properties.sh
if wanted checkers; then
	beside tap checker-fuzz tests/checker_fuzz.sh
	beside tap check tests/checker_cmd.sh
	beside tap histories tests/histories.sh
	beside tap timeline tests/timeline.sh
	beside tap go-history tests/go_history.sh
fi
wanted lint && beside tap lint tests/lint.sh
wanted units && beside units
wanted cli && beside tap cli tests/cli.sh
if wanted cli && [ "$(id -u)" = 0 ] && command -v setpriv >/dev/null; then beside cli_user; fi
wanted cli && beside tap mcp tests/mcp.sh
wanted replay && beside tap replay tests/replay.sh
wanted antithesis && beside tap antithesis tests/antithesis.sh
wanted edges && beside tap edges tests/edges.sh
wanted nodes && beside tap nodes tests/nodes.sh
wanted calls && beside tap calls tests/calls.sh
wanted leaks && beside tap leaks tests/leaks.sh
wanted network && beside tap network tests/network.sh
wanted scripts && SEEDS=2 beside tap scripts tests/scripts.sh
wait

read -r passed failed skipped < <(cat $logs/*.counts | awk '{ p += $1; f += $2; s += $3 } END { print p + 0, f + 0, s + 0 }')
echo "# $((SECONDS - started)) s"
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" = 0 ]
