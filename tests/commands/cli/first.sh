#!/usr/bin/env bash
# A user's first half hour: simrun init, the hints at usual mistakes, and a failing run on a terminal.
# shellcheck disable=SC2016 # guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
here=$top/tests/commands/cli
terminal=(env NO_COLOR=1 python3 "$top/tests/commands/pages/on_terminal.py" 80x24)
cat >server.py <<'END'
import socket
print("starting", flush=True)
server = socket.create_server(("127.0.0.1", 7011))
print("elected", flush=True)
server.settimeout(1)
while True:
    try:
        server.accept()[0].sendall(b"yes\n")
    except OSError:
        pass
END
server='/usr/bin/python3 -S server.py'
web="SIMRUN_NODE=web $server &"

starter() {
	answers 0 'init suggests a hunt' 'simrun hunt \./cluster\.sh$' simrun init
	equal 'and no other step' "$(grep -c 'then run:' "$out_file")" 1
	says 'it offers the other templates' '^  simrun init -template embedded '
	sed -i 's|python3 -BS example_server.py|./server|' cluster.sh
	answers 2 'a hunt whose servers are missing stops after one run' '^1 run: 0 passed, 0 failed, 1 invalid' \
		simrun hunt -j 1 sh -c "$(sed 's/-for 5s/-setup 1s/' cluster.sh)"
	says 'it names them' '^warning: node n1 was never started'
	silent 'the configuration of init gets no note' 'note:'
	printf '#!/bin/sh\nexec /usr/bin/python3 -S "%s" "$@"\n' "$here/store.py" >server && chmod +x server
	sed -i 's/-for 5s/-for 1s/' cluster.sh && cp cluster.sh edited.sh
	answers 0 'the script works, with redirects' \
		'^[0-9]{2,} operations: [0-9]{2,} ok, .*the history has no violation' simrun -faults none ./cluster.sh
	answers 0 'so does the client program' '^[0-9]{2,} operations: [0-9]{2,} ok, .*the history has no violation' \
		simrun -faults none sh -c "$(sed 's|-http-read .*|-- ./http_client.py|' cluster.sh)"
	rm simrun.json
	answers 0 'an existing script is no error' '^kept cluster\.sh' simrun init
	exits 0 'it stays' cmp cluster.sh edited.sh
	mkdir other && cd other || exit 1
	answers 0 'init with a file' '^wrote my\.json' simrun init my.json
	equal 'it writes no script' "$(ls -I out)" my.json
	cd .. || exit 1
}

mistakes() {
	local port='^hint: driver connected to port 7012, on which nothing ever listened; web listened on 7011$'
	local hidden='is hidden; -v shows it$' waits='the script only waits for its servers'

	answers 2 'a workload with a wrong port' "$port" simrun hunt -j 1 bash -c "$web"'
		simrun workload register -setup 1s -clients 1 -targets 7012 -read "bash -c \": </dev/tcp/127.0.0.1/7012\"" -write :'
	says 'its hunt stops after one run' '^1 run: '
	answers 1 'a script with a wrong port' "$port" simrun -faults none bash -c "$web sleep 1; : </dev/tcp/127.0.0.1/7012"
	exits 1 'a script that expects a refusal' simrun -faults none \
		bash -c "$web sleep 1; : </dev/tcp/127.0.0.1/7012; : </dev/tcp/127.0.0.1/7011; false"
	silent 'it gets no hint' '^hint:'
	exits 1 'a client that is too early' simrun -faults none bash -c ": </dev/tcp/127.0.0.1/7011; $web sleep 1; false"
	silent 'its port is right' '^hint:'
	exits 1 'a script that lacks a program' simrun hunt -j 1 -json "$work/runs.json" sh -c ./missing
	equal 'no other seed is tried' "$(jq -sc 'map(.verdict)' "$work/runs.json")" '["fail"]'

	answers 0 'a log that stops at listen()' "$hidden" simrun -faults none sh -c "$server & sleep 1"
	answers 0 '-v shows it' ' \| elected$' simrun -v -faults none sh -c "$server & sleep 1"
	silent 'and needs no such line' "$hidden"

	answers 124 'a script that only waits for its server' "^simrun: $waits" \
		"${terminal[@]}" sh -c 'exec "$@" 2>&1' - simrun -faults none -timeout 5s sh -c "$web wait"
	says 'the time limit has the same hint' "^hint: $waits"

	answers 0 'a hunt without a client' '^untested: requests \(no client' simrun hunt -j 1 -runs 2 sh -c "$web sleep 1"
	succeeds 'a hunt with one' simrun hunt -fault-counts -j 1 -runs 1 bash -c "$web sleep 1; echo >/dev/tcp/127.0.0.1/7011"
	silent 'it has tested requests' 'requests \(no client'
}

screen() {
	local fails=(simrun -seed 3 -faults none -fault 'pause:node=web,at=1s,for=500ms' sh -c "$web sleep 2; echo no luck; exit 1")

	answers 1 'a failing run' '^FAIL seed 3 .* exited with status 1: no luck$' "${fails[@]}"
	clean 'it has the sentences of a find' \
		"$(said '^  faults: 1 had an effect: web .* 500 ms' '^  page: ' '^reproduce: ' '^determinism hash ' 2>&1)"
	equal 'the reason follows the output once' "$(grep -v '^reproduce: ' "$out_file" | grep -c 'no luck')" 2
	says 'it names the run directory' '^run folder: '
}

# Prints the output without the wall-clock times, and without the lines about progress.
steady_text() {
	tr -d '\r' <"$out_file" | sed -E '/^(progress: |simrun: (to watch|a run without faults))/d; s/[0-9.]+s real//; s/ (in [0-9.]+s )?\([0-9.]+( [a-z]+\/)?s\)//'
}

same_text() { # NAME STATUS ARGUMENT...
	local piped
	rm -rf .simrun
	exits "$2" "$1 in a pipe" simrun "${@:3}"
	piped=$(steady_text)
	rm -rf .simrun
	capture env TERM=dumb "${terminal[@]/%80x24/900x24}" sh -c 'exec "$@" 2>&1' - simrun "${@:3}"
	equal "$1: a terminal gets the same text" "$(steady_text)" "$piped"
}

one_text() {
	local given=(-j 1 -seed 1 -epoch 2030-01-01 -faults none -fault 'crash:node=db,at=1s,downtime=1ms')
	local db='SIMRUN_NODE=db sh -c "echo >>starts; sleep 9" & sleep 2;'
	local fails=(sh -c "$db seq 40; [ \$(wc -l <starts) = 1 ] || simrun fail lost")

	same_text 'a failing run' 1 "${given[@]}" "${fails[@]}"
	same_text 'a failing hunt' 1 hunt -runs 2 "${given[@]}" "${fails[@]}"
	same_text 'a passing hunt' 0 hunt -runs 2 "${given[@]}" sh -c "$db"
}

headings() {
	${CC:-gcc} -g -pthread -o two_locks "$here/two_locks.c" || exit 1
	answers 1 'a deadline passes' 'a call hangs' simrun hunt -j 1 -runs 1 -dependency web \
		bash -c "$web sleep 1; read -r </dev/tcp/127.0.0.1/7011; exec ./two_locks"
	equal 'threads that wait for each other come first' \
		"$(grep -A 2 'threads at the end' "$out_file" | grep -oE 'receiver|sender' | xargs)" 'receiver sender'
	printf 'def check(n):\n    assert n == 4\ncheck(3)\n' >check.py
	answers 1 "a heading has an assertion's expression" '^failure 1 .*: AssertionError: assert n == 4 in check \(check\.py:2\)$' \
		simrun hunt -j 1 -runs 1 /usr/bin/python3 -S check.py
	answers 1 "and a runner's error" '^failure 1 .*: adds up: expect\(received\)\.toBe' \
		simrun hunt -j 1 -runs 1 sh -c 'cat "$0"; exit 1' "$top/tests/unit/result/outputs/jest.txt"
}

starter
mistakes
screen
one_text
headings
done_testing
