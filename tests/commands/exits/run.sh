#!/usr/bin/env bash
# Which exits of a node fail a run (docs/reference/verdicts.md#a-servers-exit). Arguments: the parts to run.
# shellcheck disable=SC2016 # guests expand what is in single quotes
# shellcheck disable=SC2317 # the arguments name the functions
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
gcc -g -o shop "$here/shop.c" || exit 1
db='SIMRUN_NODE=db sh -c "sleep 0.5; exit 3"'

# Prints the status of a run, the server that its result blames, and the flags of that verdict.
verdict_of() { # OPTION... COMMAND...
	capture simrun -faults none -json run.json "$@"
	echo "$? $(jq -r 'select(.verdict) | [.stayed_down // "-", (keys[] | select(test("^(keeps_exiting|guessed_exit)$")))] | join(" ")' run.json)"
}

each_gives() { # VERDICT SHELL SCRIPT...
	local script

	for script in "${@:3}"; do
		equal "$2 gives $1: $script" "$(verdict_of "$2" -c "$script")" "$1"
	done
}

# Prints a node that exits with 3 when it gets the signal.
trapping() { echo "SIMRUN_NODE=db sh -c 'trap \"exit 3\" $1; while :; do sleep 0.1; done'"; }

signals() {
	each_gives '0 -' sh "$(trapping TERM) & sleep 1; kill \$!; sleep 1" "$(trapping TERM) & sleep 1" \
		"$(trapping TERM) & sleep 1; simrun stop db" 'SIMRUN_NODE=db sleep 9 & sleep 1; kill -HUP $!; sleep 1' \
		'SIMRUN_NODE=db timeout 1 sleep 9 & sleep 2' 'SIMRUN_NODE=db timeout -s HUP 1 sleep 9 & sleep 2' \
		'SIMRUN_NODE=db timeout 1 sh -c "exec ./shop serve 7000" & sleep 2' "timeout 1 env $(trapping TERM) & sleep 2"
	each_gives '1 db' sh "$(trapping HUP) & sleep 1; kill -HUP \$!; sleep 1" "$(trapping USR1) & sleep 1; kill -USR1 \$!; sleep 1" \
		'SIMRUN_NODE=db timeout 9 sh -c "exit 3" & sleep 1' 'SIMRUN_NODE=db sh -c "sleep 9 & kill \$!; exit 3" & sleep 1' \
		'SIMRUN_NODE=db sh -c "sleep 9 & exit 3" & sleep 1'
	each_gives '0 -' sh "$(trapping QUIT | sed 's/ sh / env --default-signal sh /') & sleep 1; kill -QUIT \$!; sleep 1" \
		'SIMRUN_NODE=db sh -c "timeout 1 sleep 9; exit \$?" & sleep 2' \
		'SIMRUN_NODE=db sh -c "./shop serve 7000 & echo \$! >pid; wait \$!; sleep 5; exit 1" & sleep 1; kill $(cat pid); sleep 9'
	each_gives '1 db' sh 'SIMRUN_NODE=db sh -c "timeout 1 sleep 9; sleep 5; exit 3" & sleep 9' \
		'SIMRUN_NODE=db sh -c "sleep 99 & echo \$! >pid; sleep 9; exit 3" & sleep 1; kill $(cat pid); sleep 20' \
		'SIMRUN_NODE=db perl -e "\$SIG{QUIT} = sub {}; sleep 20; sleep 20; exit 3" & sleep 1; kill -QUIT $!; sleep 60'
	capture simrun hunt -j 1 -runs 1 -shrink 0 -json find.json sh -c "$(trapping TERM) & sleep 1; kill \$!; sleep 1; exit 1"
	equal 'an exit on request is recorded' "$? $(jq -c 'select(.verdict) | .requested_exits' find.json)" '1 ["db"]'
	silent 'and the find does not blame it' 'db exited'
	reports_json 0 'a search for output finds what the shutdown prints' .matched_output simrun hunt -j 1 -runs 1 -shrink 0 \
		-until-output bye sh -c "$(trapping TERM) & SIMRUN_NODE=b sh -c 'trap \"sleep 1; echo bye; exit\" TERM; sleep 9 & wait' & sleep 1"
	silent 'and does not blame the shutdown' 'nothing restarted it'
	capture simrun -seed 1 -faults none -fault stop:node=db,at=1s \
		sh -c "SIMRUN_NODE=db sh -c 'trap \"simrun fail stopped\" TERM; sleep 9 & wait' & sleep 2"
	equal 'a stop whose handler fails the run has had an effect' \
		"$(jq -c '[.faults[] | .without_effect // false]' .simrun/seed-1/plan.json)" '[false]'
}

checks() {
	local shell

	for shell in sh bash; do
		each_gives '0 -' "$shell" "$db; true" "x=\$($db); y=\$($db; echo)" "echo | $db | cat" "timeout 9 env $db; true" \
			"$db & wait \$!; [ \$? = 3 ]" "$db & p=\$!; sleep 2; ! wait \$p" "SIMRUN_MAY_EXIT=1,3 $db & wait"
		each_gives '1 db' "$shell" "$db & wait" "$db & wait \$! || true" "($db; true) & wait" "set -m; $db & wait" \
			"SIMRUN_MAY_EXIT=1 $db & wait" "f() { $db; }; f & wait" "(cd /; $db) & wait"
	done
	each_gives '1 db' bash "exec 3< <($db); read -u 3 x; true"
	echo "$db || true" >ignores.sh
	equal 'a program may wait for the script' "$(verdict_of perl -e 'exit(system("sh", "ignores.sh") != 0)')" '0 -'
	echo '{"faults_after_setup": true}' >setup.json
	equal 'a set-up may check an exit' "$(verdict_of -c setup.json sh -c "$db & ! wait \$! || exit; simrun setup-complete")" '0 -'
	each_gives '0 -' sh "$db & p=\$!; for i in \$(seq 20); do sleep 1; done; ! wait \$p" \
		"$db & ! wait \$! && for i in \$(seq 20); do sleep 1; done" "$db & a=\$!; ${db/db/b} & ! wait \$a && ! wait \$!"
	each_gives '1 b' sh "$db & a=\$!; ${db/db/b} & ! wait \$a; s=\$?; wait; exit \$s"
	each_gives '1 db' sh "$db & for i in \$(seq 20); do sleep 1; done; exit 1"
	equal 'a test may declare every exit' "$(verdict_of -env SIMRUN_MAY_EXIT=any sh -c "$db & wait")" '0 -'
	exits 125 'an invalid declaration' simrun sh -c "SIMRUN_MAY_EXIT=yes $db & wait"
	answers 1 'the failure names the setting' 'SIMRUN_MAY_EXIT' simrun -faults none sh -c "$db & wait"
	succeeds 'the schedule does not matter' simrun -faults none -check -seeds 1-10 sh -c \
		'SIMRUN_NODE=a /bin/false; timeout 9 env SIMRUN_NODE=b /bin/false; SIMRUN_NODE=c /bin/false & ! wait $!'
}

# With status 0 the script fails unless a file exists, which the recorded run never looks for.
records() {
	local script="$db & if wait \$!; then [ -e tolerant ]; fi"

	equal 'an expected exit passes' "$(verdict_of -seed 7 -keep sh -c "$script")" '0 -'
	equal 'its run has the answer' "$(jq '.config.exit_answers.expected | length' .simrun/seed-7/run.json)" 1
	touch tolerant
	exits 0 'so its replay measures nothing' simrun replay .simrun/seed-7
	equal 'a new run does' "$(verdict_of -seed 8 sh -c "$script")" '1 db'
	rm tolerant
	exits 1 'and its replay agrees too' simrun replay .simrun/seed-8
}

restarts() {
	local locks='sh -c "mkdir lock || exit 1; sleep 999"' crash=(-fault 'crash:node=db,at=1s,downtime=1s')
	local policy='SIMRUN_RESTART=on-failure' app='SIMRUN_NODE=app ./shop serve 7001 db'

	each_gives '1 db keeps_exiting' sh "$policy $db & sleep 2" "$policy $db & sleep 0.55" "$policy $db & sleep 60; kill \$!"
	each_gives '0 -' sh "$policy $app & sleep 5; SIMRUN_NODE=db ./shop serve 7000 &" "SIMRUN_MAY_EXIT=3 $policy $db & sleep 2" \
		"$policy SIMRUN_NODE=db sh -c 'sleep 20; exit 3' & sleep 70"
	equal 'a loop after a crash fails, however soon the test ends' \
		"$(verdict_of "${crash[@]}" sh -c "$policy SIMRUN_NODE=db $locks & sleep 3")" '1 db keeps_exiting'
	equal 'it has no verdict if the script then cleans up' \
		"$(verdict_of "${crash[@]}" sh -c "$policy SIMRUN_NODE=db $locks & sleep 8; kill \$!")" '2 -'
	equal "a script's loop fails too" "$(verdict_of sh -c "(while :; do ${db/0.5/2}; done) & sleep 61")" '1 db keeps_exiting'
	each_gives '0 -' sh '(while :; do SIMRUN_NODE=db sh -c "! mkdir once && sleep 999"; sleep 2; done) & sleep 1'
	each_gives '1 db' sh "SIMRUN_RESTART_DELAY=1h $policy $db & sleep 2"
	equal 'a loop that ends with its fault does not' "$(verdict_of -fault crash:node=db,at=1s,downtime=1h \
		-fault crash:node=app,at=2s,downtime=1s sh -c "SIMRUN_NODE=db ./shop serve 7000 & $policy $app & sleep 60")" '0 -'
	equal 'a server may not give up its restart with status 0' \
		"$(verdict_of "${crash[@]}" sh -c 'SIMRUN_NODE=db sh -c "mkdir lock || exit 0; exec ./shop serve 7000" & sleep 3')" '1 db'
}

# The server is not the only process of its node.
helpers() {
	local listens='use IO::Socket; $s = IO::Socket::INET->new(Listen => 1, LocalPort => 7000, ReuseAddr => 1);'

	echo "$listens fork or sleep 999; sleep 1; exit 3" >forks.pl
	echo "$listens sleep(mkdir('once') ? 1 : 999); exit 3" >fails.pl
	each_gives '1 db' sh 'SIMRUN_NODE=db perl forks.pl & sleep 2' 'SIMRUN_NODE=db sh -c "perl fails.pl & sleep 999" & sleep 2'
	each_gives '0 -' sh 'SIMRUN_NODE=db sh -c "while :; do perl fails.pl; sleep 3; done" & sleep 2'
	echo "$listens sleep 4; exit 3" >loops.pl
	each_gives '1 db keeps_exiting' sh 'SIMRUN_NODE=db sh -c "while :; do perl loops.pl; sleep 3; done" & sleep 5'
}

guesses() {
	local server='perl -MIO::Socket -e "\$s = IO::Socket::INET->new(Listen => 1, LocalPort => 7000); sleep 1; exit 3"'

	each_gives '2 perl1 guessed_exit' sh "$server & sleep 2" "$server db.test & sleep 2"
	each_gives '0 -' sh "$server & ! wait \$!" "SIMRUN_MAY_EXIT=3 $server & sleep 2" "PYTEST_CURRENT_TEST=a $server & sleep 2"
	exits 1 'the crash of a guessed node fails' simrun -faults none -env CRASH=1 bash -c './shop serve 7000 & sleep 1; : </dev/tcp/127.0.0.1/7000; sleep 1'
}

# Runs each correct test of newcomers/.
newcomers() {
	local name

	cp "$here"/newcomers/* .
	for name in with_trap under_timeout expected_exit; do with_a_seed ./shop.sh "$name"; done
	if have pytest pytest; then
		for name in fixture expected_exit start_order; do with_a_seed "${pytest[@]}" "test_shop.py::test_$name"; done
	fi
	if have go go; then
		go test -c -o shop.test shop_test.go || exit 1
		for name in Cleanup ExpectedExit Worker; do with_a_seed ./shop.test -test.run "Test$name"; done
	fi
	if have node node; then
		for name in expected_exit worker start_order; do with_a_seed node --test-name-pattern "$name" shop.test.mjs; done
	fi
}

with_a_seed() { # COMMAND...
	succeeds "a correct test passes: ${*: -2}" simrun -seed 1 "$@"
	fails_with "and finds a crash: ${*: -2}" 'SIGSEGV' simrun -seed 1 -env CRASH=1 "$@"
}

pytest=(pytest -q -p no:cacheprovider)

# Hunts one test of each language. Their nodes end in different ways.
searches() {
	local hunt=(simrun hunt -runs "${RUNS:-10}")

	cp "$here"/newcomers/* .
	succeeds 'a hunt passes: a node under timeout' "${hunt[@]}" ./shop.sh under_timeout
	have pytest pytest && succeeds 'a hunt passes: a restart policy' "${hunt[@]}" "${pytest[@]}" test_shop.py::test_start_order
	if have go go; then
		go test -c -o shop.test shop_test.go || exit 1
		succeeds 'a hunt passes: an expected exit' "${hunt[@]}" ./shop.test -test.run TestExpectedExit
	fi
	have node node && succeeds 'a hunt passes: a worker' "${hunt[@]}" node --test-name-pattern worker shop.test.mjs
}

[ $# -gt 0 ] || set -- signals checks records restarts helpers guesses newcomers
for part; do "$part"; done
done_testing
