#!/usr/bin/env bash
# A pass has evidence and a failure is real, in every command. Usage: run.sh [PART...]
# shellcheck disable=SC2016,SC2317 # the guests' shell expands these; parts are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out

scenario() { # WORKLOAD [MEMBERS]
	echo '{"nodes": [{"name": "n1", "cmd": ["sleep", "1000"]}'"${2-}"'], "duration": "3s",
	       "workload": {"name": "client", "cmd": "'"$1"'"}}' >simrun.json
}

# Its node restarts after a crash. The script then runs the file "after".
cat >restarts.sh <<'END'
d=$(mktemp -d)
SIMRUN_NODE=n sh -c "echo up >>$d/starts; sleep 100" &
sleep 10
[ "$(wc -l <"$d/starts")" = 1 ] || . ./after
END
crash=(-fault 'crash:node=n,at=3s,downtime=10ms')

evidence() {
	scenario 'sleep 1000'
	answers 2 'a workload that never finishes is no pass' '^UNKNOWN seed 1 .*no evidence' \
		simrun -faults none -keep -json run.jsonl -junit run.xml -c simrun.json
	says 'it says why' 'no run reached a verdict: no evidence: no driver or workload finished'
	says 'so does the JSON' '"no_evidence":"no driver' run.jsonl
	says 'JUnit skips it' '<skipped' run.xml
	answers 0 'the list of runs does not call it a pass' '^seed-1 .*  no evidence: no driver' simrun runs
	exits 2 'its replay has the same status' simrun replay seed-1
	sed -i '/"no_evidence"/d' .simrun/seed-1/result.json
	answers 0 'a run of an earlier release keeps its status' '^PASS seed 1' simrun replay seed-1
	answers 2 'a hunt' '^INCONCLUSIVE .*: no evidence' simrun hunt -runs 2 -c simrun.json
	for k in 1 2; do capture simrun -faults none -seeds 1-2 -shard "$k/2" -shard-dir shards -c simrun.json; done
	answers 2 'a merge' '^2 seeds: 0 passed.* 2 without evidence' simrun merge shards
	sed -i -E 's/,"no_evidence":"[^"]*"//' shards/*.jsonl
	answers 0 'journals of an earlier release keep their status' '^2 seeds: 2 passed' simrun merge shards

	scenario 'simrun prop reachable begun; sleep 1000'
	answers 0 'a property is evidence' '^PASS seed 1 .*time horizon' simrun -faults none -c simrun.json
	scenario 'simrun op ok $(simrun op invoke 1 put k 1); sleep 1000'
	answers 0 'an ok operation is evidence' '^PASS seed 1 .*time horizon' simrun -faults none -c simrun.json
	echo '{"nodes": [{"name": "n1", "cmd": "sleep 1000"}], "duration": "3s"}' >simrun.json
	succeeds 'nodes without a workload that last are evidence' simrun -faults none -c simrun.json
	sed -i 's/1000/1/' simrun.json
	answers 2 'nodes that end early are none' 'every node ended' simrun -faults none -c simrun.json
	mkdir template && ln -s /bin/true template/first_setup
	printf '#!/bin/sh\nsleep 1000\n' >template/singleton_driver_hangs && chmod +x template/singleton_driver_hangs
	echo '{"nodes": [{"name": "n", "cmd": "simrun setup-complete; sleep 1000"}], "templates": {"node": "n", "dir": "template"}}' >simrun.json
	answers 2 'the first_ command of a template is none' '^UNKNOWN seed 1 .*no evidence' \
		simrun -faults none "${crash[@]}" -c simrun.json
	answers 2 'a model needs an operation' 'a model was named' simrun -model register true
	answers 2 'and one that is ok' 'a model was named' \
		simrun hunt -runs 2 -model kv sh -c 'simrun op fail "$(simrun op invoke 1 get k)"'
}

retest() {
	echo 'exit 1' >after
	exits 1 'the stored run fails' simrun "${crash[@]}" -inconclusive-exit 9 sh restarts.sh
	echo 'exit 9' >after
	answers 2 'retest: the pass without faults does not count' '^UNKNOWN .* 1 passed, 0 failed, 1 inconclusive' \
		simrun retest -runs 2 -junit retest.xml seed-1
	says 'nor does it in JUnit' '<skipped' retest.xml
	sed -i.old 's/sleep 100/sleep 3.1/' restarts.sh # a crash that comes later finds no node
	answers 2 'nor does a pass in which the fault misses' '^UNKNOWN .* ([2-9]|10) passed, 0 failed, [0-9]+ inconclusive' \
		simrun retest -runs 12 seed-1
	mv restarts.sh.old restarts.sh
	echo : >after
	answers 0 'retest: a fix passes' '^PASS' simrun retest -runs 4 seed-1
	sed -i.old 's/NODE=n/NODE=m/' restarts.sh
	answers 2 'a stored fault that never fires is a gap' 'not tested.*crash.1.*-accept idle-pin$' simrun retest -runs 3 seed-1
	answers 0 'that the user can accept' '^PASS .*-accept idle-pin' simrun retest -accept idle-pin -runs 3 seed-1
	mv restarts.sh.old restarts.sh
}

gaps() {
	local idle=(-fault 'crash:node=nobody,at=1s')

	echo : >after
	answers 2 'a fault that never fires' 'not tested.*crash.1 had no effect' simrun -json idle.json "${idle[@]}" sh restarts.sh
	equal 'JSON names the gap' "$(jq -c .gaps idle.json)" '[{"name":"idle-fault","subject":"crash.1"}]'
	answers 0 'a pass names what was accepted' '-accept idle-fault$' simrun -accept no-test,idle-fault "${idle[@]}" sh restarts.sh
	exits 2 'another name does not accept it' simrun -accept no-test "${idle[@]}" sh restarts.sh
	answers 129 'an unknown name' "unknown gap 'idle'" simrun -accept idle true
	answers 2 'in a hunt' 'not tested.*crash.1 had no effect' simrun hunt -runs 4 "${idle[@]}" sh restarts.sh
	capture simrun -seeds 1-2 -shard 1/1 -shard-dir idle "${idle[@]}" sh restarts.sh
	answers 2 'in a merge' 'not tested.*crash.1 had no effect' simrun merge -junit merge.xml idle
	says 'JUnit has an error for it' '<error .*not tested' merge.xml
	succeeds 'a merge takes -accept' simrun merge -accept idle-fault idle
	sed -i 's/"idle-fault\\tcrash.1/"-fault crash.1 had no effect/; 1s/"format":10/"format":1/' idle/*.jsonl
	silent 'a journal of 0.8.0 has only sentences' '"res.gaps":"idle-fault' idle/*.jsonl
	answers 2 'which a merge still knows' 'crash.1 had no effect.*-accept idle-fault$' simrun merge idle
	capture simrun -seeds 1-2 -shard 1/1 -shard-dir accepted -accept idle-fault "${idle[@]}" sh restarts.sh
	succeeds 'a merge takes -accept from its shards' simrun merge accepted
	succeeds 'a fault that fires passes' simrun "${crash[@]}" sh restarts.sh
	local late=(-fault 'crash:node=db,at=1h') node=(sh -c 'SIMRUN_NODE=db sleep 9 & sleep 2')
	exits 2 'a later -faults none keeps a -fault' simrun "${late[@]}" -faults none "${node[@]}"
	exits 2 'also in a hunt' simrun hunt -runs 2 "${late[@]}" -faults none "${node[@]}"
	echo '{"faults": "none"}' >none.json
	exits 2 'so does a later file' simrun "${late[@]}" -c none.json "${node[@]}"
	echo '{"faults": {"at": ["crash:node=db,at=1h"]}}' >late.json
	exits 2 'a file can give that fault' simrun -c late.json "${node[@]}"
	succeeds 'which -faults none removes' simrun -c late.json -fault crash:node=db,at=1s -faults none "${node[@]}"
	local short=(sh -c 'SIMRUN_NODE=db sleep 100 &')
	answers 2 'a sweep of a node in which no fault had an effect' '-accept no-fault$' simrun -seeds 1-3 "${short[@]}"
	succeeds 'a single run needs no fault' simrun "${short[@]}"
	succeeds 'nor does -faults none' simrun -seeds 1-3 -faults none "${short[@]}"
	succeeds 'nor a program without nodes' simrun -seeds 1-3 true
	answers 2 'unless the user asks for faults' '-accept no-fault$' simrun -faults crash true
	succeeds 'a reseed asks for no fault' simrun -fault reseed:at=1s,seed=7 sleep 2
	scenario true ', {"name": "n2"}'
	answers 2 'a node that never starts' 'not tested.*node n2 was never started' simrun -faults none -c simrun.json
	answers 2 'tests that all skip' 'not tested.*every test was skipped' simrun echo '=== 2 skipped in 0.01s ==='
	answers 2 'a switch that never fires' 'not tested.*switch at start' simrun -switch at=start,hold=1ms true
	scenario 'sleep 1' ', {"name": "n2", "cmd": "./missing", "restart": "always"}'
	reports_json 1 'a node whose program is missing' '.stayed_down == "n2" and .keeps_exiting and (.group | endswith(" 127"))' \
		simrun -faults none -c simrun.json
	answers 2 'a malformed check has a warning' 'warning: a call of simrun prop had wrong arguments.*: a comparison is' \
		simrun -seeds 1-2 sh -c 'simrun prop always m "" ">" 3; true'
	answers 2 'it counts even if only some runs have it' 'not tested.*had wrong arguments;' \
		simrun -seeds 1-8 sh -c 'case $(simrun random) in *[0-3]) simrun prop reachable two words ;; esac; true'
	says 'the other runs have none' 'simrun prop had wrong arguments.*in [1-7] seed'
	exits 1 'a failure stays one' simrun "${idle[@]}" false
}

# The server syncs each line if the file "careful" exists. The test fails if an acknowledged line is lost.
losses() {
	local power=(-fault 'power:node=db,at=2s,downtime=10ms,lose=write:log')

	cat >lines.sh <<-'END'
		: >log; sync
		acks=$(SIMRUN_NODE=db sh -c 'echo 1 >>log; [ ! -e careful ] || sync log; echo ack; sleep 3' | wc -l)
		[ "$(wc -l <log)" -ge "$acks" ] || simrun fail 'a line is lost'
	END
	exits 1 'lose= loses a write' simrun "${power[@]}" sh lines.sh
	capture simrun pin -f seed-1 lost.json
	touch careful
	succeeds 'a file that is synced in time is no gap' simrun "${power[@]}" sh lines.sh
	answers 0 'nor is it in a retest' '^PASS' simrun retest -runs 8 lost.json
	sed -i 's/log/journal/g' lines.sh
	answers 2 'a file that the node never wrote is one' 'lose= .*-accept unmatched-loss$' simrun "${power[@]}" sh lines.sh
	answers 2 'in a hunt' '-accept unmatched-loss$' simrun hunt -runs 4 -faults none "${power[@]}" sh lines.sh
	answers 2 'in a retest' '-accept unmatched-loss$' simrun retest -runs 8 lost.json
}

quiet_pass() { # NAME ARGS...
	succeeds "$1" simrun "${@:2}"
	silent "$1: no warning" '^warning'
}

nodes() {
	local shell start

	echo text >plain
	printf '#!/no/such/interpreter\n' >orphan && chmod +x orphan
	for shell in sh bash; do
		for start in 'SIMRUN_NODE=a ./'{nosuch,plain,orphan} 'simrun start a '{./nosuch,nosuch,'-ip nowhere true'}; do
			answers 2 "$shell: $start" 'not tested.*: node a was never started;' \
				simrun -faults none "$shell" -c "$start & sleep 1"
		done
	done
	answers 2 'it has a warning' '^warning: node a was never started' \
		simrun sh -c 'SIMRUN_NODE=a ./nosuch & sleep 1'
	quiet_pass 'a second attempt may succeed' -faults none sh -c 'SIMRUN_NODE=a ./nosuch || SIMRUN_NODE=a sleep 1'
}

two_workloads() { # COMMAND
	echo '{"duration": "5s", "workload": [{"name": "quick", "cmd": "true"}, {"name": "slow", "cmd": "'"$1"'"}]}' >simrun.json
}

workloads() {
	two_workloads 'sleep 100; exit 1'
	answers 2 'a workload that does not finish has a warning' '^warning: slow had neither finished' \
		simrun -faults none -c simrun.json
	answers 2 'and is a gap' 'not tested.*slow had neither' simrun -seeds 1-2 -faults none -c simrun.json
	says 'the sweep warns' '^warning: slow had neither finished.*in 2 seeds'
	two_workloads 'case $(simrun random) in *[0-4]) sleep 100 ;; esac'
	quiet_pass 'one that finishes in some runs' -seeds 1-6 -faults none -c simrun.json
	says 'the others reach the time limit' '\([1-5] hit the time horizon'
	two_workloads 'while simrun op ok $(simrun op invoke 1 put k 1); do sleep 2; done'
	quiet_pass 'an endless one that records operations' -faults none -c simrun.json
	two_workloads 'while simrun prop eventually up 1s true; do sleep 2; done'
	quiet_pass 'or checks properties' -faults none -c simrun.json
	two_workloads true
	reports_json 2 'a driver that does not finish' 'any(.gaps[]; .name == "unfinished-driver")' \
		simrun -faults none -c simrun.json sleep 100
}

no_tests() {
	local go='testing: warning: no tests to run\nPASS\n' rust='running 0 tests\n\ntest result: ok. 0 passed; 0 failed; 0 ignored\n'
	local text

	for text in "$go" "$rust" 'Ran 0 tests in 0.000s\n\nOK\n' 'ok  \tx\t0.002s [no tests to run]\n' \
		'=== no tests ran in 0.01s ===\n' '[==========] 0 tests from 0 test suites ran.\n'; do
		answers 2 "no test: ${text%%\\n*}" 'not tested.*ran no test' simrun printf "$text"
	done
	answers 2 'no test: nextest' 'not tested.*ran no test' simrun echo '     Summary [   0.001s] 0 tests run: 0 passed, 0 skipped'
	says 'it has a warning' '^warning: the test runner ran no test'
	quiet_pass 'another Go binary has tests' printf "${go}PASS\n"
	quiet_pass 'another Go package has tests' printf '?   \tx\t[no test files]\nok  \ty\t0.002s\n'
	quiet_pass 'another crate has tests' printf "running 10 tests\ntest result: ok. 10 passed; 0 failed\n$rust"
}

malformed_fail() {
	fails_with 'simrun fail with several words fails' 'assert: driver: two words' simrun sh -c 'simrun fail two words; true'
	exits 1 'and replays' simrun replay seed-1
	says 'to the same run' '^the same run as recorded'
	fails_with 'with a message like an option' 'assert: driver: -ERR x' simrun sh -c 'simrun fail "-ERR x"; true'
	fails_with 'without a message' 'assert: driver: .*without a message' simrun sh -c 'simrun fail; true'
	succeeds 'its help is no failure' simrun simrun fail -h
	exits 129 'natively it is a usage error' simrun fail two words
	exits 129 'and so is an unknown option' simrun fail '-ERR x'
}

thin() {
	cat >thin.sh <<'END'
SIMRUN_NODE=n sh -c 'echo up >>/tmp/starts; sleep 100' &
sleep 5
for k in 1 2 3 4 5 6; do
	simrun op ok "$(simrun op invoke 1 put $k 1)"
	[ "$(wc -l </tmp/starts)" = 1 ] || break
done
END
	answers 0 'a hunt counts thin runs' "^[1-3] of the passes (is|are) thin.* 6 ok operations" \
		simrun hunt -fault-counts -runs 4 -faults none "${crash[@]}" sh thin.sh
}

mutate() {
	answers 2 'mutate: inconclusive runs' 'does not pass without any mutation' \
		simrun mutate -faults power -inconclusive-exit 9 sh -c 'exit 9'
	answers 2 'mutate: a timeout' 'timeout' simrun mutate -timeout 1 -faults power sh -c 'while :; do sleep 1; done'
	answers 2 'mutate: -for ends, and nothing was mutated' '^UNKNOWN  nothing was mutated' \
		simrun mutate -for 1s -faults power true
	cp "$top/tests/commands/verdicts/store.sh" .
	local power=(-fault 'power:node=n,at=2s,policy=all-lost,downtime=10ms')
	answers 0 'mutate: a workload that notices' '^PASS  the workload notices' \
		simrun mutate "${power[@]}" -keep -json m.jsonl -junit m.xml sh store.sh 1
	says 'its JSON names the mutation' '"verdict":"fail".*"mutation":"files"' m.jsonl
	says 'its JUnit file has no failure' 'tests="4" failures="0" errors="0"' m.xml
	exits 1 'a kept run replays' simrun replay .simrun/seed-1.mutation-files
	answers 1 'mutate: one that does not' 'NOT NOTICED' simrun mutate "${power[@]}" sh store.sh 0
	answers 2 'mutate: one that gives up' '^UNKNOWN  the runs with a mutation' \
		simrun mutate "${power[@]}" -inconclusive-exit 9 sh store.sh 9
}

explore() {
	echo '[ ! -e hidden.txt ] || exit 3; SIMRUN_NODE=n sh -c "echo a >/tmp/f; sleep 1" & sleep 2' >writes.sh
	touch hidden.txt
	answers 0 'explore: -hide applies' '^PASS seed 1' \
		simrun -explore crashes -hide hidden.txt -junit x.xml -html x.html -keep sh writes.sh
	says 'JUnit has a test case for each state' 'name="power:node=n,.*state=1"' x.xml
	says 'the page has the summary' 'points of power loss' x.html
	says 'its squares stand for runs' 'title="run [0-9]' x.html
	silent 'it counts runs, which all have one seed' 'title="seed| seeds' x.html
	exits 0 'a kept state replays' simrun replay .simrun/seed-1.state-1
	rm hidden.txt
	answers 2 'explore needs evidence' '^no run .*reached a verdict: no evidence' simrun -explore crashes -model kv sh writes.sh
}

disturbance() {
	cc -O1 -pthread -o touchy "$top/tests/commands/verdicts/touchy.c" || return
	answers 2 'a failure that only a profile causes is no find' '^20 runs: 20 passed' \
		simrun hunt -runs 20 -corpus new/corpus ./touchy
	says 'the hunt warns' 'simrun disturbed the program: a run fails with thread profiles'
	exits 0 'the plain run is kept' simrun replay .simrun/disturbed-*.plain
	exits 1 'and so is the other' simrun replay .simrun/disturbed-*[0-9]
	mkdir disturbed && capture simrun pin .simrun/disturbed-*[0-9] disturbed/touchy.json
	succeeds '-known accepts it' simrun hunt -runs 20 -known disturbed ./touchy
}

# A stale lock keeps the server from working after any crash.
hung_after_faults() {
	local sweep=(simrun -j 1 -seeds 1-12 -faults crash:rate=12/m -c simrun.json)
	local crash=(-faults none -fault 'crash:node=n,at=2s,downtime=1s' -c simrun.json)

	echo '{"duration": "30s", "nodes": [{"name": "n", "cmd": "mkdir lock && sleep 5 && : >answer; exec sleep 1000"}],
	       "workload": {"name": "client", "cmd": "until [ -e answer ]; do sleep 5.1; done"}}' >simrun.json
	answers 1 'a workload that only faults keep from ending fails' 'client did not finish within 3m' "${sweep[@]}"
	sed -i 's/until/simrun prop reachable begun; &/' simrun.json
	answers 1 'evidence from before the hang is no pass' 'client did not finish within 3m' simrun "${crash[@]}"
	says 'the hint names the setting' 'set "liveness"'
	answers 1 'its replay needs no run without faults' '^the same run as recorded' simrun replay seed-1
	exits 1 'every seed may have a fault' simrun -seeds 1-3 -json all.json "${crash[@]}"
	equal 'the run without faults is not reported' "$(grep -c '"seed":' all.json)" 3
	capture simrun -seeds 1-3 -shard 1/1 -shard-dir all-hung "${crash[@]}"
	answers 1 'a merge agrees' 'client did not finish within 3m' simrun merge all-hung
	exits 1 'so does a hunt' simrun hunt -j 1 -runs 12 -until-fail -shrink 3 -faults crash -c simrun.json
	sed -i 's/mkdir/mkdir -p/' simrun.json
	succeeds 'a server that recovers passes' "${sweep[@]}"
	succeeds 'also if only the recovery restarts it' simrun -json late.json -fault crash:node=n,at=2s,downtime=1h -c simrun.json
	equal 'that run has ended by itself' "$(jq -c 'select(.verdict) | [.time_horizon, .virtual_ns > 30e9]' late.json)" '[false,true]'
	sed -i 's/-e answer/-e never/' simrun.json
	succeeds 'so does an endless workload' simrun -seeds 1-3 "${crash[@]}"
}

pin_find() { capture simrun pin -f "$(sed -n 's/^reproduce: .* replay //p' "$out_file" | tail -n 1)" "$1"; }

known_needs() {
	local hunt=(simrun hunt -j 1 -runs 12 -until-fail) shrink
	local known=("${hunt[@]}" -known known)

	cat >acks.sh <<-'END'
		: >log; sync
		acks=$(SIMRUN_NODE=db sh db.sh | wc -l)
		[ "$(wc -l <log)" -ge "$acks" ] || simrun fail 'a record is lost'
	END
	# A separate sync would add a second cause: a power loss between the write and that sync.
	echo 'for n in 1 2; do echo ack; sleep 1; echo $n | dd of=log oflag=append,sync conv=notrunc status=none; done' >db.sh
	exits 1 'a bug that needs a crash' "${hunt[@]}" -faults crash sh acks.sh
	mkdir known && pin_find known/early.json
	answers 0 '-known accepts it when a power loss shows it' '^known, in' "${known[@]}" -shrink 0 -runs 2 -faults none \
		-fault power:node=db,at=500ms,downtime=1ms sh acks.sh
	answers 0 'and with the power losses that a hunt chooses' '^known, in' "${known[@]}" -faults power sh acks.sh
	for shrink in 0 30; do
		echo 'for n in 1 2; do echo $n >>log; echo ack; sleep 1; done' >db.sh
		answers 1 "but not a missing sync (-shrink $shrink)" '^known, not seen' \
			"${known[@]}" -shrink "$shrink" -faults power sh acks.sh
		echo 'echo ack; sleep 2' >db.sh
		answers 1 "nor a run that had a crash and needs none (-shrink $shrink)" '^known, not seen' \
			"${known[@]}" -shrink "$shrink" -fault crash:node=db,at=1s,downtime=1ms sh acks.sh
	done
}

moved_stall() {
	local test

	cc -pthread -o late "$top/tests/threads/stalls/late.c" || return
	cc -pthread -o machine "$top/tests/threads/stalls/machine.c" || return
	for test in 'late sleep' 'machine process' 'machine disk'; do
		echo "exec ./$test 150" >slow.sh
		answers 1 "$test: needs a slow machine" 'slow machine' simrun hunt -j 1 -runs 40 -until-fail -faults -delay sh slow.sh
		pin_find slow.json
		echo "sleep 20; exec ./$test 150" >slow.sh
		answers 1 "$test: retest moves the stall" 'has only moved' simrun retest -j 1 -runs 30 -until-fail slow.json
		says "$test: and keeps that run" '^reproduce: '
		echo "exec ./$test 5000" >slow.sh
		answers 0 "$test: a fix passes" '^PASS' simrun retest -j 1 -runs 10 slow.json
		[ "$test" = 'late sleep' ] || continue
		echo "exec ./$test 300" >slow.sh
		succeeds 'so does one that outlasts -max-stall' simrun retest slow.json
		echo 'exec ./late racy 5000' >slow.sh
		answers 1 'a stall does not end the search for races' 'has only moved' simrun retest -j 1 -until-fail slow.json
	done
}

[ $# != 0 ] || set -- evidence retest gaps losses nodes workloads no_tests malformed_fail thin mutate explore disturbance
for part; do
	rm -rf .simrun
	"$part" || not_ok "$part" 'the part could not be set up'
done
done_testing
