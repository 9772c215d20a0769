#!/usr/bin/env bash
# broken.sh [PERIOD [REGEX]]: the broken stores and clients of store.c, against each workload and model, under each command.
# No cell passes unless allowed() has a reason, and the correct store never fails.
# It takes one cell in each PERIOD (default 7), so 1 takes all. REGEX selects cells by their names.
# shellcheck disable=SC2317 # the commands are called by name
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
out_file=$work/out
${CC:-gcc} -O1 -o store "$here/store.c" -ljansson || exit 1

workloads=(register 'register -model causal-register' set 'set -model set-full' 'set -model set-final'
	counter 'counter -model counter-bounds' 'counter -model counter-final' queue 'queue -model total-queue'
	list-append 'list-append -consistency serializable' rw-register 'rw-register -consistency serializable'
	'rw-register -consistency read-committed' bank ids)
bugs=(none forget lose-one garble zeros invent deaf hang sticky no-commit throw)
commands=(run hunt retest known)
period=${1:-7} # it shares no factor with the numbers of bugs and commands, so the sample has each of their pairs

cat >test.sh <<'END'
read -r bug <bug
SIMRUN_NODE=db ./store serve 7001 "$1" "$bug" &
simrun workload "$@" -targets 7001 -clients 2 -for 2s -setup 1s -within 2s -- ./store careful "$bug"
END
echo '{"faults_after_setup": true, "duration": "2s"}' >test.json
# The store returns for the final phase, so no later write hides a loss.
crash=(-faults none -fault 'crash:node=db,at=1.7s,downtime=1h')
# A retest also tries the pin's outage at the start of the load, where a long one would leave too few operations.
brief_crash=(-faults none -fault 'crash:node=db,at=1.9s,downtime=150ms')

allowed() {
	case $workload/$bug in
	*/none) ;;
	ids/garble | ids/zeros | ids/invent) ;; # it reads nothing
	*causal-register/throw) ;;              # it makes no cas
	*) return 1 ;;
	esac
}

pin() { # BUG OPTION...
	echo "$1" >bug
	mkdir "$1"
	capture simrun -j 1 -until-fail -seeds 1-20 "${@:2}" "${test[@]}"
	capture simrun pin "$(sed -n 's/^FAIL seed \([0-9]*\).*/seed-\1/p' "$out_file")" "$1/pin.json"
}

cell() { # ARG...
	echo "$bug" >bug
	if [[ $workload/$bug/$1 = *total-queue/none/hunt ]]; then # a crash before its reply hides what a dequeue took
		answers 2 "$name: no verdict" '^INCONCLUSIVE  0 failures .*an unknown outcome may have taken' simrun "$@"
	elif allowed; then
		succeeds "$name: passes" simrun "$@"
	elif [[ $bug = throw && $workload =~ ^(register|queue|ids) ]]; then # no cas, or no set-up
		answers 2 "$name: no verdict" KeyError simrun "$@"
	elif [[ $bug = throw && $1 = hunt ]]; then # no write succeeds in its run without faults
		answers 2 "$name: no verdict" 'no fault occurred.*KeyError' simrun "$@"
	elif [ "$workload/$bug" = bank/sticky ]; then # the accounts are never opened
		answers 2 "$name: no verdict" 'was not ready' simrun "$@"
	else
		fails_with "$name: fails" '^(linearizability|isolation|liveness|assert): ' simrun "$@"
	fi
}

under_run() { cell -j 1 -until-fail -seeds "1-$runs" "${crash[@]}" "${test[@]}"; }
under_hunt() { cell hunt -j 1 -until-fail -runs "$runs" -shrink 0 -faults crash "$@" "${test[@]}"; }

# The fix of one bug has brought in another.
under_retest() {
	[ -d forget ] || pin forget "${brief_crash[@]}"
	cell retest -j 1 -until-fail -runs "$runs" forget/pin.json
}

# The known bug often has the same symptom, but only one of the two needs a crash.
under_known() {
	case $bug in
	sticky | no-commit | throw)
		[ -d forget ] || pin forget "${brief_crash[@]}"
		under_hunt -known forget
		;;
	*)
		[ -d no-commit ] || pin no-commit -faults none
		under_hunt -known no-commit
		;;
	esac
}

n=0
for workload in "${workloads[@]}"; do
	read -ra test <<<"-c test.json sh test.sh $workload"
	rm -rf .simrun forget no-commit
	for bug in "${bugs[@]}"; do
		runs=200
		! allowed || runs=12
		[[ $bug != throw && $bug != sticky ]] || runs=6
		for command in "${commands[@]}"; do
			name="$workload, $bug, $command"
			((n++ % period)) || [[ ! $name =~ ${2:-.} ]] || "under_$command"
		done
	done
done
done_testing
