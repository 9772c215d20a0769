#!/usr/bin/env bash
# run.sh [soak|PART...]: what a node may do after a disk error, which files such errors hit, and which hunts inject them.
# shellcheck disable=SC2016,SC2317 # guests expand their variables; parts are called by name
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
# shellcheck source=tests/lib/ordered_hunt.bash
. "$here/../../lib/ordered_hunt.bash"
out_file=$work/out
${CC:-gcc} -g -w -o store "$here/store.c" || exit 1
plain=disk-error:node=db,call=write,path=log,when=3
error=$plain,then=restart
stopped='node db stopped after a disk error: '
python=$(python3 -c 'import sys; print(sys.executable)' 2>/dev/null)

cat >load.sh <<'END'
SIMRUN_NODE=db ./store $1 &
simrun workload register -targets http://db:7001 -http-write 'PUT /$KEY/$VALUE' -for 2s -rate 20 -within 4s
END
cat >client.sh <<'END'
while read -r request; do
	[[ $request =~ \"key\":([0-9]+)(,\"value\":([0-9]+))? ]]
	line="GET /${BASH_REMATCH[1]}" type=read_ok
	[ -z "${BASH_REMATCH[3]}" ] || line="PUT /${BASH_REMATCH[1]}/${BASH_REMATCH[3]}" type=write_ok
	exec 3<>/dev/tcp/127.0.0.1/7001 && echo "$line" >&3 && read -t 0.3 -d '' -u 3 reply
	case $request$reply in
	*'"cas"'*) echo '{"type":"error","code":10}' ;;
	*'HTTP/1.1 200'*) echo "{\"type\":\"$type\",\"value\":$((${reply##*[^0-9]}))}" ;;
	*'HTTP/1.1 404'*) echo '{"type":"read_ok","value":null}' ;;
	*) echo '{"type":"error","code":13}' ;;
	esac
	reply=
done
END
cat >impatient.sh <<'END'
SIMRUN_NODE=db ./store $1 &
simrun workload register -targets db -for 1s -rate 20 -within 3s -- bash client.sh
END
cat >script.sh <<'END'
put() { exec 3<>/dev/tcp/127.0.0.1/7001 && echo 'PUT /1/1' >&3 && read -t 0.3 -u 3 _ status _ && [ $status = 200 ]; }
SIMRUN_NODE=db ./store $1 &
for i in 1 2 3 4 5 6; do sleep 0.1; put; done
eval "${2-simrun quiet 9s; sleep 8; put}"
END

part_rule() {
	local mode run=(simrun -fault "$error")
	for mode in exit zero abort child; do
		answers 0 "a node may stop: $mode" "$stopped" "${run[@]}" -keep sh load.sh "$mode"
	done
	answers 0 'the run replays' '^the same run as recorded' simrun replay seed-1
	succeeds 'a node may answer with errors' "${run[@]}" -keep sh load.sh refuse
	says 'it is restarted' 'simrun restarts db' .simrun/seed-1/trace.jsonl
	says 'and the run says so' '^warning: simrun kills and restarts db after its disk error$'
	answers 1 'one that no longer answers writes is not' 'no target accepted a write' "${run[@]}" sh load.sh stuck
	answers 1 "also if the clients' own timeouts overlap" 'no target accepted a write' "${run[@]}" sh impatient.sh frozen
	succeeds 'errors to those clients lead to a restart' "${run[@]}" sh impatient.sh refuse
	answers 1 'an assertion' 'Assertion' "${run[@]}" sh load.sh assert
	answers 2 'one whose long report names the error is unclear' 'SIGABRT' "${run[@]}" sh load.sh report
	answers 1 'a bad access' 'SIGSEGV' "${run[@]}" sh load.sh segv
	answers 1 'a damaged heap' 'double free' "${run[@]}" sh load.sh heap
	fails_with 'lost data' 'not linearizable|never appears' simrun -fault "$plain+,then=restart" \
		-fault crash:node=db,at=700ms,downtime=10ms sh load.sh ignore
	local short=disk-full:node=db,call=write,path=log,when=3,free=5,then=restart
	answers 1 'a failed start on a healthy disk' 'cannot parse the log' simrun -fault "$short" sh load.sh torn
	answers 1 'its replay shows the restart' '^warning: simrun restarts db, which has stopped after a short write to a full disk$' \
		simrun replay seed-1
	answers 1 'a find shows that simrun has killed the node' '^  ([a-z]+:)? +simrun kills and restarts db after a short write to a full disk, at ' \
		simrun hunt -j 1 -runs 2 -shrink 2 -fault "$short" sh load.sh refuse-torn
	answers 1 'also if the test does not notice' 'cannot parse the log' simrun -fault "$short" bash script.sh torn 'simrun quiet 1s'
	answers 1 'also after errors in place of a stop' 'cannot parse the log' simrun -fault "$short" bash script.sh refuse-torn 'simrun quiet 1s; sleep 1'
	answers 0 'a failed start on a failing disk' "${stopped}cannot read" \
		"${run[@]}" -fault disk-error:node=db,call=read,path=log,when=3,then=restart sh load.sh exit
	succeeds 'a disk is full for a second' simrun -fault disk-full:node=db,at=500ms,for=1s,then=restart sh load.sh exit
	equal 'the restart waits for its end' "$(grep -c "$stopped" "$out_file")" 1
	succeeds 'or for the end of the faults' simrun -fault disk-full:node=db,at=1500ms,then=restart sh load.sh exit
}

part_unnamed() {
	local mode run=(simrun -json run.json -fault "$plain") at_exit=node=db,call=exit_group,when=1,for=3s

	for mode in unnamed unnamed-abort late; do
		answers 2 "a stop that does not name the error is unclear: $mode" 'add -disk-error-panics any' "${run[@]}" sh load.sh "$mode"
		equal 'its result has that fact' "$(jq -c 'select(.verdict) | [.unnamed_stop, .node]' run.json)" '[true,"db"]'
	done
	answers 0 'a pause between the message and the exit does not count' "$stopped" \
		"${run[@]}" -fault "pause:$at_exit" sh load.sh exit
	answers 2 'that of one thread does, because the others could run on' 'add -disk-error-panics any' \
		"${run[@]}" -fault "pause-thread:$at_exit" sh load.sh exit
	answers 0 'the option accepts a stop without the name' "$stopped" "${run[@]}" -disk-error-panics any sh load.sh unnamed
	answers 1 'it hides no later failure' 'lost rows' "${run[@]}" bash script.sh unnamed 'simrun quiet 1s; sleep 1; simrun fail "lost rows"'
	answers 2 'a hunt shows it, and names the option' '^  ([a-z]+:)? +the stop does not name' \
		simrun hunt -j 1 -runs 2 -shrink 2 -fault "$plain" sh load.sh unnamed
}

# The node hides the errno, and has other last words for each of its files.
part_several_unnamed() {
	local error='{kind: "disk-error", node: "db", call: "write", when: "3", then: "restart", path: '
	have 'several stops that do not name their errors' python3 || return
	cat >mute.py <<'END'
import os, sys, time
while not time.sleep(0.1):
    for name in "index", "log":
        try:
            os.write(os.open(name, os.O_WRONLY | os.O_CREAT), b"x")
        except OSError:
            sys.exit(f"giving up on the {name}")
END
	echo "SIMRUN_NODE=db $python -S mute.py & sleep 1; test -s log || simrun fail empty; simrun quiet 1s; sleep 1" >mute.sh
	ordered_status=2 ordered_hunt 'a node stops at two errors without naming them' "$error \"index\"}" "$error \"log\"}" \
		-finds finds.json sh mute.sh
	equal 'both stops are one find' "$(jq -sc 'map(.runs)' finds.json)" '[2]'
	says 'which lists the second' 'another disk error causes: .*giving up on the log'
	ordered_hunt 'a stop, and then a failed check' "$error \"index\"}" '{kind: "pause", node: "db", at: "50ms", for: "9s"}' \
		-finds finds.json sh mute.sh
	equal 'the unclear find is listed last' "$(jq -sc 'map(.unclear == true)' finds.json)" '[false,true]'
}

# The node ignores the errors of two writes, and the test has one message for both.
part_two_errors() {
	local error='{kind: "disk-error", node: "db", call: "write", when: "1", path: ' files first second finds
	cat >careless.sh <<'END'
SIMRUN_NODE=db sh -c 'sleep 0.1; echo x >index; echo x >log; sleep 9' &
sleep 1
[ -s index ] && [ -s log ] || simrun fail 'a file is empty'
END
	for files in 'index log 2' 'log log 1'; do
		read -r first second finds <<<"$files"
		ordered_hunt "errors at $first and then $second" "$error \"$first\"}" "$error \"$second\"}" \
			-finds finds.json sh careless.sh
		equal 'each mishandled syscall has one find' "$(jq -s length finds.json)" "$finds"
	done
}

# head writes the rest after a short write. Only with a second hit of the fault does it get ENOSPC.
part_short() {
	local full=disk-full:node=db,call=write,path=log,free=5,then=restart
	local test=(sh -c 'SIMRUN_NODE=db sh -c "head -c 9 /dev/zero >log; nc -l 7001" & sleep 1; simrun quiet 1s; sleep 1')
	succeeds 'a node completes a short write' simrun -fault "$full,when=1" "${test[@]}"
	says 'the warning claims no error' '^warning: simrun kills and restarts db after a short write to a full disk$'
	answers 0 'an errno after it is a disk error' '^warning: simrun kills and restarts db after its disk error$' \
		simrun -fault "$full,when=1..2" "${test[@]}"
	answers 1 'a completed short write excuses no abort' SIGABRT simrun -fault "$full,when=1" \
		sh -c 'SIMRUN_NODE=db sh -c "head -c 9 /dev/zero >log; kill -ABRT \$\$" & sleep 1; simrun quiet 1s; sleep 1'
	succeeds 'a hunt excuses the restart' simrun hunt -j 1 -runs 2 -fault "$full,when=1" "${test[@]}"
	says 'and its page names the short write' 'ran on after a short write to a full disk, with no errno' .simrun/passed.html
}

part_scripts() {
	local run=(simrun -fault "$error") writer='for i in 1 2 3; do sleep 0.1; echo >>log || exit; done'
	answers 0 'a quiet period checks the node' "${stopped}giving up" "${run[@]}" bash script.sh exit
	succeeds 'before it, a node with errors is restarted' "${run[@]}" bash script.sh refuse
	exits 1 'but not a stuck one' "${run[@]}" bash script.sh stuck
	answers 2 'an unchecked stop is no pass' 'no phase without faults followed' "${run[@]}" bash script.sh abort :
	answers 2 'a script that reads the pipe of a stopped node is no deadlock' 'is down after a disk error that never ends' \
		simrun -fault disk-error:node=db,scope=data sh -c "SIMRUN_NODE=db sh -c 'sleep 0.1; echo >>log; exit 0' | cat"
	local once=(simrun -fault 'disk-error:node=db,path=log,call=write,when=1' sh -c
		'SIMRUN_NODE=db perl -e "$0" "$1" & sleep 1; simrun quiet 1h; sleep 1; [ -s log ]'
		'open F, ">>log"; syswrite F, "row" or warn $ARGV[0] eq "named" ? $! : "done"; sleep 99')
	exits 1 'no restart hides the write that a worker has lost in silence' "${once[@]}" silent
	succeeds 'a worker that names its error is restarted' "${once[@]}" named
	answers 1 'simrun fail counts' 'lost rows' "${run[@]}" bash script.sh exit 'simrun quiet 1s; simrun fail "lost rows"'
	exits 1 'so does the exit of a node in the foreground' "${run[@]}" sh -ec "SIMRUN_NODE=db sh -c '$writer'; simrun quiet 1s"
	exits 1 'or after wait' "${run[@]}" sh -ec "SIMRUN_NODE=db sh -c '$writer' & wait \$!; simrun quiet 1s"
	capture simrun -fault disk-error:node=db,scope=data,then=restart sh -ec \
		"SIMRUN_NODE=db sh -ec 'echo >pid; exec sh -c \"\$0 &\"' 'sleep 1; $writer'; sleep 2; simrun quiet 1s"
	equal "a hunt's errors spare a start that the driver waits for, but not its daemon" "$? $(grep -c -m 1 "$stopped" "$out_file")" '0 1'
	local two=(-fault 'disk-full:for=1s,then=restart' sh -c
		"for n in a b; do SIMRUN_NODE=\$n sh -c '$writer; sleep 9' & done; sleep 2; simrun quiet 1s")
	capture simrun "${two[@]}"
	equal 'two nodes stop' "$(grep -c 'stopped after' "$out_file")" 2
	capture simrun -faults max_down=1 "${two[@]}"
	equal 'with max_down, one does' "$(grep -c 'stopped after' "$out_file")" 1
}

part_option() {
	answers 1 'without the rule, an abort fails' 'SIGABRT' simrun -fail-stop off -fault "$plain" sh load.sh abort
	capture simrun pin seed-1 abort.json
	exits 1 'so does its pin' simrun retest -j 1 -runs 2 abort.json
	exits 0 'but not with -fail-stop' simrun retest -j 1 -runs 4 -fail-stop on abort.json
	answers 0 'by default it applies to -fault' "$stopped" simrun -fault "$plain" sh load.sh abort
	answers 1 'but not with then=continue' 'SIGABRT' simrun -fault "$plain,then=continue" sh load.sh abort
	exits 0 'a hunt has the same default' simrun hunt -j 1 -runs 2 -shrink 0 -faults none -fault "$plain" sh load.sh abort
	exits 1 "-fail-stop off applies to a hunt's own faults" \
		simrun hunt -j 1 -runs 20 -until-fail -shrink 0 -fail-stop off -faults disk-error sh load.sh abort
}

part_scope() {
	cat >files.sh <<'END'
echo 1 >data; echo 1 >new; mv new moved; sleep 2
for try in 'cat settings' 'echo out' 'echo err >&2' 'echo >&5' 'echo >/dev/null' 'cat data' 'cat moved' 'echo >>data' 'mv data old'; do
	eval "$try" && result="$result+" || result="$result-"
done
echo "result $result"
END
	answers 0 "errors hit only the node's data" 'result \+{5}-{4}$' simrun -fault disk-error:at=1s,scope=data,call=%disk+read \
		sh -c 'echo >settings; SIMRUN_NODE=db sh files.sh >output 2>errors 5>other; cat output'
}

has_errors() { # HUNT_ARGUMENT...
	capture simrun hunt -fault-counts -j 1 -seed 1 -runs 10 -shrink 0 -json runs.json "$@"
	echo "$? $(grep -cE -m 1 '"disk-(error|full)"' runs.json)"
}

part_defaults() {
	answers 0 'a default hunt counts the stops' 'exits after a disk error, .*: [1-9]' simrun hunt -fault-counts -j 1 -seed 1 -runs 30 sh load.sh exit
	says 'and lists their messages' '^  db \| (giving up|cannot )'
	says_text 'of the kinds of disk faults, only corruption is left out' '  corruption (as with -faults +bit-rot)'
	says 'and the form of a full disk that lasts' '^  a disk that stays full .*until=freed'
	says 'also on its page' 'stop after a disk error, in [0-9]+ runs?: <code>' .simrun/passed.html
	equal 'a quiet period is enough' "$(has_errors bash script.sh exit)" '0 1'
	equal 'a test without one gets no errors' "$(has_errors bash script.sh exit :)" '0 0'
	says_text 'its pass offers them' '+disk-error'
	equal 'nor does -power' "$(has_errors -faults -power sh load.sh exit)" '0 0'
	equal 'or -crash' "$(has_errors -faults -crash sh load.sh exit)" '0 0'
	equal 'unless they are named' "$(has_errors -faults -crash,+disk-full sh load.sh exit)" '0 1'
	says_text 'one kind does not stand for the others' '(as with -faults +disk-error,+fsync-error,+bit-rot)'
	equal 'a dependency gets none' "$(has_errors -dependency db sh load.sh exit)" '0 0'
}

# The list of what was not tested follows the faults that ran, whichever option has chosen them.
part_forms() {
	local hunt=(simrun hunt -fault-counts -j 1 -seed 1 -runs 4) cached='still sees the pages' lasting='disk that stays full'
	local store=(sh -c 'SIMRUN_NODE=db sh -c "while sleep 0.1; do echo >>log; sync log; done" & sleep 3')
	answers 0 'evicted pages leave the cached ones untested' "$cached" \
		"${hunt[@]}" -faults fsync-error:evict=restart "${store[@]}"
	answers 0 'a given fault keeps the pages' 'with an effect: fsync-error' \
		"${hunt[@]}" -faults none -fault fsync-error:node=db,at=1s,for=1s "${store[@]}"
	silent 'so they are tested' "$cached"
	answers 0 'a disk that heals leaves the lasting one untested' "$lasting" \
		"${hunt[@]}" -faults disk-full:until=healed "${store[@]}"
	answers 0 'a given fault keeps the disk full' 'with an effect: disk-full' \
		"${hunt[@]}" -faults none -fault disk-full:node=db,at=1s,until=freed "${store[@]}"
	silent 'so that is tested' "$lasting"
}

part_aims() {
	local hunt=(simrun hunt -j 1 -seed 1 -runs 12 -shrink 0 -until-fail) test=(sh -c 'SIMRUN_NODE=db $0 & sleep 1; simrun quiet 1s')
	echo 'for i in 1 2 3; do sleep 0.2; echo >>new; mv new data || [ ! -e new ] || simrun fail "no rename"; done; sleep 9' >renames.sh
	answers 1 'a rename fails' 'no rename' "${hunt[@]}" -faults disk-error "${test[@]}" 'sh renames.sh'
	succeeds 'but not without the rule' "${hunt[@]}" -faults disk-error:then=continue "${test[@]}" 'sh renames.sh'
	cat >silent.sh <<'END'
sleep 0.5; echo 1 2>&- >log || exit 1
sleep 9
END
	answers 2 '-until-fail does not end a hunt at an unclear stop' '^INCONCLUSIVE .* in 12 runs' \
		"${hunt[@]}" -faults none -fault disk-error:call=write,path=log,when=1,then=restart "${test[@]}" 'bash silent.sh'
	have 'an exception as a stop' python3 || return
	printf 'import time\ntime.sleep(0.5)\nopen("log", "wb", 0).write(b"x")\ntime.sleep(9)\n' >writes.py
	answers 0 'an exception is listed as a stop' '^nodes that exited after a disk error' \
		"${hunt[@]}" -fault-counts -runs 2 -fault disk-error:call=write,path=log,when=1,then=restart "${test[@]}" 'python3 -S writes.py'
	equal 'and only there' "$(grep -c '^  db | OSError' "$out_file")" 1
}

panics_of() { # LANGUAGE COMMAND...
	local mode run=(simrun -fault 'disk-error:node=db,call=write,path=log,for=1s,then=restart')
	local test=(sh -c 'SIMRUN_NODE=db "$@" & sleep 2; simrun quiet 1s' sh "${@:2}")

	for mode in message cause logged; do
		answers 0 "$1: a panic that names the error is a stop: $mode" "$stopped" "${run[@]}" "${test[@]}" "$mode"
	done
	for mode in silent after-log handling other-error; do
		answers 2 "$1: any other panic is unclear: $mode" 'add -disk-error-panics any' "${run[@]}" "${test[@]}" "$mode"
	done
	answers 0 "$1: unless the option accepts it" "$stopped" "${run[@]}" -disk-error-panics any "${test[@]}" silent
}

part_python() {
	have "Python's exceptions" python3 || return
	cp "$here/panics/store.py" .
	panics_of Python "$python" -S store.py
	answers 2 'a find names the option' 'add -disk-error-panics any' simrun hunt -j 1 -seed 1 -runs 2 -shrink 2 \
		-fault disk-error:node=db,call=write,path=log,for=1s,then=restart \
		sh -c "SIMRUN_NODE=db $python -S store.py silent & sleep 2; simrun quiet 1s"
}

part_go() {
	have "Go's panics" go || return
	CGO_ENABLED=0 go build -o store-go "$here/panics/store.go" || exit 1
	panics_of Go ./store-go
}

part_rust() {
	have "Rust's panics" rustc || return
	rustc --edition 2024 -o store-rust "$here/panics/store.rs" || exit 1
	panics_of Rust ./store-rust
}

part_java() {
	have "Java's exceptions" javac || return
	javac -d . "$here/panics/Store.java" || exit 1
	panics_of Java java -Xint -XX:+UseSerialGC -XX:-UsePerfData Store
}

# etcd logs the error, and then panics with the log line's message alone.
part_etcd() {
	have "etcd's panic" etcd || return
	answers 0 "etcd's panic is a stop" "${stopped}panic: failed to save snapshot" simrun \
		-fault 'disk-error:node=db,call=write,path=*.snap,when=1,then=restart' \
		sh -c 'SIMRUN_NODE=db etcd --logger zap --log-level error --snapshot-count 10 & simrun workload kv -targets etcd://db -for 2s'
}

part_locks() {
	local test=(-fault "$error" sh -c 'SIMRUN_NODE=db $0 -S locks.py server $1 & $0 -S locks.py driver $1' "$python")

	have 'a leaked lock' python3 || return
	cp "$here/locks.py" .
	succeeds 'a read-only store is restarted for the checks' simrun "${test[@]}" read-only
	answers 1 'a leaked lock is not cured, although reads answer' 'left a request unanswered' simrun "${test[@]}" leak
	exits 1 'nor does -disk-error-restart cure it' simrun -disk-error-restart 2s "${test[@]}" leak
	answers 1 'a script that retries gets a hint' 'add -disk-error-restart 10s' simrun "${test[@]}" retry
	answers 1 'so does its find' 'a restart of the node cures this' simrun hunt -j 1 -seed 1 -runs 2 -shrink 2 "${test[@]}" retry
	succeeds 'with that option it passes' simrun -disk-error-restart 10s "${test[@]}" retry
}

memory_error() { # NAME REGEX VARIABLE=VALUE COMMAND
	fails_with "$1" "$2" simrun -env "$3" -fault "$error" sh -c "SIMRUN_NODE=db $4 & sleep 1; simrun quiet 1s"
}

part_asan() {
	gcc -g -w -fsanitize=address -fsanitize-recover=address -o asan "$here/memory.c" || exit 1
	memory_error "AddressSanitizer's exit is no stop" use-after-free ASAN_OPTIONS=log_path=report ./asan
	memory_error 'its report counts in a child' use-after-free ASAN_OPTIONS= './asan child'
	memory_error 'and if the program goes on' use-after-free ASAN_OPTIONS=halt_on_error=0 ./asan
	succeeds 'exitcode=0 accepts it' simrun -env ASAN_OPTIONS=halt_on_error=0:exitcode=0 -fault "$error" \
		sh -c 'SIMRUN_NODE=db ./asan & sleep 1; simrun quiet 1s'
}

part_msan() {
	have MemorySanitizer clang || return
	clang -g -w -fsanitize=memory -o msan "$here/memory.c" || exit 1
	memory_error "MemorySanitizer's exit is no stop" uninitialized MSAN_OPTIONS=log_path=report './msan unset'
}

part_counts() {
	local other='simrun quiet 1s; sleep 1; [ "$BUG" != 1 ] || simrun fail "another bug"' command count
	local excused='stop after a disk error, in [0-9]+ runs?: <code>'

	answers 0 'a sweep counts its excused runs' '; 2 runs had an error that simrun excuses' \
		simrun -j 1 -seeds 1-2 -html sweep.html -fault "$error" bash script.sh exit "$other"
	says 'its page has a command for the stop' "$excused" sweep.html
	answers 1 'so does a hunt that fails for another reason' '; [0-9]+ runs? had an error that simrun excuses' \
		simrun hunt -j 1 -seed 1 -runs 4 -shrink 0 -html hunt.html -vary BUG=0,1 -fault "$error" bash script.sh exit "$other"
	says 'and its page' "$excused" hunt.html
	command=$(sed -nE "s/.*$excused([^<]*)<.*/\1/p" hunt.html)
	capture sh -c "$command"
	says 'the command shows the stop' 'giving up'
	answers 0 'a hunt names the restart of a node that ran on' '^excused: .* simrun killed and restarted .*then=continue' \
		simrun hunt -j 1 -runs 2 -faults none -html restart.html -fault "$error" sh load.sh refuse
	says 'and counts that run' '; 1 run had an error that simrun excuses'
	capture sh -c "$(sed -nE "s/.*${excused/stop/restart}([^<]*)<.*/\1/p" restart.html)"
	says 'its page has a command that shows the restart' 'simrun kills and restarts db'
	answers 0 'flaky counts them too' '; [0-9]+ runs? had an error that simrun excuses' \
		simrun flaky -j 1 -seed 1 -runs 6 -html flaky.html -fault "$error" bash script.sh exit
	capture sh -c "$(sed -nE "s/.*$excused([^<]*)<.*/\1/p" flaky.html)"
	says 'and its page has a command for the stop' 'giving up'
	capture simrun flaky -j 1 -seed 1 -runs 4 -shard 1/1 -shard-dir "$work/shards" -fault "$error" bash script.sh exit
	count=$(grep -oE '; [0-9]+ runs? had an error that simrun excuses' "$out_file")
	answers 0 'a merge of its shards has the same count' "${count:-a count}" simrun merge -html merged.html "$work/shards"
	capture sh -c "$(sed -nE "s/.*$excused([^<]*)<.*/\1/p" merged.html)"
	says 'and the command' 'giving up'
}

part_hunts() {
	local mode
	for mode in rename read stuck ignore; do
		answers 1 "a default hunt finds the bug: $mode" 'EIO|ENOSPC|disk full' simrun hunt -j 1 -runs 600 -until-fail sh load.sh "$mode"
	done
	for mode in abort refuse; do
		succeeds "a correct store passes: $mode" simrun hunt -j 1 -runs 200 sh load.sh "$mode"
	done
}

case ${1:-} in
'') set -- rule unnamed several_unnamed two_errors short scripts option scope defaults forms aims python go rust locks asan counts ;;
soak) set -- hunts java etcd msan ;;
esac
for part; do "part_$part"; done
done_testing
