#!/usr/bin/env bash
# What a find shows: exceptions, the tests of one run, the messages and syscalls that faults hit, and what they leave behind.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
app="python3 -uIS $top/tests/search/finds/shown.py"
server="SIMRUN_NODE=db $app serve & sleep 0.5;"
hunt=(simrun hunt -j 1 -seed 1 -runs 2 -faults none)
out_file=$work/out

find_dir() { sed -n 's/^reproduce: .* replay //p' "$out_file" | tail -n 1; }

pin_find() { # FILE
	simrun pin "$(find_dir)" "$1" >/dev/null
}

tests_of_one_run() {
	local crash=("${hunt[@]}" -shrink 3 -fault 'crash:node=db,at=1s,downtime=1ms')

	mkdir one all
	answers 1 'two tests fail in one find' '^failure 1 of 1, .*test_a' \
		"${crash[@]}" -junit "$work/junit" -finds "$work/finds" sh -c "$server $app suite"
	says 'which names the other' '^  also: +another test fails: .*test_b'
	says 'also in JUnit' 'another test fails: .*test_b' "$work/junit"
	says 'and in JSON' '"other_tests":\["[^"]*test_b' "$work/finds"
	equal "it has the server's exception once" "$(grep -c "db | KeyError: 'no such order' in handle (shown.py:16)" "$out_file")" 1
	silent 'and no usual line or fragment' 'db \| (handles|Traceback| )'
	says "it has the failed test's request" 'driver -> db .*GET order 1'
	silent 'and nothing of a later test' 'a complaint|GET later'
	pin_find all/bug.json
	exits 1 'it is shrunk again' simrun shrink -runs 1 "$(find_dir)"
	pin_find shrunk.json
	equal 'and keeps the other test' "$(jq -c .failure.other_tests shrunk.json)" "$(jq -c .failure.other_tests all/bug.json)"
	answers 0 'its pin accepts both tests' '^known, in 1 run' "${crash[@]}" -known all sh -c "$server $app suite"
	jq 'del(.failure.other_tests)' all/bug.json >one/bug.json
	answers 1 'a pin of one test does not' '^failure 1 of 1, .*test_b' "${crash[@]}" -known one sh -c "$server $app suite"
	says 'but matches its own' '^known, in 1 run'
	answers 1 "a single run on a terminal has the server's exception" "db \\| KeyError: 'no such order' in handle" \
		python3 "$top/tests/commands/pages/on_terminal.py" 80x24 simrun "${crash[@]: -2}" sh -c "$server $app suite"
}

connections() {
	local kind

	for kind in late-message:for=2s,which=reply lost-message:which=reply; do
		answers 1 "${kind%:*}: a leak" '^  ([a-z]+:)? +left behind: connection #3 of driver to db is still open, .* at shown.py:' \
			"${hunt[@]}" -shrink 0 -fault "$kind,data=price.*of,when=3" sh -c "$server $app pool leak"
		says 'the sentence quotes the request, masked' \
			'^  faults: 1 had an effect: when driver sends "price of 2 password=\*\*\*.." to db at 3\.'
		exits 1 'a client that closes' simrun -fault "$kind,data=price.*of,when=3" sh -c "$server $app pool"
		answers 1 'is shrunk' 'sends "price of' simrun shrink -runs 1 seed-1
		silent 'and leaves nothing behind' 'left behind'
	done

	local faults=()
	for kind in 0 1 2 3 4 5 6 7; do faults+=(-fault "lost-message:data=price.of.$kind"); done
	exits 1 'eight faults' "${hunt[@]}" -shrink 0 "${faults[@]}" sh -c "$server $app pool"
	equal 'each has its message' "$(grep -c 'driver -> db .*price of [0-7] .*never arrives' "$out_file")" 8

	answers 1 'writes to a dead connection' ' 55\.[0-9]+s  driver -> db #1 +reading 11' \
		"${hunt[@]}" -shrink 0 -fault silence:data=reading.5 sh -c "$server $app stream"
	silent 'count as written, and as a use' 'never sent again|not sent in this run|left behind'
	exits 1 'a run that ends while they wait' simrun -fault silence:data=reading.5 sh -c "$server $app stream & sleep 58; simrun fail late"
	answers 1 'has them too' ' 55\.[0-9]+s .*reading 11.*stays in the send buffer' simrun replay -messages all seed-1
}

transactions() {
	local script="SIMRUN_NODE=db SIMRUN_IP=10.0.0.9 $app database & sleep 0.5; $app transaction"

	answers 1 'a silence leaves a transaction' '^  ([a-z]+:)? +left behind: .* is still in a transaction' \
		"${hunt[@]}" -shrink 0 -fault silence:data=SELECT sh -c "$script"
	answers 1 'a power loss of the server' 'driver -> db .*SELECT 1' \
		"${hunt[@]}" -shrink 0 -fault power:node=db,at=3s,downtime=20s sh -c "$script"
	silent 'ends it without a word' 'still in a transaction'
}

disk() {
	answers 1 'a failed write has its line' '^  ([a-z]+:)? +db: write fails with ENOSPC  at shown.py:[0-9]+, from' \
		"${hunt[@]}" -shrink 2 -fault errno:call=write,path=saved,errno=ENOSPC sh -c "SIMRUN_NODE=db $app save; test -s saved"
}

tests_of_one_run
connections
transactions
disk
done_testing
