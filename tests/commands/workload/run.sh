#!/usr/bin/env bash
# run.sh [long|PART...]: simrun workload, against the store of store.c.
# shellcheck disable=SC2016,SC2317 # the clients' shells expand their variables; parts are called by name
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
out_file=$work/out
workloads=(register set counter queue list-append rw-register bank ids)
${CC:-gcc} -O1 -o store "$here/store.c" -ljansson && cp "$here/cluster.sh" . || exit 1
calm=(simrun -faults none)
client=(-- ./store client)

part_workloads() {
	local name
	for name in "${workloads[@]}"; do
		succeeds "$name: a correct store passes" "${calm[@]}" ./cluster.sh "$name" none "${client[@]}"
		fails_with "$name: a planted bug is caught" '^(linearizability|isolation): history of' \
			"${calm[@]}" ./cluster.sh "$name" logic "${client[@]}"
	done
	answers 0 'natively' '^[1-9][0-9]* acknowledged, 0 unknown' \
		"$private_net" ./cluster.sh set none -for 200ms -rate 200 -timeout 60s -min-ops 2 "${client[@]}"
	answers 1 'outside a simulation the history is checked too' '^simrun: history of .* not linearizable' \
		"$private_net" ./cluster.sh set sticky -for 200ms -rate 200 -timeout 60s -min-ops 2 "${client[@]}"
}

part_models() {
	local name options
	while read -r name options; do
		read -ra options <<<"$options"
		fails_with "$name: stale reads fail the first model" '^(linearizability|isolation): ' \
			"${calm[@]}" ./cluster.sh "$name" stale -write-percent 30 "${client[@]}"
		succeeds "$name: and pass with ${options[*]}" \
			"${calm[@]}" ./cluster.sh "$name" stale -write-percent 30 "${options[@]}" "${client[@]}"
	done <<-'X'
		set -model set-full
		counter -model counter-final
		list-append -consistency serializable
	X
	succeeds "the run's -model wins" "${calm[@]}" -model set-final ./cluster.sh set stale "${client[@]}"
	fails_with 'a weak model still finds a lost element' 'model set-full.*lost' \
		"${calm[@]}" ./cluster.sh set logic -model set-full -within 2s "${client[@]}"
	fails_with 'the model kv' 'model kv' "${calm[@]}" ./cluster.sh register logic -model kv -for 10s "${client[@]}"
	succeeds 'the model causal-register' "${calm[@]}" ./cluster.sh register none -model causal-register "${client[@]}"
	succeeds 'the model total-queue' "${calm[@]}" ./cluster.sh queue logic -model total-queue "${client[@]}"
}

# Prints a shell command that sends a request with these members.
ask() { echo "./store ask \$TARGET \"{\\\"type\\\":\\\"$1\\\"${2:+,${2//\"/\\\"}}}\""; }

part_commands() {
	local short=(-for 1s -clients 2) key='"key":$KEY'
	local register=(-read "$(ask read "$key")" -write "$(ask write "$key"',"value":$VALUE')"
		-cas "$(ask cas "$key"',"from":$FROM,"to":$TO')")
	succeeds 'commands: register' "${calm[@]}" -keep ./cluster.sh register none "${short[@]}" -keys 1 "${register[@]}"
	says 'commands: with a cas' '"type":"ok".*"f":"cas"' .simrun/seed-1/history.jsonl
	fails_with 'commands: a bug is caught' '^linearizability: ' \
		"${calm[@]}" ./cluster.sh register sticky "${short[@]}" "${register[@]}"
	succeeds 'commands: set' "${calm[@]}" ./cluster.sh set none "${short[@]}" \
		-read "$(ask read)" -add "$(ask add '"element":$VALUE')"
	succeeds 'commands: counter' "${calm[@]}" ./cluster.sh counter none "${short[@]}" \
		-read "$(ask read)" -add "$(ask add '"delta":$VALUE')"
	succeeds 'commands: queue' "${calm[@]}" ./cluster.sh queue none "${short[@]}" \
		-dequeue "$(ask dequeue)" -enqueue "$(ask enqueue '"value":$VALUE')"
	succeeds 'commands: a target is a variable, and no text of the command' "${calm[@]}" simrun workload ids -for 200ms \
		-targets '$(exit 1); "x' -generate '[ ${#TARGET} = 13 ] && echo $$'
	answers 1 'commands: an empty store gets a hint' 'no read has shown a value' \
		"${calm[@]}" simrun workload register -for 1s -read : -write :
	answers 2 'commands: one that hangs is shown' 'no answer within 5s; the command was: sleep 99' \
		"${calm[@]}" simrun workload ids -setup 6s -generate 'sleep 99'
	answers 125 'commands: an error with status 0 is shown' 'malformed answer of a client: ERR no;' \
		"${calm[@]}" simrun workload counter -read 'echo ERR no' -add :
}

# The third add of each client takes effect, and then the client does this.
troubled() { # NAME SHELL_COMMAND
	succeeds "$1" "${calm[@]}" -keep ./cluster.sh set none -for 1s -clients 1 -timeout 100ms -- sh -c '
		n=0; while read -r line; do
			answer=$(echo "$line" | ./store client)
			case $line in *add*) n=$((n + 1)); [ $n != 3 ] || { '"$2"'; continue; } ;; esac
			echo "$answer"
		done'
	clean "$1: it is unknown, and a new process follows" \
		"$(out_file=.simrun/seed-1/history.jsonl said '"type":"info","process":0,' '"type":"ok","process":1,')"
}

part_unknown() {
	troubled 'a timeout' 'sleep 1000'
	troubled 'a dead client' 'kill -SEGV $$'
	troubled 'an indefinite error' 'echo "{\"type\":\"error\",\"code\":13}"'
	answers 125 'a malformed answer without faults is an error' \
		'malformed answer of a client: oops; expected one JSON object.*"type":"read"' \
		"${calm[@]}" simrun workload register -- sh -c 'while read -r line; do echo oops; done'
	answers 125 'so is a line too many' 'malformed answer of a client: log; expected one line for each request' \
		"${calm[@]}" simrun workload ids -- sh -c 'read -r line; printf "{\"type\":\"generate_ok\",\"id\":1}\nlog\n"; sleep 9'
	answers 0 'after a fault it is unknown' ' acknowledged, [1-9][0-9]* unknown, 0 refused' \
		simrun -fault crash:node=s7001,at=500ms,downtime=200ms ./cluster.sh set none -for 1s \
		-- sh -c 'sleep 0.1; ./store client || echo oops'
}

part_failed_writes() {
	local failed='^warning: [0-9]+ of [0-9]+ writes failed without any fault'
	local gap='any(.gaps[]?; .name == "failed-writes")'
	cat >late.sh <<'END'
SIMRUN_NODE=db sh -c "sleep $1; : >writable; sleep 99" &
simrun workload register -for 2s -keys 1 -rate 10 -read '! [ -e k$KEY ] || cat k$KEY' \
	-write '[ -e writable ] && echo $VALUE >t$VALUE && mv t$VALUE k$KEY'
END
	reports_json 2 'a run has tested nothing if nine of ten writes fail' "$gap" "${calm[@]}" sh late.sh 15
	says 'it has a warning' "$failed"
	reports_json 2 'also in a hunt' "$gap" simrun hunt -j 1 -runs 2 -faults pause sh late.sh 15
	answers 2 'a dequeue from an empty queue is no write' "$failed" "${calm[@]}" sh -c 'SIMRUN_NODE=db sh -c "sleep 20; : >open; sleep 99" &
		simrun workload queue -for 4s -clients 1 -rate 4 -enqueue "[ ! -e queue -o -e open ] && echo \$VALUE >>queue" \
			-dequeue "! [ -s queue ] || { head -n 1 queue; sed -i 1d queue; }"'
	succeeds 'a few may fail' "${calm[@]}" sh late.sh 0.3
	succeeds 'after a fault all may' "${calm[@]}" -fault pause:node=db,at=50ms,for=15s sh late.sh 0.3
}

part_fallback() {
	cat >fallback.sh <<'END'
sleep 0.1
target=7001
while read -r _; do
	[ ! -e late ] || target=$SIMRUN_TARGET
	: <>"/dev/tcp/127.0.0.1/$target"
	echo "{\"type\":\"generate_ok\",\"id\":\"$$-$((++n))\"}"
done
END
	succeeds 'a client that falls back on another server only at first' "${calm[@]}" \
		sh -c '(sleep 0.7; : >late) & exec ./cluster.sh ids none,none -for 1s -rate 20 -clients 2 -- bash fallback.sh'
	answers 2 'one that always does' 'reached the same server' "${calm[@]}" \
		./cluster.sh ids none,none -for 1s -rate 20 -clients 2 -- bash fallback.sh
}

part_targets() {
	local name strict=("${calm[@]}" ./cluster.sh set none)
	local ids=(simrun workload ids -for 500ms -generate 'echo $$')
	answers 2 'an unused target has a warning' '^warning: the target b had no client during the load; raise -clients' \
		"${calm[@]}" "${ids[@]}" -targets a,b -clients 1
	answers 2 'which means not tested' 'not tested: .*the target b had no client' "${calm[@]}" "${ids[@]}" -targets a,b -clients 1
	answers 2 'a dropped target' 'not tested: .*the target a was dropped.*the target b was dropped' \
		"${calm[@]}" "${ids[@]}" -targets a -targets b,c -targets c
	succeeds 'a repeated target is tested' "${strict[@]}" -targets 7001,7001 -clients 1 "${client[@]}"
	answers 2 'two names for one server' 'not tested: .*the target 07001 reached the same server as 7001' \
		"${strict[@]}" -targets 7001,07001 -- sh -c './store client; exit'
	succeeds 'a client that falls back on another server after a fault' \
		"${calm[@]}" -fault crash:node=s7002,at=50ms,downtime=1h ./cluster.sh set none,none \
		-- sh -c 'sleep 0.1; nc -z 127.0.0.1 "$SIMRUN_TARGET" || export SIMRUN_TARGET=7001; exec ./store client'
	for name in set counter; do
		fails_with "$name-final: a lost write is a violation" '^linearizability: history of .* is not valid' \
			simrun -fault crash:node=s7001,at=1s,downtime=10ms ./cluster.sh "$name" forget -model "$name-final" -within 3s "${client[@]}"
	done
	succeeds 'a write that appears just in time is none' "${calm[@]}" sh -c ': >shown; (sleep 3.3; ln -f added shown) &
		simrun workload set -model set-final -for 500ms -within 3s -add "echo \$VALUE >>added" -read "cat shown"'
}

part_final() {
	fails_with 'a target that does not catch up' '^liveness: .*did not catch up within 3s.*7002 lacks' \
		"${calm[@]}" ./cluster.sh set none,read-only -model set-final -within 3s "${client[@]}"
	fails_with 'targets that disagree' '^liveness: .*did not catch up.*7002 reads .* where 7001 reads .*, for key [0-2]' \
		"${calm[@]}" ./cluster.sh register none,none -within 3s -- sh -c \
		'while read -r line; do case $line in *\"key\":3*) SIMRUN_TARGET=7001 ./store client ;; *) ./store client ;; esac <<X
$line
X
done'
	fails_with 'no target accepts a write' '^liveness: .*no target accepted a write within 3s.*"code":11' \
		"${calm[@]}" -fault pause:node=s7001,at=1s,for=1ms ./cluster.sh register read-only,read-only -rate 2 -within 3s "${client[@]}"
	fails_with 'a target that no longer answers' '^liveness: .*b did not answer the final reads within 3s' \
		"${calm[@]}" simrun workload ids -targets a,b -clients 1 -for 200ms -within 3s \
		-generate '[ $TARGET = a ] || mkdir once 2>/dev/null && echo $$'
	fails_with 'a lost write that the model allows' '^liveness: .*every target lacks the acknowledged' \
		"${calm[@]}" ./cluster.sh list-append sticky -consistency read-uncommitted -within 3s "${client[@]}"
	succeeds 'the final phase ends the faults' simrun -fault crash:node=s7001,at=1s,downtime=1h ./cluster.sh set none "${client[@]}"
	answers 0 'a load that a fault has covered goes on' '^PASS seed 1  [5-9]\.' \
		simrun -fault pause:node=s7001,at=150ms,for=5s ./cluster.sh set none "${client[@]}"
	succeeds 'a late answer of the load does not delay the final write' "${calm[@]}" -seeds 1-4 simrun workload ids \
		-clients 8 -rate 1 -for 9s -min-ops 1 -timeout 1m -within 6s -generate 'sleep 1.2; echo $$'
	succeeds 'nor does a request that hangs' "${calm[@]}" simrun workload ids -for 1s -timeout 1h \
		-generate '[ $SIMRUN_PROCESS != 1 ] || sleep 9999; echo $$'
	echo '{"checker": {"order": "process"}}' >order.json
	answers 1 "with the run's own order, a stale read is tried again" '^FAIL seed 1  4\.' \
		"${calm[@]}" -c order.json simrun workload register -for 1s -within 3.5s -write : -read :
	answers 2 'too few operations' 'too few operations: [0-9]+ succeeded before the final phase, and 1000 are needed' \
		"${calm[@]}" ./cluster.sh set none -rate 1 -min-ops 1000 "${client[@]}"
	fails_with 'a violation wins over too few' '^linearizability: ' \
		"${calm[@]}" ./cluster.sh set sticky -rate 1 -min-ops 1000 "${client[@]}"
	answers 2 'a script that does not wait' 'the run ended before the workload had finished' \
		"${calm[@]}" sh -c 'simrun workload ids -generate "echo \$\$" & sleep 0.5'
	answers 2 'a cluster that never answers' '^INVALID .*9 was not ready within 1s: the client exited with status 1' \
		"${calm[@]}" simrun workload set -targets 9 -setup 1s "${client[@]}"
	answers 2 'a hunt quotes the client that never got ready' '^hint: the last process of driver that failed said: no route$' \
		simrun hunt simrun workload set -setup 1s -- sh -c 'echo no route >&2; exit 1'
	says 'and names its run' '^see what it did: .* replay \.simrun/hunt-'
	succeeds 'a shrunk load needs no read of its own' \
		"${calm[@]}" -ops 1 ./cluster.sh set none -write-percent 99 "${client[@]}"
}

part_usage() {
	local pattern words
	while IFS='|' read -r pattern words; do
		read -ra words <<<"$words"
		answers 129 "usage: ${words[*]}" "^simrun: .*$pattern" simrun workload "${words[@]}"
	done <<-'X'
		unknown workload 'mutex'; expected one of register, set|mutex -- cat
		missing the workload's name|-- cat
		or a command for 'write'|register -read x
		not both|register -read x -- cat
		has no operation 'write'|set -write x -read x -add x
		needs URLs as targets, or a client program$|bank
		does not fit the workload set; expected set, set-full|set -model kv -- cat
		no consistency level|set -consistency serializable -- cat
		at least 2 keys|bank -keys 1 -- cat
		a target is empty|set -targets a,,b -- cat
		cannot execute the client './none'|set -- ./none
	X
	answers 125 'wrong arguments end the run' "simrun workload: unknown workload 'mutex'" \
		"${calm[@]}" sh -c 'simrun workload mutex -- cat; true'
	answers 125 'so does a second workload' 'only one workload' \
		"${calm[@]}" sh -c 'for i in 1 2; do simrun workload ids -for 100ms -generate "echo \$\$"; done'
}

part_config() {
	cat >simrun.json <<-'X'
		{
		  "nodes": [{"name": "server", "cmd": "exec ./store serve 7001 bank $BUG", "stagger": "300ms"}],
		  "workload": {"name": "clients", "generate": {"name": "bank", "targets": ["7001"], "min_ops": 5},
		               "cmd": ["./store", "client"]},
		  "faults": {"partition": {"rate": "120/m", "for": "10ms..20ms"}},
		  "duration": "4s"
		}
	X
	succeeds 'simrun.json' simrun -c simrun.json -keep -check
	says 'set-up ends when the server answers' 'setup is complete, says clients#1; faults begin' .simrun/seed-1/trace.jsonl
	says 'the final phase follows the duration' 'clients.* acknowledged, ' .simrun/seed-1/trace.jsonl
	says 'one server is partitioned from its clients' '"groups": ?"(server\|clients|clients\|server)"' .simrun/seed-1/plan.json
	fails_with 'simrun.json: a bug' 'wrong-total' simrun -c simrun.json -env BUG=logic
	answers 1 'without a driver, a find names a node to debug' ' replay -gdb server ' \
		simrun hunt -c simrun.json -runs 1 -shrink 0 -env BUG=logic
	sed 's/"min_ops": 5/"model": "kv"/' simrun.json >bad.json
	answers 129 'simrun.json: an error has its line' "bad.json:3: .*generate: the model 'kv' does not fit" simrun -c bad.json
	local clogs=(-seeds 1-2 -fault-counts -faults 'clog:rate=600/m,for=50ms..100ms')
	answers 0 "so are the script's clients" '^  clog +2 +[0-9]+ +[1-9]' simrun "${clogs[@]}" ./cluster.sh set none "${client[@]}"
	capture simrun "${clogs[@]}" -faults exempt=driver ./cluster.sh set none "${client[@]}"
	silent 'unless it is exempt' '^  clog +[1-9]'
}

# Stored runs depend on the requests of a seed. If this fails, see workload/host.h.
part_replay() {
	local name hash
	for name in "${workloads[@]}"; do
		capture "${calm[@]}" -keep -ops 12 ./cluster.sh "$name" none -clients 1 "${client[@]}"
		echo "$name $(sed -n 's/.*"type":"invoke".*"f":\(.*\),"time".*/\1/p' .simrun/seed-1/history.jsonl | tail -n 14 | cksum)"
	done >requests.txt
	clean 'the requests of a seed are those of earlier builds' "$(diff "$here/requests.txt" requests.txt)"
	hash=$(last_hash)
	{ cat "$simrun" && echo another build; } >"$work/other" && chmod +x "$work/other"
	capture "$work/other" replay seed-1
	equal 'another binary replays the run' "$(last_hash)" "$hash"
}

part_never_worked() {
	local name brief=(-rate 2 -clients 1 -within 3s)
	for name in register list-append; do
		answers 2 "$name: writes that never succeed" 'no write succeeded, although no fault occurred.*"code":11' \
			"${calm[@]}" -keep ./cluster.sh "$name" read-only "${brief[@]}" "${client[@]}"
	done
	drop_behaviours .simrun/seed-1 WORKLOAD_DOUBTS_CLIENT
	capture simrun replay seed-1
	says 'an older run keeps its failure' 'verdict: .*no target accepted a write'
	answers 2 'only an empty queue can be read' 'no dequeue of an element succeeded.*status 7' \
		"${calm[@]}" simrun workload queue "${brief[@]}" -enqueue ': >full' -dequeue '[ ! -e full ] || exit 7'
	fails_with 'writes that stop' '^liveness: .*no target accepted a write' \
		"${calm[@]}" simrun workload set "${brief[@]}" -add 'set -C; echo $VALUE >one' -read 'cat one || :'
	fails_with 'reads that stop at the first write' '^liveness: ' \
		"${calm[@]}" simrun workload set "${brief[@]}" -add ': >stuck; exit 1' -read '[ ! -e stuck ]'
}

part_stopped_types() {
	local store=(-keys 1 -clients 1 -for 2s -within 3s -read '! [ -e k$KEY ] || cat k$KEY' -write 'echo $VALUE >k$KEY')
	local cas='[ "$(cat k$KEY)" = $FROM ] && echo $TO >k$KEY && echo 1 || echo 0'
	local stops=("${calm[@]}" sh -c '(sleep 1; : >stopped) & exec simrun workload "$@"' -)
	fails_with 'a cas that never works again' '^liveness: .*no cas succeeded' \
		"${stops[@]}" register "${store[@]}" -cas "[ ! -e stopped ] || exit 1; $cas"
	succeeds 'one that fails only in the load' "${stops[@]}" register "${store[@]}" -cas "[ ! -e stopped -o \$KEY = 1 ] || exit 1; $cas"
	fails_with 'a delete that never works again' '^liveness: .*no delete succeeded' \
		"${stops[@]}" kv "${store[@]}" -rate 60 -delete '[ ! -e stopped ] && rm -f k$KEY'
	succeeds 'final reads that take longer than -within' "${calm[@]}" simrun workload register -keys 20 -clients 1 -for 4s -within 1s \
		-read 'sleep 0.1; ! [ -e k$KEY ] || cat k$KEY' -write 'echo $VALUE >k$KEY'
}

part_old_checks() {
	local test=(./cluster.sh bank none -within 1s -- ./store careful no-commit)
	answers 1 'transfers without an effect' 'but the acknowledged transfers leave' "${calm[@]}" "${test[@]}"
	drop_behaviours .simrun/seed-1 WORKLOAD_CHECKS_ALL LIB_IS_DIRECTORY WORKLOAD_DOUBTS_CLIENT
	answers 1 'retest has the checks of today for an old run' 'acknowledged transfers' simrun retest -runs 1 seed-1
	answers 125 'the old run itself keeps its own' 'passes now' simrun shrink seed-1
}

part_correct_stores() {
	answers 0 'a client may rename the accounts' 'lost transfers go unnoticed' "${calm[@]}" -v \
		./cluster.sh bank none -within 1s -- sh -c './store client | sed -uE "s/[0-9]+\":/account&/g"'
	echo '{"faults_after_setup": true, "duration": "2s"}' >short.json
	local test=("${calm[@]}" -c short.json -j 1 -seeds 1-12) store=(./cluster.sh register none -clients 1 -min-ops 2)
	answers 0 'an outage may cover every cas' '^12 seeds: 12 passed' \
		"${test[@]}" -fault crash:node=s7001,at=0.6s,downtime=1h "${store[@]}" -- ./store careful none
	answers 2 'a fault that is over excuses no cas' KeyError \
		"${test[@]}" -fault crash:node=s7001,at=0.1s,downtime=1ms "${store[@]}" -- ./store careful throw
}

part_shrink() {
	answers 1 'shrink: a failure' '^FAIL ' "${calm[@]}" ./cluster.sh register sticky -for 1s "${client[@]}"
	capture simrun shrink seed-1
	clean 'shrink: fewer operations, keys and clients' \
		"$(said ' and [1-5] of 20 operations' '^  ([a-z]+:)? +needs 1 of 4 clients' '^  ([a-z]+:)? +needs 1 of 3 keys')"
	answers 1 'shrink: the result replays' '^FAIL .*history of [0-9] operations' simrun replay seed-1.shrunk
}

part_python() {
	local python=(-clients 1 -for 1s -- python3 "$here/client.py") name
	have 'the Python SDK' python3 || return
	local with_sdk=("${calm[@]}" -env "PYTHONPATH=$top/sdk/python/src")
	for name in register list-append; do
		succeeds "Python: $name" "${with_sdk[@]}" ./cluster.sh "$name" none "${python[@]}"
	done
	answers 2 'Python: a refusal is definite' '"code": 14, "text": "read-only"' \
		"${with_sdk[@]}" ./cluster.sh set read-only -rate 1 -within 1s "${python[@]}"
}

part_loading() {
	local order='s/.*(loaded|setup is complete).*/\1/p'
	succeeds 'four clients of one target' "${calm[@]}" -keep simrun workload ids -for 500ms -- sh -c 'echo load""ed >&2
		while read -r _; do echo "{\"type\":\"generate_ok\",\"id\":\"$$.$((n += 1))\"}"; done'
	equal 'all load during the set-up' "$(sed -nE "$order" .simrun/seed-1/trace.jsonl | xargs)" \
		'loaded loaded loaded loaded setup is complete'
	succeeds 'a further client that hangs does not spoil the set-up' "${calm[@]}" ./cluster.sh set none -setup 1s \
		-- sh -c '[ $SIMRUN_PROCESS != 3 ] || sleep 999; exec ./store client'
	have 'a client that renews itself' /usr/bin/python3 || return
	cat >twice.py <<-'X'
		import os, sys, simrun
		print("loaded", file=sys.stderr)
		left = [1, 2]
		held = sys.argv[1:] and os.pipe()
		simrun.serve(lambda target, request: [os.getpid(), left.pop()], fork=True)
	X
	local test=("${calm[@]}" -env "PYTHONPATH=$top/sdk/python/src" simrun workload ids -clients 1 -for 400ms -- /usr/bin/python3 -S twice.py)
	answers 0 'Python: a copy replaces a client' ' acknowledged, [2-9] unknown' "${test[@]}"
	equal 'it has loaded once' "$(grep -c ^loaded "$out_file")" 1
	answers 0 'Python: not if it has a connection' 'fork has no effect' "${test[@]}" pipe
	holds 'it has loaded again' "$(grep -c ^loaded "$out_file") > 2"
}

part_hunts() {
	local name
	succeeds 'a hunt keeps its faults out of the set-up' simrun hunt -runs 8 -keep -faults crash \
		./cluster.sh set none -for 500ms "${client[@]}"
	says 'and its runs record that' '"faults_after_setup": ?true' .simrun/hunt-1-8/run.json
	for name in "${workloads[@]}"; do
		passes_runs 4 "$name: a hunt of the correct store passes" \
			simrun hunt -runs 4 ./cluster.sh "$name" none "${client[@]}"
		fails_with "$name: a hunt finds that writes are not logged" '^(linearizability|isolation|liveness): ' \
			simrun hunt -runs 200 -until-fail -shrink 0 -faults crash ./cluster.sh "$name" forget "${client[@]}"
	done
}

case ${1:-} in
'') set -- workloads unknown final usage config replay shrink ;;
long) set -- targets fallback failed_writes models commands python loading hunts never_worked stopped_types old_checks correct_stores ;;
esac
for part; do "part_$part"; done
done_testing
