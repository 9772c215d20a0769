#!/usr/bin/env bash
# Symptoms, uncaught panics, forbidden lines, restart policies and hints. Arguments: the parts to run.
# shellcheck disable=SC2016,SC2317
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
outputs=$top/tests/unit/result/outputs
programs=$top/tests/commands/symptoms/programs
run=(simrun -faults none -timeout 5m)
python=/usr/bin/python3

# Prints a member of each symptom of the last run with seed 1.
symptoms() { # MEMBER
	"$python" -c 'import json, sys; print(*(s.get(sys.argv[1]) for s in json.load(sys.stdin)["symptoms"]), sep="|")' \
		"$1" <.simrun/seed-1/result.json
}

# Runs a shell command as the node db, and lets the driver outlive it. If db exits with an error that is no crash, the run
# fails with the class exit.
node() { # PANICS COMMAND
	capture "${run[@]}" -panics "$1" sh -c 'simrun start db -- sh -c "$0" & sleep 5' "$2"
	echo "status $?" >>"$out_file"
}

# A Go program's report and exit status, from a process of its own.
cat >panics <<END
#!/bin/bash
echo "\$(<"$outputs/go-map.txt")" >&2
exit 2
END
chmod +x panics
panic='panic: assignment to entry in nil map in main\.\(\*Store\)\.Recover \(main\.go:12\)'
stayed_down='^exit: db exited with status [12] and stayed down'

part_panics() {
	local command
	node warn 'exec ./panics'
	equal '-panics warn accepts it' "$(grep -aoE '^PASS seed|^status [0-9]+$' out | xargs)" 'PASS seed status 0'
	says 'its warning shows the panic' "node db crashed: $panic; -panics fail"
	for command in 'exec ./panics' './panics 2>log' './panics 2>/dev/null; exit 1' './panics 2>&1 | cat' './panics; echo done'; do
		node fail "$command"
		failed_with "a panic is a crash: $command" "db: $panic"
	done
	says 'run.json records the option' '"panics": *"fail"' .simrun/seed-1/run.json
	answers 1 'the crash replays' "db: $panic" simrun replay .simrun/seed-1
	for command in './panics; exec sh -c "exit 2"' './panics; sh -c "exit 2"' './panics; sleep 60' "cat $outputs/go-map.txt >&2; exit 1"; do
		node fail "$command"
		says "no crash: ${command//$outputs/}" '^PASS seed|reason: db exited with status [12] and stayed down'
	done
	answers 1 'a hunt fails by default' "$panic" simrun hunt -runs 1 -shrink 0 sh -c 'SIMRUN_NODE=db ./panics & sleep 1'
	exits 0 'a hunt with -panics warn' simrun hunt -panics warn -runs 1 sh -c 'SIMRUN_NODE=db ./panics & sleep 1'
}

part_python() {
	echo '{}["state"]' >raises.py
	printf 'import sys, traceback\ntry:\n    1 / 0\nexcept Exception:\n    traceback.print_exc()\n    print("giving up", file=sys.stderr)\n    sys.exit(1)\n' >handles.py
	printf 'import signal, time\nsignal.signal(15, lambda *_: 1 / 0)\ntime.sleep(60)\n' >stops.py
	printf 'import socket\ns = socket.create_server(("", 8080))\n1 / 0\n' >serves.py
	node fail "$python -S raises.py 2>/dev/null"
	failed_with 'an uncaught exception is a crash' "db: KeyError: 'state' in <module> \(raises.py:1\)"
	node fail "$python -S handles.py"
	failed_with 'a handled exception is none' "$stayed_down"
	sed -i '/giving up/d' handles.py
	node fail "$python -S handles.py"
	failed_with 'also if its traceback is the last output' "$stayed_down"
	sed -i 's|1 / 0|raise ExceptionGroup("tasks", [ValueError()])|' handles.py
	node fail "$python -S handles.py"
	failed_with 'and if it is a group' "$stayed_down"
	echo 'raise ExceptionGroup("tasks", [ValueError()])' >group.py
	node fail "$python -S group.py"
	failed_with 'an uncaught group is a crash' 'crash: db: '
	printf 'import sys, traceback\nsys.excepthook = lambda *error: sys.__excepthook__(*error)\n1 / 0\n' >hooked.py
	node fail "$python -S -m hooked"
	failed_with "an uncaught one is a crash also through the program's hook" 'db: ZeroDivisionError'
	node fail "$python -S serves.py; sleep 60"
	failed_with "a server's exception is a crash, although its wrapper goes on" 'db: ZeroDivisionError'
	exits 0 'an interpreter that a stop fault ends' simrun -v -panics fail -faults none -fault stop:node=db,at=2s \
		sh -c "SIMRUN_NODE=db $python -S stops.py & sleep 3"
	says 'that interpreter has printed a traceback' 'db *\| ZeroDivisionError'
	# From 3.13 on, a note is a write of its own, as the next line of a program that has handled the exception is.
	printf 'error = KeyError("state")\nerror.add_note("while loading")\nraise error\n' >noted.py
	node fail 'python3 -S noted.py'
	failed_with 'an exception with a note is a crash' "db: KeyError: 'state' in <module> \(noted.py:3\)"
	node fail "$python -S -c \"\$(cat noted.py)\""
	failed_with 'also without source lines' "db: KeyError: 'state'"
	printf 'import atexit, sys\natexit.register(print, "closing", file=sys.stderr)\n1 / 0\n' >closes.py
	node fail 'python3 -S closes.py'
	failed_with 'and so is one that other output follows' 'db: ZeroDivisionError'
	node fail 'python3 -S handles.py'
	failed_with 'the default Python has handled exceptions too' "$stayed_down"
}

# With an argument, the program panics. Without one, it prints a stack trace and later exits with an error.
twins() { # NAME SYMPTOM COMMAND...
	local script='SIMRUN_MAY_EXIT=1 simrun start db -- "$@" & db=$!; (sleep 5; kill $db 2>/dev/null) & wait $db; echo "db: $?"'
	fails_with "$1: an uncaught panic" "db: $2" "${run[@]}" -panics fail sh -c "$script" sh "${@:3}" panic
	answers 0 "$1: a handled one" 'db: [12]$' "${run[@]}" -v -panics fail sh -c "$script" sh "${@:3}"
	says "$1: its stack trace was printed" 'db *\| .*no footer'
}

part_runtimes() {
	local interpreter
	exits 0 'the programs build' sh -c 'go build -o go-server "$0/server.go" && rustc --edition 2024 -o rust-server "$0/server.rs" &&
		javac -d . "$0/Server.java"' "$programs"
	twins Go 'panic: no footer in main\.load \(server\.go:12\)' ./go-server
	twins Rust 'panic: no footer \(server\.rs:3\)' ./rust-server
	twins Java '.*IllegalStateException: no footer in Server\.load \(Server\.java:4\)' java -Xint -XX:+UseSerialGC Server
	twins Node.js 'Error: no footer in load \(server\.js:3\)' node "$programs/server.js"
	for interpreter in "$python" ${OTHER_PYTHONS:-}; do # version 3.13 prints both tracebacks with the same code
		twins "$interpreter" 'ValueError: no footer in load \(server\.py:8\)' "$interpreter" -S "$programs/server.py"
	done
}

# A failure inside a standard library belongs to its caller. The copy of libstdc++ is outside the system's directories.
part_libraries() {
	local function
	have 'failures in standard libraries' g++ rustc || return 0
	mkdir lib && cp "$(g++ -print-file-name=libstdc++.so.6)" "$(g++ -print-file-name=libgcc_s.so.1)" lib
	g++ -std=c++23 -g -D_GLIBCXX_ASSERTIONS -o library "$programs/library.cc"
	for function in grow:8 publish:13 price:18; do
		exits 1 "C++: ${function%:*} fails" "${run[@]}" env LD_LIBRARY_PATH=lib ./library "${function%:*}"
		equal 'the symptom has that function' "$(symptoms function) $(symptoms location)" \
			"${function%:*} library.cc:${function#*:}"
	done
	rustc -g -o library "$programs/library.rs"
	exits 1 'Rust: an allocation fails' "${run[@]}" ./library
	failed_with 'the symptom has the reason and the caller' \
		'^symptom: SIGABRT after: memory allocation of [0-9]+ bytes failed in library::grow \(library\.rs:3\)$'
}

# Releases up to 0.9.0 named an assertion in a library's header after the library's function.
part_headers() {
	printf '%s\n' '#include <assert.h>' '#line 1 "/usr/include/shop.h"' 'static void check(int n) { assert(n); }' \
		'#line 1 "shop.c"' 'int main(void) { check(0); }' >shop.c
	cc -g -o shop shop.c
	exits 1 "an assertion in a library's header" "${run[@]}" ./shop
	equal 'its symptom has the caller' "$(symptoms function)" main
	mkdir old other && simrun pin .simrun/seed-1 new.json >/dev/null
	sed 's/failed in main/failed in check/' new.json >old/pin.json
	sed 's/failed in main/failed in other/' new.json >other/pin.json
	reports_json 2 'an older pin still accepts it' '.known == "old/pin.json"' simrun hunt -j 1 -runs 1 -known old ./shop
	exits 1 'a pin with another function does not' simrun hunt -j 1 -runs 1 -known other ./shop
}

part_deadlocks() {
	cc -g -pthread -o stuck "$programs/stuck.c"
	fails_with 'a cycle of locks' '^symptom: no thread can run: deadlock in transfer \(stuck\.c:17\) and in audit \(stuck\.c:24\)$' \
		"${run[@]}" ./stuck order
	equal 'its key has the two functions' "$(symptoms key)" 'deadlock: blocked in transfer in audit'
	exits 1 'the same cycle with a bystander' "${run[@]}" ./stuck order bystander
	equal 'it has the same key' "$(symptoms key)" 'deadlock: blocked in transfer in audit'
	exits 1 'a signal that never comes' "${run[@]}" ./stuck signal
	equal 'it has another' "$(symptoms key)" 'deadlock: blocked in await_signal'
}

part_sources() {
	exits 1 'failing tests' "${run[@]}" sh -c "cat $outputs/gtest.txt; exit 1"
	failed_with 'the report names them' '^symptom: Fruit\.Pears: Failed out of order \(g\.cc:4\)$'
	equal 'each is a symptom' "$(symptoms test)" 'Fruit.Apples|Fruit.Pears'
	exits 1 'a test before much output' "${run[@]}" sh -c "cat $outputs/gtest.txt; seq 200000; exit 1"
	equal 'it is still named' "$(symptoms location)" 'g.cc:2|g.cc:4'
	exits 1 'a sweep of failing tests' "${run[@]}" -seeds 1-2 sh -c "cat $outputs/gtest.txt; exit 1"
	equal 'each test is a failure of both seeds' "$(grep -cE '^ +2  exit · driver: Fruit\.' out)" 2
	exits 1 'a panic below the driver' "${run[@]}" sh -c './panics 2>/dev/null || { echo failed; exit 1; }'
	equal 'it is the symptom' "$(symptoms function)" 'main.(*Store).Recover'
	exits 1 'a client of a dead node' "${run[@]}" sh -c \
		'SIMRUN_NODE=db sh -c "sh -c \"echo no footer; exit 3\" >log; s=\$?; echo ended; exit \$s"; echo refused; exit 1'
	equal "the node's last words are the symptom" "$(symptoms text)" 'db exited with status 3: no footer'
	printf '%b\n' 'a.StartException: no start' '\tat a.B.c(B.java:1)' 'Caused by: a.IOException: no snapshot' \
		'\tat a.B.d(B.java:2)' '\t... 4 more' 'ERROR exiting' >logged
	exits 1 'a node that logs an exception' "${run[@]}" sh -c 'SIMRUN_NODE=db sed "\$q3" logged; exit 1'
	equal 'its cause is the symptom' "$(symptoms text)" 'db exited with status 3: Caused by: a.IOException: no snapshot'
	echo '{"level":"fatal","ts":12,"msg":"no peers","stacktrace":"/src/main.go"}' >logged
	exits 1 'a node that logs JSON' "${run[@]}" sh -c 'SIMRUN_NODE=db sed "\$q3" logged; exit 1'
	equal 'the symptom begins with the message' "$(symptoms text)" 'db exited with status 3: "no peers"'
	exits 1 'a script that fails' "${run[@]}" sh -c 'echo 12 keys differ; exit 1'
	equal 'the last line is the last resort' "$(symptoms key)" 'last_line: exited with status N: N keys differ'
	echo 'echo "$SIMRUN_NODE has no log"; exit 2' >replica.sh
	exits 1 'replicas that fail' "${run[@]}" -seeds 1-8 sh -c \
		'set -- east west; [ "$(od -An -N1 -tu1 /dev/urandom)" -lt 128 ] && set -- west east
		for n; do SIMRUN_NODE=$n sh replica.sh; done; exit 1'
	says 'they are one failure' '^ +8  exit · (east|west): .* has no log'
}

# Both tests fail if a node has been restarted.
part_finds() {
	cat >two.sh <<'END'
for n in a b; do SIMRUN_NODE=$n sh -c 'echo >>$SIMRUN_NODE.starts; sleep 60' & done
sleep 10
[ "$(cat a.starts b.starts | wc -l)" -gt 2 ] || exit 0
printf 'not ok 1 - apples\nnot ok 2 - pears\n'
exit 1
END
	exits 1 'a hunt in which two tests fail together' \
		simrun hunt -runs 2 -shrink 4 -faults none -fault crash:node=a,at=2s,downtime=1ms -timeout 5m sh two.sh
	equal 'they are one find' "$(grep -c '^failure 1 of 1, .*: apples fails$\|^  also:   another test fails: pears fails$' out)" 2
	local dir
	dir=$(sed -n 's/^reproduce: simrun replay //p' out | tail -n 1)
	exits 1 'retest' simrun retest -runs 3 "$dir"
	equal 'it lists both tests' "$(grep -oE '(symptom|also fail with): .*' out | xargs)" 'symptom: apples fails also fail with: pears fails'
	simrun pin "$dir" two.pin.json >/dev/null
	sed -i 's/not ok 1/ok 1/' two.sh
	answers 1 'its pin still fails when only the first test is mended' 'fails in the same way' simrun retest -runs 1 two.pin.json
	answers 1 'the second test alone is still that find' 'fails in the same way' simrun retest -runs 1 "$dir"
}

part_checker() {
	local op='{"process":0,"f":"txn","type":"%s","value":[%s]}\n' step
	for step in '["append","x",1]' '["append","x",2]' '["append","x",3]'; do
		# shellcheck disable=SC2059
		printf "$op$op" invoke "$step" ok "$step"
	done >lost.jsonl
	# shellcheck disable=SC2059
	printf "$op$op" invoke '["r","x",null]' ok '["r","x",[1]]' >>lost.jsonl
	answers 1 'the checker counts lost writes' '^problem +2 acknowledged writes are lost, or the last read is stale$' \
		simrun check -model list-append -consistency strict-serializable -json check.json lost.jsonl
	says 'its verdict keeps its line' '^FAIL +history of 4 transactions is not strict-serializable: G'
	says 'its JSON has the headline' '"headline":"2 acknowledged writes are lost, or the last read is stale"' check.json
	# shellcheck disable=SC2059
	printf "$op$op" invoke '["append","x",4]' ok '["append","x",4]' invoke '["r","x",null]' ok '["r","x",[1,4]]' |
		cat lost.jsonl - >went-on.jsonl
	answers 1 'a list that went on without them shows the loss' '^problem +2 acknowledged writes are lost$' \
		simrun check -model list-append -consistency strict-serializable went-on.jsonl
	echo '{"checker": {"model": "list-append", "consistency": "strict-serializable"}}' >lost.json
	exits 1 'a run with that history' "${run[@]}" -c lost.json sh -c 'cat lost.jsonl >>"$SIMRUN_OUTPUT"'
	equal 'the key names only the model' "$(symptoms key)" 'checker: model list-append'
}

part_forbidden() {
	echo '{"forbid_output": ["panic:"]}' >forbid.json
	fails_with 'a forbidden line' ' printed a forbidden line .it matches "panic:"' "${run[@]}" -c forbid.json sh -c \
		"while read -r line; do echo \"\$line\"; done <$outputs/go-map.txt; sleep 1; echo later"
	says 'the stack trace is kept' 'main\.go:18' .simrun/seed-1/output/driver
	silent 'the run ends after it' later .simrun/seed-1/output/driver
	fails_with 'the verdict stands if the driver then passes' 'forbidden line' "${run[@]}" -c forbid.json sh -c 'echo panic: x; echo y'
	drop_behaviours .simrun/seed-1 AWAITS_STACK_TRACE
	capture simrun replay .simrun/seed-1
	says 'a run without the recorded option shows the line' 'panic: x'
	silent 'and ends at once' '^y$|\| y$'
	fails_with 'a node that never stops printing' 'forbidden line' "${run[@]}" -c forbid.json sh -c 'while :; do echo panic: x; done'
}

# Runs a node that exits with STATUS, and prints how often it was started.
starts() { # STATUS OPTION...
	capture "${run[@]}" sh -c 's=$1; shift; simrun start db "$@" -- sh -c "echo x >>log; exit $s" & sleep 3.5; echo starts $(wc -l <log)' sh "$@"
	sed -n 's/^starts //p' out
}

part_restart() {
	equal 'no restart by default' "$(starts 1)" 1
	equal 'on-failure:2 restarts twice' "$(starts 1 -restart on-failure:2)" 3
	says 'a warning counts the restarts' 'node db is restarted by its policy: it exited with status 1 \(2 times\)'
	equal 'on-failure:0 has no limit, as in Docker' "$(starts 1 -restart on-failure:0)" 6
	equal 'on-failure leaves a node that succeeded' "$(starts 0 -restart on-failure)" 1
	equal 'always restarts it after each delay' "$(starts 0 -restart always -restart-delay 1s)" 4
	equal 'the default delay doubles' "$(starts 0 -restart always)" 6
	answers 0 'it grows to a minute, and a quiet period resets it' '^starts 13 16$' "${run[@]}" sh -c \
		'simrun start db -restart always -- sh -c "echo x >>log" & sleep 230; a=$(wc -l <log); simrun quiet 1s; sleep 0.5; echo starts $a $(wc -l <log)'
	answers 0 'it does not grow for a node that stays up for 10 s' '^starts 10$' "${run[@]}" sh -c \
		'simrun start db -restart always -- sh -c "echo x >>log; sleep 10" & sleep 92; echo starts $(wc -l <log)'
	answers 0 'simrun restart does not wait for it' '^starts 1$' "${run[@]}" sh -c \
		'simrun start db -restart always -- sh -c "test -e log && echo x >>log && sleep 99" & sleep 60; >log; timeout 1 simrun restart db; sleep 1; echo starts $(wc -l <log)'
	answers 0 'the script sees only the last end' '^status 7 after 3$' "${run[@]}" sh -c \
		'SIMRUN_NODE=db SIMRUN_RESTART=on-failure:2 sh -c "echo x; sleep 60 & exit 7" >log; echo status $? after $(wc -l <log)'
	answers 0 'a restarted node keeps its pipe' '^3$' "${run[@]}" sh -c \
		'simrun start db -restart on-failure:2 -- sh -c "echo x; exit 1" | wc -l'
	answers 0 'a node that the script kills stays down' '^status 137$' "${run[@]}" sh -c \
		'simrun start db -restart always -- sleep 60 & sleep 1; kill -9 $!; wait $!; echo status $?'
	answers 0 'also during the delay' '^starts 1$' "${run[@]}" sh -c \
		'simrun start db -restart always -restart-delay 2s -- sh -c "echo x >>log" & sleep 1; kill $!; wait $!; sleep 5; echo starts $(wc -l <log)'
	cat >restart.json <<'END'
{"nodes": [{"name": "db", "count": 2, "cmd": "echo x >>log; echo no footer; exit 2", "restart": "always", "restart_delay": "1s"}],
 "workload": {"name": "w", "cmd": "sleep 2.5; echo starts $(wc -l <log); exit 1"}}
END
	exits 1 'policies in simrun.json' "${run[@]}" -c restart.json
	says 'they restart each node' 'starts 6' .simrun/seed-1/result.json
	equal 'a node in a restart loop is the symptom' "$(symptoms source)" last_words
	answers 1 'they replay' 'as recorded|same hash|matches' simrun replay .simrun/seed-1
	answers 125 'an invalid variable' "SIMRUN_RESTART: invalid restart policy 'always:2'" "${run[@]}" sh -c \
		'SIMRUN_NODE=db SIMRUN_RESTART=always:2 sleep 1'
	echo '{"workload": {"name": "w", "cmd": "true", "restart": "always"}}' >bad.json
	answers 129 'a workload with a policy' 'only nodes are restarted' "${run[@]}" -c bad.json
}

heading() { # MODEL REGEX OPERATION...: each is NAME:INPUT:OUTPUT
	local op name input output
	for op in "${@:3}"; do
		IFS=: read -r name input output <<<"$op"
		echo "simrun op -json ok \$(simrun op invoke 0 $name k $input) '${output:-null}'; sleep 1"
	done >history.sh
	answers 1 "the heading of a $1 has the operations that contradict each other" "^failure 1 of 1.*: $2" \
		simrun hunt -runs 1 -shrink 0 -model "$1" sh history.sh
}

part_headings() {
	heading set 'add of 1 was acknowledged, then read returned \["2"\]' add:1 add:2 'read::["2"]'
	heading queue 'enqueue of 1 was acknowledged, then dequeue returned 2' enqueue:1 enqueue:2 'dequeue::"2"'
	heading stack 'push of 2 was acknowledged, then pop returned 1' push:1 push:2 'pop::"1"' 'pop::"2"'
}

part_hints() {
	local variables=(env GOMODCACHE=/m PYTHONPATH=/p LD_LIBRARY_PATH=/l)
	exits 1 'a failure without a toolchain' "${variables[@]}" "${run[@]}" false
	silent 'it has no hint' '^hint:'
	answers 1 'a missing module' '^hint: guests did not get your ([A-Z_]+, )*PYTHONPATH[,;]' "${variables[@]}" "${run[@]}" \
		sh -c 'echo "ModuleNotFoundError: No module named x"; exit 1'
	silent 'its hint names no other toolchain' 'GOMODCACHE|LD_LIBRARY_PATH'
	printf -- '-----BEGIN CERTIFICATE-----\n%0500d\n' 0 >cert.pem
	exits 1 'a failure after a certificate was read' "${run[@]}" -epoch @1600000000 sh -c 'cat cert.pem >/dev/null; exit 1'
	silent 'it has no hint about the date' '^hint:'
	answers 1 'a complaint about a certificate has one' '^hint: .* a certificate that may not be valid' "${run[@]}" \
		-epoch @1600000000 sh -c 'cat cert.pem >/dev/null; echo x509: not yet valid >&2; exit 1'
	answers 2 'every test skips' 'every test was skipped; .* without -env' "${run[@]}" echo '=== 2 skipped in 0.01s ==='
}

(($#)) || set -- panics python deadlocks sources finds checker headings forbidden restart hints
for part; do
	"part_$part"
done
done_testing
