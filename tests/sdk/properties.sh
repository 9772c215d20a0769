#!/usr/bin/env bash
# Properties, events, histories, phases and the configuration: every function, row and message of reference_map.tsv,
# with programs of tests/sdk/, in a simulation and outside of one.
# shellcheck disable=SC2016 # what guests shall expand stands in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../lib/command.sh"
for p in prop history unreached; do
	${CC:-gcc} -std=c11 -O1 -Wall -Wextra -D_DEFAULT_SOURCE -I"$top/sdk/c" -o "$p" "$top/tests/sdk/$p.c" "$top/sdk/c/simrun.c" ||
		exit 1
done
# All of prop's properties but one never run: without its catalogue only that one is known.
mv prop prop-all && objcopy --remove-section simrun_catalog prop-all prop || exit 1

# sim STATUS WHAT ARGS...: simrun ARGS ends with STATUS; what it said is in ./out.
sim() { exits "$1" "$2" simrun "${@:3}"; }

# natively STATUS TEXT ARGS...: prop ARGS outside of a simulation.
natively() {
	local want=$1 text=$2 got
	shift 2
	./prop "$@" >out 2>&1
	got=$?
	if [ "$got" = "$want" ] && grep -qF -- "$text" out; then
		ok "natively, prop $*"
	else
		not_ok "natively, prop $*" "status $got (expected $want), and '$text' in: $(cat out)"
	fi
}

# ---- each kind: holds, is violated, and what a sweep makes of it ----

violated() { # KIND VERDICT: holds in a run, and is violated with this verdict
	sim 0 "$1 holds" -seed 1 ./prop "$1"
	says_text "$1 holds: the run passes" 'PASS seed 1 '
	sim 1 "$1 is violated" -seed 1 ./prop "$1" bad
	failed_with_text "$1 is violated: verdict" "$2"
	silent_text "$1 is violated: nothing runs on" "end of $1"
	natively 0 "end of $1" "$1"
}
violated fail 'assert: driver: replica 3 diverged (sdk/prop.c:'
natively 134 'simrun: failed: replica 3 diverged' fail bad
violated assert 'assert: driver: acknowledged write lost: k=v (sdk/prop.c:'
natively 134 'simrun: failed: acknowledged write lost: k=v' assert bad
violated always 'property: driver: always "the log never shrinks" is false: "41 40" (sdk/prop.c:'
natively 134 'simrun: always: the log never shrinks: 41 40' always bad
violated always-or-unreachable 'property: driver: always_or_unreachable "aou" is false (sdk/prop.c:'
natively 0 'end of always-or-unreachable' always-or-unreachable bad # as the reference has it
violated unreachable 'property: driver: unreachable "two leaders in the same term" was reached: "7" (sdk/prop.c:'
natively 134 'simrun: unreachable: two leaders in the same term: 7' unreachable bad
violated always-some 'property: driver: always "some replica answers" is false: {"primary":false,"backup":false,"details":"x"}'
natively 134 'simrun: always: some replica answers: {"primary":false,"backup":false,"details":"x"}' always-some bad
natively 0 'end of sometimes-all' sometimes-all bad
natively 0 'end of sometimes' sometimes bad
natively 0 'end of reachable' reachable bad

# Numbers: LEFT RIGHT that hold, that do not, and the margin of each.
number() { # MODE MESSAGE HOLDS-LEFT HOLDS-RIGHT MARGIN BAD-LEFT BAD-RIGHT
	sim 0 "$1 holds" -seeds 1-2 ./prop "$1" - "$3" "$4"
	says_text "$1 holds: margin" "$2  (smallest margin $5)"
	sim 1 "$1 is violated" -seed 1 ./prop "$1" - "$6" "$7"
	failed_with_text "$1 is violated: verdict" "property: driver: always \"$2\" is false: {\"left\":$6,\"right\":$7"
	natively 134 "simrun: always: $2: {\"left\":$6,\"right\":$7" "$1" - "$6" "$7"
}
number gt 'left > right' 5 3 2 3 3
number ge 'left >= right' 3 3 0 2 3
says_text 'further details stand beside left and right' '{"left":2,"right":3,"details":"more"}'
number lt 'left < right' 3 5 2 3 3
number le 'left <= right' 3 3 0 4 3
often() { # MODE MESSAGE LEFT RIGHT TRUE MARGIN
	sim "$((2 - 2 * $5))" "$1 $3 $4" -seeds 1-2 ./prop "$1" - "$3" "$4"
	says_text "$1 $3 $4: margin" "$2  (largest margin $6)"
}
often some-gt 'some left > right' 63 100 0 -37
says_text 'a sometimes that was never true is marked, with its place' '(largest margin -37)  <- never true (sdk/prop.c:'
says_text 'it is a gap of the sweep' 'not tested: a property was never reached or never true'
often some-gt 'some left > right' 101 100 1 1
often some-ge 'some left >= right' 100 100 1 0
often some-lt 'some left < right' 5 3 0 -2
often some-le 'some left <= right' 3 3 1 0

# ---- what fails the sweep only; the table ----
sim 0 'sometimes, true' -seeds 1-3 ./prop sometimes
says_text 'the table: heading' 'property      seeds reached  seeds true'
says_text 'the table: sometimes' '  sometimes               3           3  recovery found a torn tail'
says_text 'a sweep: summary' '3 seeds: 3 passed, 0 failed in'
sim 2 'sometimes, never true' -seeds 1-3 ./prop sometimes bad
says_text 'the table: never true' '  sometimes               3           0  recovery found a torn tail  <- never true (sdk/prop.c:'
sim 0 'sometimes, never true, one seed' -seed 1 ./prop sometimes bad
says_text 'one seed prints the table' '<- never true'
sim 2 'sometimes-all, not all' -seeds 1-2 ./prop sometimes-all bad
sim 0 'sometimes-all, all' -seeds 1-2 ./prop sometimes-all
sim 0 'reachable, reached' -seeds 1-2 ./prop reachable
says_text 'the table: reachable' '  reachable               2           2  a node restored from a snapshot'

# ---- the catalogue ----
sim 2 'catalogued, not reached' -seeds 1-5 ./unreached
says_text 'the catalogue: a reachable' '  reachable                         0           0  compaction ran  <- never reached (sdk/unreached.c:17)'
says_text 'the catalogue: escapes, literals in a row, macros' '  always                            0           0  a "quoted" message\-- é  <- never reached'
says_text 'the catalogue: a sometimes' 'two arguments  <- never reached'
says_text 'the catalogue: an eventually' 'in the end  <- never reached'
says_text 'the catalogue: an always-or-unreachable need not be reached' '  always_or_unreachable             0           0  may never run'
silent_text 'the catalogue: it is not marked' 'may never run  <-'
silent_text 'the catalogue: an unreachable is not marked' 'nine arguments  <-'
says_text 'the catalogue: the gap' 'not tested: a property was never reached or never true'
sim 0 'catalogued, reached' -seeds 1-2 ./unreached 1 2
simrun catalog ./unreached >out 2>&1
equal 'simrun catalog of a program' "$(wc -l <out)" 7
says_text 'simrun catalog: kind, message, place' 'reachable              compaction ran  ('
cat >catalog.go <<'GO'
package main

import sim "simrun"

// sim.Reachable("in a comment")
func f(m map[string]bool) {
	sim.Reachable("go " + "joined")
	sim.Always(f(g("x, y", ')')), `go raw "message"`, 1)
	sim.SometimesGreaterThan(len("a,b"), 3, "go \u00e9\x21", 2)
	sim.AlwaysSome(map[string]bool{"a": true, "b": false}, "go some")
	sim.Eventually(func() bool { sim.Sometimes(true, "go nested"); return true }, "go eventually", 5)
	sim.Reachable(name)
	other.Reachable("of another package")
	x.sim.Reachable("of a member")
	_ = "sim.Reachable(\"in a string\")"
}
GO
simrun catalog catalog.go >out 2>&1
equal 'simrun catalog of a Go source' "$(tr -s ' ' <out | sed 's/ (.*//' | sort | tr '\n' ';')" \
	'always go raw "message";always go some;eventually go eventually;reachable go joined;sometimes go nested;sometimes go é!;'
sim 2 'properties of Go sources are known before a sweep' -catalog catalog.go -seeds 1-2 true
says_text 'with their place' 'go joined  <- never reached (catalog.go:7)'
sim 125 'a catalogue that is not there' -catalog nowhere.go true
simrun catalog -json - ./unreached | python3 -c 'import json, sys; print(json.load(sys.stdin)[0]["message"])' >out 2>&1
says_text 'simrun catalog -json' 'invariant holds'

# ---- eventually ----
sim 0 'eventually becomes true' -seed 1 ./prop eventually
says_text 'eventually calls until then' 'true after 3 calls'
says_text 'eventually: the table' '  eventually              1           1  a leader is elected'
says_text 'eventually sleeps within/100 between calls' 'PASS seed 1  0.1'
sim 1 'eventually never becomes true' -seed 1 ./prop eventually bad
says_text 'eventually: verdict' 'FAIL seed 1  5.0'
failed_with_text 'eventually: class and message' 'liveness: driver: a leader is elected: not true within 5s (sdk/prop.c:'
sim 0 'eventually: an answer that was asked for in time' -seed 1 ./prop eventually-slow ok 8
sim 1 'eventually: a condition that does not return' -seed 1 ./prop eventually-slow ok 3600
says_text 'eventually: a condition that does not return: when' 'FAIL seed 1  10.0'
failed_with_text 'eventually: a condition that does not return: why' \
	'liveness: driver: an answer comes: not true within 5s: the condition has not returned after 10s (sdk/prop.c:'

# ---- events, randomness, size of the work, buggify, quiet, setup ----
simrun -seed 1 -keep ./prop event >out 2>&1
cp .simrun/seed-1/trace.jsonl out
says_text 'an event is a line of the trace' '"text":"event client resumed from driver: {\"next add\":39}"'
cp .simrun/seed-1/result.json out
says_text 'an event is in the result' '"name": "client resumed"'
natively 0 'end of event' event
sim 1 'an event whose details are no JSON' -seed 1 ./prop bad-event
failed_with_text 'a message that cannot be understood: verdict' 'assert: driver: message:1:'
sim 0 'budget' -seed 1 ./prop budget
says_text 'budget: all' '200 operations'
sim 0 'budget with -ops' -seed 1 -keep -ops 63 ./prop budget
says_text 'budget with -ops: capped' '63 operations'
cp .simrun/seed-1/trace.jsonl out
says_text 'budget with -ops: a line of the trace' 'driver: budget capped at 63 of 200 operations'
cp .simrun/seed-1/result.json out
says_text 'budget: the number asked for is in the result' '"budget": 200'
natively 0 '200 operations' budget
sim 0 'random' -seed 1 ./prop random
cp out first
sim 0 'random again' -seed 1 ./prop random
equal 'random comes from the seed' "$(head -n 1 out)" "$(head -n 1 first)"
sim 0 'random of another seed' -seed 2 ./prop random
equal 'another seed, another number' "$([ "$(head -n 1 out)" != "$(head -n 1 first)" ] && echo differs)" differs
natively 0 'end of random' random
sim 0 'buggify, off' -seed 1 ./prop buggify
says_text 'buggify, off: never' 'fired 0'
natively 0 'fired 0' buggify
sim 0 'quiet' -seed 1 -keep ./prop quiet
cp .simrun/seed-1/trace.jsonl out
says_text 'quiet: a line of the trace' 'quiet for 10s, asked by driver: no faults; partitions, clogs and slowdowns end'
natively 0 'end of quiet' quiet
sim 0 'setup' -seed 1 -keep ./prop setup
cp .simrun/seed-1/trace.jsonl out
equal 'setup: the first call counts' "$(grep -c 'setup is complete, says driver' out)" 1
natively 0 'end of setup' setup

# ---- histories ----
for m in kv cas append queue set counter list-append; do
	sim 0 "history of $m" -seed 1 -model $m ./history $m
	sim 1 "bad history of $m" -seed 1 -model $m ./history $m bad
	class=linearizability
	[ $m = list-append ] && class=isolation
	failed_with_text "bad history of $m: class" "$class: history of"
	equal "bad history of $m: history.jsonl" "$(head -c 25 .simrun/seed-1/history.jsonl)" '{"index":0,"type":"invoke'
	equal "bad history of $m: timeline.html" "$(head -c 15 .simrun/seed-1/timeline.html | tr '[:upper:]' '[:lower:]')" '<!doctype html>'
	simrun check -history .simrun/seed-1/history.jsonl -model $m >out 2>&1
	equal "bad history of $m: simrun check agrees" $? 1
done
says_text 'the anomalies are named' 'G2'
sim 0 'the model is kv if nothing else is said' -seed 1 ./history kv
sim 1 'the model is kv, and the history is not' -seed 1 ./history queue
failed_with_text 'an operation that the model does not have' 'assert: history (model kv): operation "enqueue" is not one of get, put'
sim 1 'a typo in an operation' -seed 1 ./history kv typo
failed_with_text 'a typo is named' 'assert: history (model kv): operation "pu" is not one of get, put'
sim 1 'a value of the wrong type' -seed 1 ./history kv type
failed_with_text 'a wrong type is named' 'assert: history (model kv): operation "put"'
sim 0 'an unknown write may have happened' -seed 1 ./history kv unknown
sim 0 'a write without completion may have happened' -seed 1 -keep ./history kv pending
equal 'an operation that never returned has no completion' "$(grep -c '"id":0' .simrun/seed-1/history.jsonl)" 1
sim 1 'a failed write has not happened' -seed 1 ./history kv failed
simrun -json j -seeds 1-2 sh -c 'a=$(simrun op invoke 1 put k v); b=$(simrun op invoke 2 put k w); c=$(simrun op invoke 3 put k x)
	d=$(simrun op invoke 4 put k y); simrun op ok $a; simrun op fail $b; simrun op unknown $c' >out 2>&1
says_text 'operations of a sweep are counted' '8 operations: 2 ok, 2 failed, 4 unknown'
equal 'operations of a seed are counted' "$(grep -c '"operations":{"all":4,"ok":1,"failed":1,"unknown":2}' j)" 2
simrun -q -keep -seed 1 ./history kv unknown >/dev/null 2>&1
equal 'the shape of a history' "$(cut -c1-200 .simrun/seed-1/history.jsonl | sed 's/"time":[0-9]*/"time":T/' | tr '\n' ' ')" \
	'{"index":0,"type":"invoke","process":1,"f":"put","key":"k1","value":"v7","time":T,"id":0} {"index":1,"type":"info","process":1,"f":"put","key":"k1","value":"v7","time":T,"id":0} {"index":2,"type":"invoke","process":2,"f":"get","key":"k1","value":null,"time":T,"id":1} {"index":3,"type":"ok","process":2,"f":"get","key":"k1","value":"v7","time":T,"id":1} '
sim 1 'bad history, again' -seed 1 ./history kv bad
hash=$(tail -n 1 out)
rm .simrun/seed-1/history.jsonl .simrun/seed-1/timeline.html
sim 1 'replay of a bad history' replay seed-1
equal 'replay of a bad history: the same run' "$(tail -n 1 out)" "$hash"
equal 'replay writes history and timeline' "$(cd .simrun/seed-1 && echo history.* timeline.*)" 'history.jsonl timeline.html'
echo '{"checker": {"model": "deque", "budget": 1}}' >budget.json
sim 2 'a check that gives up: a sweep of nothing else is unknown' -c budget.json -keep -seeds 1-2 bash -c 'for i in 1 2 3 4; do
	ids+=($(simrun op invoke $i push-front d $i)); done; for i in ${ids[@]}; do simrun op ok $i; done
for i in 3 1 4; do a=$(simrun op invoke 1 pop-front d); simrun op ok $a $i; done'
says_text 'a check that gives up: neither passed nor failed' '2 seeds: 0 passed, 0 failed, 2 unknown in '
says_text 'a check that gives up: counted' '2 inconclusive: the history check exceeded its budget'
equal 'a check that gives up: a line of the trace' "$(grep -c 'gave up checking 7 operations for linearizability' .simrun/seed-1/trace.jsonl)" 1
rm budget.json
sim 0 'a history is checked once with -check' -check -seed 1 ./history kv
sim 1 'a bad history with -check is no divergence' -check -seed 1 ./history kv bad
./history kv bad >out 2>&1
equal 'natively nothing is recorded' "$(cat out)" recorded

# ---- the configuration: programs, phases ----
config() { cat >simrun.json; }
config <<'JSON'
{"nodes": [{"name": "n1", "cmd": ["sleep", "1000"], "env": {"WHERE": "here"}}],
 "workload": {"name": "client", "cmd": "echo client of $(hostname); simrun event from-client"},
 "finally": [{"name": "check", "cmd": "echo first"}, {"name": "check2", "cmd": ["sh", "-c", "echo second"]}]}
JSON
sim 0 'nodes, workload, finally' -v -c simrun.json
says_text 'the workload runs' 'client | client of'
says_text 'the final programs run, one after the other' 'check2 | second'
equal 'finally comes behind the workload' "$(grep -oE 'client of|first|second' out | tr '\n' ' ')" 'client of first second '
simrun -q -keep -c simrun.json >/dev/null 2>&1
cp .simrun/seed-1/trace.jsonl out
says_text 'the recovery phase: a line of the trace' 'recovery: the workload is done; faults stop, partitions, clogs, slowdowns and pauses end, 0 crashed nodes restart now'
says_text 'an event of a node names its start' 'event from-client from client#1'
sim 0 'replay of a configuration' replay seed-1
config <<'JSON'
{"nodes": [{"name": "n", "count": 3, "stagger": "1s", "ip": "10.0.0.254,fd00::1", "env": {"ME": "<{n}>"},
  "cmd": "echo {n} $ME $(hostname); sleep 1000"}],
 "workload": {"name": "client", "cmd": "sleep 5; grep -w 'n[1-3]' /etc/hosts"}}
JSON
sim 0 'count' -v -c simrun.json
equal 'count: each knows its number, started one after the other' "$(sed -n 's/^\([0-9]*\)[0-9.]*s n[0-9] *| /\1 /p' out | paste -sd,)" \
	'1 1 <1> n1,2 2 <2> n2,3 3 <3> n3'
equal 'count: addresses follow each other' "$(sed -n 's/^.* client *| //p' out | tr -s ' \t' ' ' | paste -sd,)" \
	'10.0.0.254 n1,fd00::1 n1,10.0.0.255 n2,fd00::2 n2,10.0.1.0 n3,fd00::3 n3'
config <<'JSON'
{"nodes": [{"name": "n1", "cmd": ["sleep", "1000"]}],
 "workload": {"name": "client", "cmd": ["sleep", "100"]},
 "duration": "5s", "liveness": {"within": "10s"}}
JSON
sim 1 'liveness: it does not finish' -fault-counts -c simrun.json
says_text 'liveness: verdict' 'FAIL seed 1  15.000000s virtual'
failed_with_text 'liveness: message' 'liveness: client did not finish within 10s of the recovery phase starting at 5.000s'
says_text 'liveness: the recovery phase' 'recovery: the fault period ended; faults stop, partitions, clogs, slowdowns and pauses end, 0 crashed nodes restart now, everything must finish by 15.000s'
sim 1 'liveness: a sweep groups by class and node' -seeds 1-2 -c simrun.json
says_text 'liveness: the group' '2  liveness · client: did not finish after recovery (seeds 1, 2)'
sed -i 's/"100"/"14"/' simrun.json
sim 0 'liveness: it finishes in time' -c simrun.json
sed -i 's/, "liveness".*/}/; s/"14"/"100"/' simrun.json
sim 2 'the time horizon without evidence' -seeds 1-2 -c simrun.json
sim 2 'the time horizon' -seeds 1-2 -c simrun.json true
says_text 'the time horizon is counted' '2 seeds: 2 passed (2 hit the time horizon), 0 failed'
sed -i 's/"sleep", "100"/"false"/' simrun.json
sim 1 'a workload that fails' -c simrun.json
failed_with_text 'a workload that fails: verdict' 'exit: client exited with status 1'
sim 1 'failures are grouped' -seeds 1-8 sh -c 'case $(simrun random) in
	*[0-4]) SIMRUN_NODE=n1 sh -c "kill -ABRT \$\$";; *[567]) SIMRUN_NODE=n2 sh -c "kill -ABRT \$\$";; *) exit 4;; esac; exit 0'
equal 'failures are grouped by symptom, and replicas count as one' "$(sed -n 's/^  *[0-9]*  \(.*\) (seeds* .*/\1/p' out | sort | tr '\n' ';')" \
	'crash · n2: SIGABRT;exit · driver: exited with status 4;'
config <<'JSON'
{"workload": {"name": "client", "command": ["true"], "directory": "."}, "finally": {"name": "check", "cmd": "exit 7"}}
JSON
sim 1 'a final program that fails' -c simrun.json
failed_with_text 'a final program that fails: verdict' 'exit: check exited with status 7'
config <<'JSON'
{"finally": {"name": "check", "cmd": "echo checked"}, "checker": {"model": "queue"}}
JSON
sim 2 'a script is the driver, the file gives the rest' -v -c simrun.json sh -c 'echo script'
says_text 'the model of the file needs an operation' 'a model was named, but no operation completed as ok'
equal 'the script runs, then the final program' "$(grep -oE 'script$|checked$' out | tr '\n' ' ')" 'script checked '
sim 1 'the model of the file' -c simrun.json ./history kv
says_text 'the model of the file: verdict' 'history (model queue): operation "put" is not one of dequeue, enqueue'
config <<'JSON'
{"faults_after_setup": true, "duration": "20s"}
JSON
sim 2 'setup that fails is no failure' -c simrun.json false
says_text 'setup that fails: verdict' 'INVALID seed 1'
says_text 'setup that fails: class' 'harness: setup was not complete: the driver exited with status 1'
sim 2 'a sweep of nothing else is unknown' -seeds 1-2 -c simrun.json false
says_text 'a sweep of nothing else: summary' '0 passed (0 hit the time horizon), 0 failed, 2 invalid'
sim 2 'setup has a limit' -c simrun.json sleep 100
says_text 'setup has a limit: message' 'harness: setup was not complete after 20s'
sim 1 'what fails behind setup is a failure' -c simrun.json sh -c 'simrun setup-complete; false'
simrun -q -keep -c simrun.json sh -c 'sleep 3; simrun setup-complete' >/dev/null 2>&1
cp .simrun/seed-1/trace.jsonl out
says_text 'faults begin with setup' 'setup is complete, says driver; faults begin'
config <<'JSON'
{"forbid_output": ["^panic:", "deadlock"]}
JSON
sim 1 'forbidden output' -c simrun.json sh -c 'echo fine; echo panic: now; sleep 1; simrun fail later'
failed_with_text 'forbidden output: verdict' 'output: driver printed a forbidden line (it matches "^panic:"): panic: now'
silent_text 'forbidden output ends the run' assert
sim 1 'forbidden output without the end of its line' -c simrun.json sh -c 'printf "panic: now"'
sim 0 'output that is not forbidden' -c simrun.json sh -c 'echo no panic: now'

# ---- how a run ends ----
calm=(-v -c simrun.json -faults none -timeout 2m)
config <<<'{"workload": {"name": "w", "cmd": "sleep 99"}, "finally": {"name": "f", "cmd": "false"}, "duration": "2s"}'
sim 2 'the horizon before the final program' "${calm[@]}" true
says_text 'a single seed names the horizon' 'the final check had not finished at the virtual time limit'
says_text 'a final program that did not run is named' 'warning: the virtual time limit expired before f finished its final check'
config <<<'{"workload": {"name": "w", "cmd": "true"}, "finally": {"name": "f", "cmd": "sleep 99"}, "duration": "2s"}'
sim 2 'the horizon in the final program' "${calm[@]}"
says_text 'the horizon ends a final program' 'UNKNOWN seed 1  2.00'
config <<<'{"workload": {"name": "w", "cmd": "sleep 1.9"}, "finally": {"name": "f", "cmd": "sleep 1; false"}, "duration": "2s"}'
sim 1 'a slow workload leaves the final program its time' "${calm[@]}"
for cmd in '["./unreached"]' '"./unreached 1 2"'; do
	config <<<'{"duration": "1s", "finally": {"name": "f", "cmd": '"$cmd}}"
	sim 2 "$cmd is never started" -seeds 1-2 -c simrun.json sleep 9
	says_text "$cmd is never started: its properties are known" 'invariant holds  <- never reached'
done
sim 2 '-catalog takes a program' -seeds 1-2 -catalog unreached true
for more in '' ', "liveness": {"within": "5s"}'; do
	config <<<'{"nodes": [{"name": "a", "cmd": "sleep 99"}], "finally": {"name": "f", "cmd": "false", "stagger": "1s"},
	 "duration": "2s"'"$more}"
	sim 1 "no workload$more" "${calm[@]}"
	says_text "no workload$more: the final program follows the duration" 'FAIL seed 1  3.00'
done
config <<<'{"nodes": [{"name": "a", "cmd": "sleep 99"}], "duration": "2s", "liveness": {"within": "5s"}}'
sim 0 'liveness of nodes alone' "${calm[@]}"
says_text 'liveness of nodes alone ends with the recovery' 'PASS seed 1  7.000000s virtual'
config <<<'{"nodes": [{"name": "a", "cmd": "sleep 99"}, {"name": "b"}]}'
sim 129 'servers alone' "${calm[@]}"
says_text 'servers alone: nothing ends the run' 'simrun.json:1: nodes: nothing ends the run'
sim 2 'servers and a script' "${calm[@]}" true
says_text 'a node that nobody started is named' 'warning: node b was never started'
config <<<'{"workload": {"name": "w", "cwd": "nope", "cmd": "pwd"}}'
sim 125 'a directory that is not there' "${calm[@]}"
says_text 'a directory that is not there is named' "$PWD/nope, is not a directory"
config <<<'{"workload": {"name": "w", "cmd": "true", "stagger": "0s"}, "nodes": [{"name": "w", "count": 2, "cmd": "sleep 9"}],
 "network": {"latency": "0ms..1ms", "jitter": 0}, "grace": "0s"}'
sim 0 'no delays; w beside w1 and w2' -keep "${calm[@]}"
sim 0 'a run without grace is replayed' replay seed-1

printf '%s\n' 'trap "trap \"\" TERM; sleep 0; sleep $1; echo saved $1; exit" TERM' 'while sleep 0.1; do :; done' >saves
config <<<'{"nodes": [{"name": "a", "cmd": "(sh saves 1 &); sh saves 2; sleep 99"}], "workload": {"name": "w", "cmd": "sleep 10"}}'
sim 0 'servers below a shell' "${calm[@]}"
equal 'servers below a shell get SIGTERM and their grace' "$(grep -c '| saved [12]$' out)" 2
says_text 'the shell ends when they have' 'PASS seed 1  12.'
sim 0 'a graceful stop of servers below a shell' "${calm[@]}" -fault stop:node=a,at=1s,grace=5s,downtime=1s
equal 'a graceful stop reaches servers below a shell' "$(grep -c '| saved [12]$' out)" 4
sim 0 'a node that the script kills during a stop stays down' -timeout 2m -fault stop:node=a,at=1s,grace=5s,downtime=1s \
	sh -c 'SIMRUN_NODE=a sh saves 3 & sleep 2; kill -9 $!; wait'
reports_json 0 'a loss of power beside a stop starts only what it took down' '.verdict == "pass" and .warnings + [] == []' \
	simrun -fault stop:node=a,at=1s,downtime=5s -fault power:node=b,with=a,at=2s,downtime=1s \
	sh -c 'SIMRUN_NODE=a sleep 99 & SIMRUN_NODE=b sleep 99 & sleep 9'
sim 1 'a node dies of a signal' -faults none sh -c 'SIMRUN_NODE=a sh -c "kill -PIPE \$\$" & SIMRUN_NODE=b sleep 9 & sleep 1; kill -9 $!; sleep 1'
says_text 'a node that a signal of its own ends is named' 'warning: node a ended by itself'
silent_text 'one that the script kills is not' 'node b ended'
echo 'import os, socket, time; s = socket.create_server(("", 7000 + os.getpid())); time.sleep(1)' >listens.py
sim 0 'a test below the script' -faults none sh -c 'sh -c "for n in a b; do python3 listens.py & done; wait"; true'
says_text 'servers that became one node are named' 'warning: node sh1 holds several servers'
sim 0 'a test that names its servers' -faults none sh -c 'sh -c "for n in a b; do SIMRUN_NODE=\$n python3 listens.py & done; wait"; true'
silent_text 'named servers are nodes of their own' 'several servers'

# ---- the configuration: what is wrong with it ----
wrong() { # WHAT MESSAGE, the file on standard input
	config
	sim 129 "configuration: $1" -c simrun.json true
	equal "configuration: $1: one line" "$(wc -l <out)" 1
	says_text "configuration: $1: says so" "simrun: option '-c simrun.json': simrun.json:$2"
}
wrong 'no JSON' '2: ' <<<'{"nodes": [],
}'
wrong 'an unknown member' '3: node: unknown member; expected one of nodes, workload, finally, templates, network,' <<<'{
 "duration": "5s",
 "node": []}'
wrong 'a member twice' '1: ' <<<'{"duration": "5s", "duration": "6s"}'
wrong 'a wrong type' '3: nodes[1].cmd: expected a command line for the shell, or an array of words, found a number; for example ["./server", "7001"]' <<<'{"nodes": [
 {"name": "a", "cmd": "x"},
 {"name": "b", "cmd": 5}], "workload": {"name": "w", "cmd": "x"}}'
wrong 'a member by both of its names' '2: workload.command: already set by "cmd"' <<<'{"workload": {"name": "w", "cmd": "x",
 "command": "y"}}'
wrong 'no name' '1: workload: missing name; for example {"name": "client", "cmd": "./client 7001"}' <<<'{"workload": {"cmd": "x"}}'
wrong 'no command' '1: finally: missing command' <<<'{"finally": {"name": "x"}}'
wrong 'a bad name' "1: workload.name: invalid program name 'a b'; use up to 63 letters" <<<'{"workload": {"name": "a b", "cmd": "x"}}'
wrong 'a name twice' "2: workload.name: two programs are named 'x'" <<<'{"nodes": [{"name": "x"}],
"workload": {"name": "x", "cmd": "x"}}'
wrong 'a bad duration' "1: duration: invalid duration 'soon'; expected one such as 20s, 500ms or 1m30s" <<<'{"duration": "soon"}'
wrong 'no duration' '1: liveness: it starts after "duration", which is missing; add for example "duration": "20s"' <<<'{"liveness": {"within": "5s"}}'
wrong 'liveness without within' '1: liveness: missing "within"' <<<'{"duration": "5s", "liveness": {}}'
wrong 'settings that only the script can give' '1: nodes[0]: without "cmd" the script starts it' <<<'{"nodes": [{"name": "x", "cwd": "/"}]}'
wrong 'a day that there is not' '1: epoch: invalid time; expected a valid date' <<<'{"epoch": "2027-02-31"}'
wrong 'a catalog that is not there' "1: catalog: cannot read 'nope'" <<<'{"catalog": ["nope"]}'
wrong 'a fault in its own line' '2: faults: crash: rate:' <<<'{"faults": {"preset": "light",
 "crash": {"rate": "often"}}}'
wrong 'a duration of nothing' '1: duration: must be greater than zero' <<<'{"duration": "0s"}'
wrong 'a bad expression' '2: forbid_output[1]: not an extended regular expression:' <<<'{"forbid_output": ["x",
"("]}'
wrong 'a bad variable' '1: workload.env.A: expected a string, found a number' <<<'{"workload": {"name": "w", "cmd": "x", "env": {"A": 5}}}'
wrong 'a kind of fault' '1: workload.faults.crush: unknown fault kind' <<<'{"workload": {"name": "w", "cmd": "x", "faults": {"crush": true}}}'
wrong 'a bad address' "1: workload.ip: invalid address '1.2.3'" <<<'{"workload": {"name": "w", "cmd": "x", "ip": "1.2.3"}}'
wrong 'a bad number' '1: ops: must be greater than zero' <<<'{"ops": 0}'
wrong 'not an object' '1: expected an object, found an array' <<<'[]'
wrong 'faults of a final program' '1: finally: final programs are never fault targets' <<<'{"finally": {"name": "c", "cmd": "x", "faults": true}}'
config <<<'{"checker": {"model": "kw"}}'
sim 129 'configuration: an unknown model' -c simrun.json true
says_text 'configuration: an unknown model: the nearest is named' "unknown model 'kw'; did you mean 'kv'?"
sim 129 'configuration: no file' -c nowhere.json true
says_text 'configuration: no file: says so' "cannot open 'nowhere.json': No such file or directory"
sim 129 'an unknown model' -model kw true
config <<<'{"sched": "fifo", "cpus": 3, "env": {"A": "file"}}'
sim 0 'options in the file' -c simrun.json sh -c 'nproc; echo $A'
equal 'options in the file count' "$(head -n 2 out | tr '\n' ' ')" '3 file '
sim 0 'options behind the file' -c simrun.json -cpus 4 -env A=line sh -c 'nproc; echo $A'
equal 'options behind the file count more' "$(head -n 2 out | tr '\n' ' ')" '4 line '

# ---- for shell scripts ----
cat >script.sh <<'SH'
#!/bin/sh
set -e
id=$(simrun op invoke 1 put k v1)
simrun op ok "$id"
id=$(simrun op invoke 2 get k)
simrun op ok "$id" "${1-v1}"
id=$(simrun op -json -after "$id" invoke 3 put k '"v2"')
simrun op unknown "$id"
id=$(simrun op invoke 3 put k v3)
simrun op fail "$id"
simrun prop always 'shell always' "${2-true}"
simrun prop always_or_unreachable 'shell aou' 1
simrun prop sometimes 'shell compare' 3 '>=' 5
simrun prop -details more always 'shell numbers' 2 '<' 2.5
simrun prop reachable 'shell reached'
simrun event 'shell event' '{"a":1}'
simrun prop eventually 'shell eventually' 5s test -e "$0"
simrun setup-complete
simrun quiet 2s
[ "$(simrun budget 50)" = 50 ]
simrun buggify here || echo 'no bug'
[ -n "$(simrun random)" ]
echo 'script ends'
SH
chmod +x script.sh
./script.sh >out 2>&1
equal 'a script natively: exit status 0' $? 0
equal 'a script natively: output' "$(cat out)" 'no bug
script ends'
sim 0 'a script' -seed 1 -keep ./script.sh
says_text 'a script: a property' '  always                            1           1  shell always'
says_text 'a script: a comparison' 'shell compare  (largest margin -2)'
says_text 'a script: an eventually' 'shell eventually'
equal 'a script: operations' "$(grep -oE '"type":"[a-z]*"' .simrun/seed-1/history.jsonl | cut -d'"' -f4 | tr '\n' ' ')" \
	'invoke ok invoke ok invoke info invoke fail '
equal 'a script: happens-before' "$(grep -c '"after":\[1\]' .simrun/seed-1/history.jsonl)" 1
sim 1 'a script: a bad history' -seed 1 ./script.sh v2
sim 1 'a script: a violated property' -seed 1 ./script.sh v1 false
failed_with_text 'a script: a violated property: verdict' 'property: driver: always "shell always" is false'
sim 1 'simrun fail' -seed 1 sh -c 'simrun fail "it broke"; echo on'
failed_with_text 'simrun fail: verdict' 'assert: driver: it broke'
sim 1 'prop eventually in vain' -seed 1 sh -c 'simrun prop eventually never 2s false'
failed_with_text 'prop eventually in vain: verdict' 'liveness: driver: never: not true within 2s'
simrun prop eventually never 50ms false
equal 'prop eventually in vain, natively' $? 1
for words in 'op' 'op invoke 1' 'op ok' 'op frobnicate 1' 'prop' 'prop always m' 'prop always m maybe' 'prop sometimes m 1 = 2' \
	'prop reachable m true' 'event' 'quiet' 'quiet soon' 'budget' 'budget x' 'setup-complete now' 'buggify' 'catalog'; do
	# shellcheck disable=SC2086
	sim 129 "simrun $words" $words
done

# ---- lines of SIMRUN_OUTPUT ----
sim 1 'lines of messages' -seed 1 -model queue sh -c '
	echo "{\"type\":\"invoke\",\"process\":1,\"f\":\"enqueue\",\"key\":\"q\",\"value\":\"a\"}" >>"$SIMRUN_OUTPUT"
	echo "{\"type\":\"ok\",\"process\":1}" >>"$SIMRUN_OUTPUT"
	printf "{\"type\":\"invoke\",\"process\":2,\"id\":\"x\",\"f\":\"dequeue\",\"key\":\"q\"}\n{\"type\":\"ok\",\"id\":\"x\",\"value\":\"b\"}" >>"$SIMRUN_OUTPUT"'
failed_with_text 'lines of messages are checked' 'linearizability: history of 2 operations is not linearizable (model queue)'
sim 1 'a line that is none' -seed 1 sh -c 'echo "not a message" >"$SIMRUN_OUTPUT"'
failed_with_text 'a line that is none: verdict' "assert: driver: message:1:1: expected '{'"
sim 1 'a message that is unknown' -seed 1 sh -c 'echo "{\"simrun\":\"frobnicate\"}" >"$SIMRUN_OUTPUT"'
says_text 'a message that is unknown: verdict' 'there is no message "frobnicate"; the message was: {"simrun":"frobnicate"}'
sim 1 'a completion without an operation' -seed 1 sh -c 'echo "{\"type\":\"ok\",\"process\":1}" >"$SIMRUN_OUTPUT"'
sim 1 'a completion of nobody knows what' -seed 1 sh -c 'echo "{\"type\":\"ok\"}" >"$SIMRUN_OUTPUT"'
says_text 'a completion of nobody knows what: verdict' 'neither "id" nor "process" says which operation'
sim 1 'a line that is too long' -seed 1 sh -c 'head -c 1100000 /dev/zero | tr "\\0" x >"$SIMRUN_OUTPUT" 2>/dev/null; sleep 1'
says_text 'a line that is too long: verdict' 'a message has at most 1048576 bytes, and this one more; the message was: xxx'
for m in '"simrun":"always","message":"m","condition":true,"detials":1=detials' '"simrun":"reachable","message":"m","condition":false=condition' \
	'"type":"invoke","process":1,"f":"get","key":"k","valeu":1=valeu'; do
	sim 1 "a member that is unknown: ${m##*=}" -seed 1 sh -c "echo '{${m%=*}}' >\"\$SIMRUN_OUTPUT\""
	says_text "a member that is unknown: ${m##*=}: verdict" "it has no member \"${m##*=}\"; it may have "
done
sim 0 'nothing is left of a time, or to do' -seed 1 sh -c 'printf "%s\n" "{\"simrun\":\"quiet\",\"for\":-1}" "{\"simrun\":\"budget\",\"n\":-5}" >"$SIMRUN_OUTPUT"'
sim 1 'a message that is no string' -seed 1 sh -c 'echo "{\"simrun\":\"always\",\"message\":false}" >"$SIMRUN_OUTPUT"'
says_text 'a message that is no string: verdict' 'needs a "message" that is a non-empty string'
sim 1 'an eventually without its time' -seed 1 sh -c 'echo "{\"simrun\":\"eventually\",\"message\":\"m\"}" >"$SIMRUN_OUTPUT"'
says_text 'an eventually without its time: verdict' '"within" is a number of nanoseconds'
for m in '"left":3,"op":">","right":3=gt {"left":3,"right":3}' '"op":"some","named":{"a":false}=some {"a":false}' \
	'"left":"NaN","op":"<=","right":3=nan {"left":"NaN","right":3}'; do
	sim 1 "a comparison says itself whether it holds: ${m##*=}" -seed 1 sh -c "
		echo '{\"simrun\":\"always\",\"message\":\"holds\",\"left\":4,\"op\":\">=\",\"right\":3}
{\"simrun\":\"always\",\"message\":\"m\",${m%=*}}' >\"\$SIMRUN_OUTPUT\""
	says_text "it does not: ${m##*=}" "always \"m\" is false: ${m#*=* }"
done
sim 0 'a half line of a killed writer is nothing' -seed 1 sh -c 'printf "{\"simrun\":\"ev" >"$SIMRUN_OUTPUT"'

# ---- Antithesis ----
sim 1 'lines of sdk.jsonl' -seed 1 sh -c '
	echo "{\"antithesis_assert\":{\"hit\":false,\"must_hit\":true,\"assert_type\":\"sometimes\",\"display_type\":\"Sometimes\",\"message\":\"often\",\"condition\":false,\"id\":\"often\",\"location\":{\"file\":\"a/b/c.py\",\"begin_line\":7}}}" >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
	echo "{\"antithesis_setup\":{\"status\":\"complete\",\"details\":null}}" >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
	echo "{\"my event\":{\"x\":1}}" >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
	echo "{\"antithesis_assert\":{\"hit\":true,\"must_hit\":true,\"assert_type\":\"always\",\"display_type\":\"Always\",\"message\":\"never bad\",\"condition\":false,\"id\":\"never bad\",\"details\":{\"n\":1}}}" >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"'
failed_with_text 'an assertion of Antithesis: verdict' 'property: driver: always "never bad" is false: {"n":1}'
says_text 'a catalogued assertion of Antithesis' 'often  <- never reached (b/c.py:7)'
says_text 'an event of Antithesis' 'event my event from driver: {\"x\":1}' .simrun/seed-1/trace.jsonl
sim 0 'ANTITHESIS_STOP_FAULTS' -seed 1 -keep sh -c '"$ANTITHESIS_STOP_FAULTS" 2.5 && ! "$ANTITHESIS_STOP_FAULTS" x'
cp .simrun/seed-1/trace.jsonl out
says_text 'ANTITHESIS_STOP_FAULTS: a line of the trace' 'quiet for 2.5s, asked by driver'
sim 0 'libvoidstar.so is there' -seed 1 sh -c 'test -f /usr/lib/libvoidstar.so'
empty 'libvoidstar.so is there in runs only' "$([ -e /usr/lib/libvoidstar.so ] && echo there)"

# ---- Go ----
if command -v go >/dev/null; then
	(cd "$top/sdk/go" && go vet ./... && go test ./...) >out 2>&1
	equal 'the tests of the Go SDK' "$?" 0
	mkdir gosrc
	cat >gosrc/go.mod <<GO
module example

go 1.19

require simrun v0.0.0

replace simrun => $top/sdk/go
GO
	cp "$top/tests/sdk/gosdk.go" gosrc/main.go
	(cd gosrc && CGO_ENABLED=0 go build -o ../goprog .) >out 2>&1
	empty 'a static Go program' "$(tail -n 3 out)"
	./goprog >out 2>&1
	equal 'a Go program natively' "$(cat out)" 'active false, budget 200'
	sim 0 'a Go program' -seed 1 -catalog gosrc ./goprog
	says_text 'a Go program: it is in a simulation' 'active true, budget 200'
	says_text 'a Go program: its properties' '  always                  1           1  go numbers  (smallest margin 1)'
	says_text 'a Go program: its catalogue' 'go unreached  <- never reached (gosrc/main.go:'
	sim 1 'a Go program: a violated property' -seed 1 ./goprog bad
	failed_with_text 'a Go program: verdict' 'property: driver: always "go holds" is false: [1,"x"] (gosrc/main.go:'
	sim 1 'a Go program: a bad history' -seed 1 ./goprog stale
	failed_with_text 'a Go program: the history' 'linearizability: history of 2 operations'
	sim 0 'a Go program twice' -check -seeds 1-2 ./goprog
	empty 'reference_map.tsv names tests that there are' "$(python3 "$top/tests/sdk/reference_map.py" 2>&1 <<<"$tap_names")"
else
	skip 'the Go SDK' 'no go'
fi

done_testing
