#!/usr/bin/env bash
# No check passes on empty output by accident: runs the suites against a stub of simrun that prints nothing and exits
# with 0. Every result that passes all the same must be in tests/lib/stub/allowed.tsv.
#
#   run.sh [TIER[/SUITE]...]   default: the tiers check and check-long
#
# The output of each suite is in build/stub/TIER/SUITE.log, and its wall-clock, user and system seconds in SUITE.time.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../command.sh"
cd "$top" || exit 1
printf '#!/bin/sh\n' | tee "$work/simrun" >"$work/simrun-debug"
chmod 755 "$work" "$work"/simrun*
PATH=${PATH#*:} # without the real simrun
logs=build/stub

mapfile -t rules < <(grep -vE '^(#|$)' tests/lib/stub/allowed.tsv)

is_allowed() { # TIER/SUITE RESULT
	local rule suite result reason
	for rule in "${rules[@]}"; do
		suite=${rule%%$'\t'*} result=${rule#*$'\t'} reason=${rule##*$'\t'}
		# shellcheck disable=SC2053 # the columns are globs
		[[ $1 = $suite && $2 = ${result%%$'\t'*} && $result = *$'\t'* && -n $reason ]] && return
	done
	return 1
}

# The limit is for a suite that hangs. With the stub, most take less than a second.
run_suite() { # TIER/SUITE COMMAND
	local TIMEFORMAT='%R %U %S'
	{
		time SIMRUN=$work/simrun SKIP_NATIVE=1 LOAD_NICE=19 timeout -k 5 "${STUB_LIMIT:-180}" bash -c "$2" >"$logs/$1.log" 2>&1 </dev/null
	} 2>"$logs/$1.time"
	local status=$? result why=
	[[ $status != 124 && $status != 137 ]] || why+=$'it hangs\n'
	[[ $status != 12[67] ]] || why+=$'it cannot be executed\n'
	while IFS= read -r result; do
		is_allowed "$1" "$result" || why+="passes: $result"$'\n'
	done < <(grep -av '# SKIP' "$logs/$1.log" | sed -nE 's/^ok [0-9]* *- //p')
	if [ -z "$why" ]; then ok "$1"; else not_ok "$1" "${why%$'\n'}"; fi
}

[ $# != 0 ] || set -- check check-long
while IFS=$'\t' read -r tier suite command || [ -n "$tier" ]; do
	if [[ " $* " = *" $tier "* ]]; then
		! is_allowed "$tier/$suite" '(not run)' || continue
	elif [[ " $* " != *" $tier/$suite "* ]]; then
		continue
	fi
	mkdir -p "$logs/$tier"
	run_suite "$tier/$suite" "$command"
done <tests/suites.tsv
((tap_n > 0)) || not_ok 'suites' "tests/suites.tsv has none of: $*"
done_testing
