#!/usr/bin/env bash
# Bugs that the rules of docs/reference/verdicts.md might hide. Arguments: the parts to run.
# shellcheck disable=SC2016 # guests expand what is in single quotes
# shellcheck disable=SC2317 # the arguments name the functions
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
hunt=(simrun hunt -j 1 -seed 1)
gave_up='gave up after its retries'
once=("${hunt[@]}" -runs 1 -shrink 0)
pin_find() { mkdir -p "$1" && capture simrun pin "$(sed -n 's/^reproduce: .*replay //p' "$out_file" | head -n 1)" "$1/pin.json"; }
rules_of() { sed -n 's/^| \[\{0,1\}\([a-z`][^]|]*[^]| ]\).*/\1/p' "$1" | sort -u; }

table() {
	local file name

	equal 'each rule has a test' "$(rules_of "$here/README.md")" \
		"$(rules_of <(sed -n '/^## Excused failures/,/^## A failure/p' "$top/docs/reference/verdicts.md"))"
	while IFS='|' read -r file name; do
		grep -qF -- "$name" "$top/$file" && echo found || echo "$file lacks '$name'"
	done < <(sed -n 's/^|.*| `\([^`]*\)` | \(.*\) |$/\1|\2/p' "$here/README.md") >tests
	equal 'and each test exists' "$(sort -u tests)" found
}

reports_of() { # PROGRAM VARIABLE SYMPTOM
	local test=(sh -c "SIMRUN_NODE=db ./$1 2>/dev/null & sleep 1") hash

	answers 1 "$1: a report fails a hunt" "^failure 1 of .*$3" "${once[@]}" "${test[@]}"
	answers 0 "$1: -panics warn accepts it" "^warning: a sanitizer reported in db: .*$3.*-panics fail" \
		simrun -faults none -panics warn "${test[@]}"
	hash=$(last_hash)
	fails_with "$1: a run fails by default" "^crash: db: .*$3" simrun -faults none "${test[@]}"
	equal "$1: in the same run" "$(last_hash)" "$hash"
	succeeds "$1: exitcode=0 wins" simrun -faults none -env "$2=exitcode=0" "${test[@]}"
	answers 1 "$1: log_path hides nothing" "$3" simrun -faults none -env "$2=log_path=report" "${test[@]}"
}

sanitizers() {
	local overflow='signed integer overflow.*server.c:10' run=(simrun -faults none) ending

	gcc -g -pthread -fsanitize=thread -o tsan "$here/server.c" && gcc -g -pthread -fsanitize=undefined -o ubsan "$here/server.c" || exit 1
	reports_of tsan TSAN_OPTIONS 'data race in work \(server.c:10\)'
	reports_of ubsan UBSAN_OPTIONS "$overflow"
	answers 1 'the failure replays' '^the same run as recorded' simrun replay seed-1
	echo race:work >accepted
	succeeds 'a suppression wins' "${run[@]}" -env TSAN_OPTIONS=suppressions=accepted sh -c 'SIMRUN_NODE=db ./tsan & sleep 1'
	answers 1 "the driver's report counts" "$overflow" "${run[@]}" ./ubsan exit
	echo '{"faults_after_setup": true}' >setup.json
	for ending in 'kill -9 $!' 'simrun inconclusive' 'exit 1'; do
		fails_with "'$ending' hides no report" "crash: db: $overflow" "${run[@]}" -c setup.json sh -c "SIMRUN_NODE=db ./ubsan & sleep 1; $ending"
	done
	succeeds 'a log line is no report' "${run[@]}" sh -c 'echo "12:30:45: runtime error: no such key" >&2'
	capture "${once[@]}" sh -c 'SIMRUN_NODE=a ./ubsan & sleep 1'
	pin_find overflow
	answers 1 'a known report hides no other' '^failure 1 of 1.*data race' \
		"${once[@]}" -known overflow sh -c 'SIMRUN_NODE=a ./ubsan & sleep 1; SIMRUN_NODE=b ./tsan & sleep 1'
}

go_race() {
	have "Go's race detector" go || return
	go build -race -o go-race "$here/server.go" || exit 1
	reports_of go-race GORACE 'data race in main.work \(server.go:8\)'
}

setups() {
	local step settings

	for settings in '{"forbid_output": ["corrupt"]}' '{"forbid_output": ["corrupt"], "faults_after_setup": true}'; do
		echo "$settings" >setup.json
		for step in 'SIMRUN_NODE=db sh -c "kill -SEGV \$\$"' 'sh -c "kill -SEGV \$\$" || exit 1' \
			'simrun prop always kept false' 'simrun fail lost' 'echo corrupt; exit 1'; do
			set -- -c setup.json -vary SEGMENT=100,5 sh -c "[ \$SEGMENT = 100 ] || { $step; }; simrun setup-complete"
			answers 1 "a varied set-up is a find: $step" '^failure 1 of 1' "${hunt[@]}" -runs 4 -shrink 0 "$@"
			answers 1 'also in a sweep' 'SEGMENT=5: 1 run, 1 failed' simrun -faults none -seeds 1-2 "$@"
		done
	done
	answers 1 'a crash is no invalid set-up' SIGSEGV simrun -c setup.json sh -c 'sh -c "kill -SEGV \$\$" || exit 1'
}

values() {
	local lose=("${hunt[@]}" -runs 12 -until-fail -fault 'power:node=db,at=500ms,policy=all-lost') options

	cp "$here/store.sh" .
	answers 1 'a find needs a value' 'fails with SYNC=off, but not' "${lose[@]}" -vary SYNC=on,off sh store.sh
	pin_find unsynced
	answers 1 'its pin opens' 'a write is lost' simrun retest -runs 2 unsynced/pin.json
	answers 0 'and accepts that value' '^known, in ' "${lose[@]}" -known unsynced -env SYNC=off sh store.sh
	: >regressed
	for options in '-env SYNC=on' '-env OTHER=1' '-vary SYNC=off,on'; do
		# shellcheck disable=SC2086 # an option and its value
		answers 1 "but no loss under $options" '^failure 1 of 1' "${lose[@]}" -runs 30 -known unsynced $options sh store.sh
	done
	capture simrun false
	jq '.config.of_a_later_release = 1' .simrun/seed-1/run.json >run.json && mv run.json .simrun/seed-1/
	answers 125 'pin reads back what it writes' 'could not read it back: .*of_a_later_release' simrun pin seed-1 unreadable.json
	exits 1 'and leaves no file' test -e unreadable.json
}

last_retry() { # STATUS NAME REGEX STATEMENT [REST OF THE SCRIPT]
	answers "$1" "$2" "$3" "${hunt[@]}" -runs 6 -until-fail -shrink 0 -dependency db -faults lost-message,lasts=retries sh -c \
		"SIMRUN_NODE=db ./till & sleep 0.1; simrun setup-complete; /usr/bin/python3 -S client.py '$4' ${5-}"
}

giving_up() {
	local bug

	cp "$here"/{client.py,throw.sh} . && gcc -o till "$top/tests/search/messages/till.c" || exit 1
	last_retry 0 "the fault's error is excused" "$gave_up" 'raise error'
	last_retry 0 "so is a library's wrapper" "$gave_up" 'raise LibraryError from error'
	for bug in 'assert not error, error' '{}["order"]' 'error.response' 'import _thread; _thread.allocate_lock().release()'; do
		last_retry 1 "a bug after the last retry is a find: $bug" 'add -faults lasts=once' "$bug"
	done
	last_retry 0 "Java's wrapper is excused" "$gave_up" 'raise error' '2>/dev/null || sh throw.sh java.io.IOException'
	last_retry 1 'but not its assertion' 'add -faults lasts=once' 'raise error' '2>/dev/null || sh throw.sh java.lang.AssertionError'
	last_retry 1 'nor is simrun fail' 'add -faults lasts=once' 'raise error' '|| simrun fail "an order is lost: connection reset"'
	last_retry 1 'nor a silent check' 'add -faults lasts=once' 'raise error' '|| grep -q order /dev/null'
	last_retry 1 'nor a fallback to a wrong port' 'add -faults lasts=once' 'import socket; socket.create_connection(("127.0.0.1", 7101))'
	last_retry 0 "wget's last line is excused" "$gave_up" 'print(error); print("Giving up."); raise SystemExit(4)'
}

refused() { # STATUS NAME REGEX COMMAND
	answers "$1" "$2" "$3" "${hunt[@]}" -runs 30 -until-fail -shrink 0 -faults refuse bash link.sh "$4"
}

links() {
	cp "$here"/{link.sh,throw.sh} . && gcc -o till "$top/tests/search/messages/till.c" || exit 1
	capture "${hunt[@]}" -fault-counts -runs 30 -until-fail -shrink 0 -faults refuse bash link.sh false
	says "the error of a client's link is no failure" ' 0 failed, [0-9]+ gave up in '
	refused 1 'but no assertion that it causes' 'exempt=driver' 'sh throw.sh java.lang.AssertionError'
	refused 1 'nor a check that quotes it' 'exempt=driver' 'simrun fail "an order is lost: connection refused"'
	refused 1 'nor a silent check after it' 'exempt=driver' 'grep -q order /dev/null'
	refused 1 'nor the error of a wrong port' 'exempt=driver' '(: <>/dev/tcp/127.0.0.1/7101)'
}

outages() {
	local paused=("${hunt[@]}" -runs 12 -until-fail -shrink 0 -faults pause)

	cp "$here/outage.sh" .
	answers 0 'a wait in vain is excused' "$gave_up" "${paused[@]}" sh outage.sh 14
	answers 1 'a second worker during a long outage is a find' '^failure 1 .*two workers' "${paused[@]}" -env TAKES_OVER=1 sh outage.sh 30
	answers 1 'so is a node that never recovers' '^failure 1 .*no answer' "${paused[@]}" -env WEDGES=1 sh outage.sh 50
}

recoveries() {
	local crashed=("${hunt[@]}" -runs 10 -until-fail -shrink 0 -dependency db)

	cp "$here/reconnect.sh" . && gcc -o till "$top/tests/search/messages/till.c" || exit 1
	answers 1 'a server that stops reconnecting is a find' '^failure 1 ' "${crashed[@]}" -faults crash bash reconnect.sh 15
	says 'the find names the range that leaves the outage out' 'add -faults \+crash:downtime=1s\.\.10s'
	exits 0 'with that range it passes' "${crashed[@]}" -faults crash -faults +crash:downtime=1s..10s bash reconnect.sh 15
	exits 0 'so does one that goes on trying' "${crashed[@]}" -faults crash bash reconnect.sh 999
}

# The sleep of 30 s makes the long outage last 37.5 s. TCP retransmits 25 s and 51 s after it has begun.
retransmissions() {
	local cut=("${hunt[@]}" -runs 8 -until-fail -shrink 0 -faults partition)
	local script='SIMRUN_NODE=db python3 -S backoff.py db & sleep 1
		SIMRUN_NODE=app sh -c "sleep 30 & python3 -S backoff.py app" & sleep 1
		simrun setup-complete; python3 -S backoff.py "$0"'

	cp "$here/backoff.py" . || exit 1
	answers 0 'the 10 s of recovery begin with the last retransmission' "$gave_up" "${cut[@]}" sh -c "$script" 48
	answers 1 'a full backlog does not put them off' '^failure 1 ' "${cut[@]}" -env WEDGES=1 sh -c "$script" 63
	says 'that find is about the recovery' 'over 10 s after a long outage'
}

failed_starts() {
	local crash=(simrun -fault 'crash:node=db,at=50ms,downtime=10ms')
	local start='SIMRUN_NODE=db sh -c "mkdir lock && sleep 0.1 && : >ready && sleep 999" &'

	fails_with 'polling for a dead server is its failed start' '^exit: db ' "${crash[@]}" \
		sh -c "$start until [ -e ready ]; do sleep 0.5; done"
	says 'the hint names the setting' 'give it a restart policy'
	succeeds 'a script may start it again' "${crash[@]}" sh -c "$start sleep 5; rmdir lock; $start until [ -e ready ]; do sleep 0.5; done; sleep 20"
	succeeds 'also after it has polled for a while' "${crash[@]}" \
		sh -c "$start simrun setup-complete; for _ in \$(seq 20); do sleep 1; done; rmdir lock; $start sleep 1"
	answers 1 'if it does not, the run fails at its end' '^FAIL .* 300\.[0-9]+s ' "${crash[@]}" sh -c "$start sleep 300"
	failed_with 'because the server is down' ' and stayed down'
}

# Prints the status of a run, and the server that its result blames for staying down.
verdict_of() { # OPTION... COMMAND...
	capture simrun -faults none -json run.json "$@"
	echo "$? $(jq -r 'select(.verdict) | .stayed_down // "-"' run.json)"
}

server_exits() {
	local shell script db='SIMRUN_NODE=db sh -c "sleep 0.5; exit 3"' peer='SIMRUN_NODE=peer sleep 99'
	local server='SIMRUN_NODE=db perl serve.pl'

	echo 'use IO::Socket; my $s = IO::Socket::INET->new(Listen => 1, LocalPort => 7000); sleep 1; exit 3' >serve.pl
	for shell in sh bash; do
		for script in "$db & sleep 2" "$db & $peer & sleep 2" "($db; echo) & sleep 2" "$db & sleep 2; kill \$!; true" \
			"$db & sleep 2 & wait \$!" "$server & SIMRUN_NODE=client sleep 2" 'SIMRUN_NODE=db sh -c "exit 127" & sleep 1' \
			'SIMRUN_NODE=db sh -c "perl serve.pl | cat" & sleep 2' "$server 2>&1 | cat >log & sleep 2" \
			"{ $server & sleep 2; } <serve.pl" "set -m; $server & sleep 2" "sleep 3 & p=\$!; $server & wait \$p" \
			"SIMRUN_NODE=peer sleep 3 & $server & wait" "$db & p=\$!; sleep 2; kill \$p; wait" \
			"$db & SIMRUN_NODE=other sleep 1 & wait" "(for i in 1 2; do $db; done) & sleep 2" \
			"($db; true) & (SIMRUN_NODE=other sleep 1; true) & wait" "$server & while kill -0 \$!; do sleep 0.1; done"; do
			equal "$shell: a server's exit fails: $script" "$(verdict_of "$shell" -c "$script")" '1 db'
		done
		for script in "$db | cat" "$server & p=\$!; $peer & ! wait \$p && sleep 1" "$db & sleep 1; SIMRUN_NODE=db sleep 9 & sleep 1" \
			'SIMRUN_NODE=db sh -c "sleep 0.5" & sleep 1' "x=\$($db </dev/null); true" "$server | cat; wait"; do
			equal "$shell: this exit does not: $script" "$(verdict_of "$shell" -c "$script")" '0 -'
		done
	done
	for script in 'SIMRUN_NODE=db /bin/false & ! wait $!' 'SIMRUN_NODE=db /bin/false; true'; do
		succeeds "the schedule does not matter: $script" simrun -faults none -seeds 1-20 sh -c "$script"
	done
	answers 1 'nor for a failure' ' 20 failed' simrun -faults none -seeds 1-20 sh -c 'SIMRUN_NODE=db /bin/false & sleep 1'
	script='$ENV{SIMRUN_NODE} = "db"; my $pid = fork || exec "perl", "serve.pl"; sleep shift; waitpid $pid, 0; exit(shift && !$?)'
	equal 'a program may check the status' "$(verdict_of perl -e "$script" 9 1)" '0 -'
	equal 'but a wait alone is no check' "$(verdict_of perl -e "$script" 0 0)" '1 db'
	script='import subprocess, sys, threading, time; p = subprocess.Popen(["env", "SIMRUN_NODE=db", *sys.argv[1:]]);'
	equal "nor is a helper thread's" \
		"$(verdict_of python3 -S -c "$script threading.Thread(target=p.wait).start(); time.sleep(3)" perl serve.pl)" '1 db'
	equal 'nor the clean-up of a server that could not start' "$(verdict_of python3 -S -c "$script time.sleep(3); p.kill()" false)" '1 db'
	equal 'a wait with a timeout may check it' "$(verdict_of python3 -S -c "$script assert p.wait(9)" perl serve.pl)" '0 -'
	equal 'a loop without a sleep ends' "$(verdict_of -timeout 60s sh -c 'SIMRUN_NODE=db /bin/false & until /bin/false; do :; done')" '1 db'
	echo '{"faults_after_setup": true}' >setup.json
	equal 'so does a declared set-up' "$(verdict_of -c setup.json sh -c "$db & until [ -e ready ]; do sleep 1; done")" '1 db'
	answers 1 'a find names the setting' '^  ([a-z]+:)? +a server exited .* restart policy' "${once[@]}" sh -c "$db & sleep 2"
	passes_runs 2 'with a policy, the exit is excused' \
		simrun -faults none -seeds 1-2 sh -c 'SIMRUN_RESTART=on-failure SIMRUN_NODE=db sh -c "! mkdir once && sleep 9" & sleep 2'
	equal 'and recorded in each run' "$(jq -sc 'map(.excused // empty | map(.rule))' "$work/results.json")" \
		'[["restart-policy"],["restart-policy"]]'
}

# The verdict of a driver that gave up is a part of its run, unless the user has given the faults.
recorded() {
	local test=(sh outage.sh 14) command

	cp "$here/outage.sh" .
	answers 0 'a hunt has a run that gave up' "$gave_up" "${hunt[@]}" -runs 12 -shrink 0 -faults pause -html hunt.html "${test[@]}"
	command=$(sed -nE 's/.*gave up after its retries, in [0-9]+ runs?: <code>([^<]*)<.*/\1/p' hunt.html | head -n 1)
	capture simrun replay -json replay.json "${command##* }"
	equal 'its replay has no verdict either' "$? $(jq -c 'select(.verdict) | [.verdict, .out_of_retries]' replay.json)" \
		'2 ["inconclusive",true]'
	jq '.config.faults.plan' "${command##* }/run.json" >plan.json
	says 'its plan has the mark' may_exhaust_client plan.json
	exits 1 'the same faults from the user fail a sweep' simrun -seeds 1-2 -plan plan.json "${test[@]}"
}

unchecked() {
	local lost='for i in 1 2 3 4; do ids+=($(simrun op invoke $i push-front d $i)); done; for i in ${ids[@]}; do simrun op ok $i; done
		for i in 3 1 4; do simrun op ok $(simrun op invoke 1 pop-front d) $i; done
		simrun op ok $(simrun op invoke 1 push-front e 7); simrun op ok $(simrun op invoke 1 pop-front e) 8'

	echo '{"checker": {"model": "deque", "budget": 1}}' >budget.json
	answers 2 'an unchecked violation is no pass' 'exceeded its budget' simrun -c budget.json bash -c "$lost"
	fails_with 'with the usual budget it fails' 'linearizability' simrun -model deque bash -c "$lost"
	answers 1 'a crash during the shutdown fails' SIGSEGV \
		"${once[@]}" sh -c 'SIMRUN_NODE=db sh -c "trap \"kill -SEGV \$\$\" TERM; sleep 9 & wait" & sleep 1'
	gcc -g -pthread -o counter "$top/tests/threads/races/counter.c" || exit 1
	answers 1 'a race survives its confirmation' '^failure 1 of 1' "${hunt[@]}" -runs 100 -until-fail -shrink 0 ./counter
}

polling() {
	local patient=(simrun flaky -j 1 -seed 1 -runs 30 -fault 'pause-thread:node=driver,call=clock_nanosleep,for=1ms')

	gcc -g -pthread -o poller "$here/poller.c" || exit 1
	# Of 30 runs, the loop and the suite runs would leave only ten to the hunts, which have the long delays.
	answers 1 'flaky finishes a run that polls until its deadline' 'the worker is late' \
		simrun flaky -j 1 -seed 1 -runs 50 -until-fail -shrink 0 ./poller
	# The short pause gives every run a fault. Otherwise the unfinished runs are over a fifth of those with faults.
	answers 0 'a pass counts the unfinished runs' 'costly runs? w[a-z]+ not finished' "${patient[@]}" ./poller patient
	exits 0 '-strict finishes them' "${patient[@]}" -strict ./poller patient
}

[ $# -gt 0 ] || set -- table sanitizers setups values giving_up links outages recoveries retransmissions failed_starts server_exits recorded
for part; do "$part"; done
done_testing
