#!/usr/bin/env bash
# run.sh [long|soak|PART...]: the fill and the large values of simrun workload, and how a hunt uses them.
# shellcheck disable=SC2317 # parts are called by name
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
out_file=$work/out
python=/usr/bin/python3
requires 'aged stores' $python
cp "$here/store.py" . || exit 1
# The fixed rate keeps a hunt from multiplying the load, which would triple the cost of its runs.
cat >test.sh <<END
#!/bin/sh
SIMRUN_NODE=db \${UNDER-} $python -S -B store.py serve &
name=\$1 && shift
simrun workload "\$name" -targets tcp://db:7001 -for 3s -rate 20 "\$@"
END
cat >own.sh <<END
#!/bin/sh -e
SIMRUN_NODE=db $python -S -B store.py serve &
$python -S -B store.py fill
simrun setup-complete
$python -S -B store.py check
END
chmod +x test.sh own.sh
calm=(simrun -faults none)
# These two hunts have no large values and no idle connections, which the parts sizes and connections test.
small=(-env SIMRUN_VALUE_SIZE=0)
hunt=(simrun hunt -j 1 -seed 1 -for 1h -runs 70 -faults crash -json runs.json "${small[@]}")
# A hunt for the tests of the probe alone. Its runs restart nothing, so they are cheap, and five of them follow the probe.
pauses=(simrun hunt -j 1 -seed 1 -for 1h -faults pause:for=10ms..100ms -json runs.json)
probe=("${pauses[@]}" -runs 34 "${small[@]}")
large=(-env SIMRUN_VALUE_SIZE=1000000)

# Prints how many of the last hunt's runs had a fill.
aged_runs() { jq -s 'map(select(.age.SIMRUN_FILL)) | length' <runs.json; }
# Prints the different values that a variable has had in the last hunt's runs, from the greatest on.
doses() { jq -rs --arg name "$1" 'map(.age[$name] // empty | tonumber) | unique | reverse | join(" ")' <runs.json; }
# Prints the guests' variables that age the store in a run directory.
age_of() { jq -r '[.environment[] | select(test("^SIMRUN_(FILL|AGE|VALUE_SIZE|IDLE_CONNECTIONS)=[^0]"))] | join(" ")' "$1/run.json"; }
failed_run() { find .simrun -maxdepth 1 -name 'hunt-1-*' | head -1; }

part_fill() {
	local name crash=(-fault 'crash:node=db,event=setup_complete,lag=1s,downtime=10ms')
	for name in kv list-append log queue; do
		local test=(-env SEGMENT=3000 "${crash[@]}" ./test.sh "$name")
		[ "$name" != kv ] || test[1]=SEGMENT=4000000
		succeeds "$name: a correct store passes with a fill" simrun "${test[@]}" -fill 200
		succeeds "$name: a lost segment needs the fill" simrun -env BUG=forgets "${test[@]}"
		fails_with "$name: and fails with it" '(linearizability|isolation|liveness)' simrun -env BUG=forgets "${test[@]}" -fill 200
	done
	fails_with 'an exception during the fill is a failure' OverflowError "${calm[@]}" -env BUG=raises ./test.sh kv -fill 99
	succeeds '-fill 0 wins over the variable' "${calm[@]}" -env BUG=raises -env SIMRUN_FILL=99 ./test.sh kv -fill 0
	exits 125 'an invalid variable' "${calm[@]}" -env SIMRUN_AGE=old ./test.sh kv
	exits 129 'a workload without a fill' simrun workload set -fill 1 -- cat
	exits 129 'an invalid fill' simrun workload kv -fill 1G -- cat
	jq -n --arg store "$python -S -B store.py serve" '{nodes: [{name: "db", cmd: $store}], duration: "1s",
		workload: {name: "client", generate: {name: "kv", targets: ["tcp://db:7001"], fill: 99}}}' >short.json
	succeeds 'the duration does not limit the fill' "${calm[@]}" -c short.json
}

part_payloads() {
	local name
	for name in kv log queue; do
		succeeds "$name: a correct store passes with large values" "${calm[@]}" "${large[@]}" ./test.sh "$name" -for 1s
		fails_with "$name: a cut one is found" 'damaged value' "${calm[@]}" "${large[@]}" -env BUG=cuts ./test.sh "$name"
	done
	succeeds 'a store may ignore the payload' "${calm[@]}" "${large[@]}" -env IGNORE=1 ./test.sh log -for 1s
	exits 125 'an invalid size' "${calm[@]}" -env SIMRUN_VALUE_SIZE=1M ./test.sh kv
}

part_sizes() {
	rm -rf .simrun
	exits 1 'a short hunt finds a bug of large values' "${pauses[@]}" -runs 20 -until-fail -env BUG=overflows ./test.sh kv
	equal 'and shrinking halves them' "$(age_of "$(failed_run)")" SIMRUN_VALUE_SIZE=250000
	fails_with 'a hang after a refusal is a find' liveness "${pauses[@]}" -runs 14 -until-fail -shrink 0 -env BUG=chokes \
		-env LIMIT=600000 ./test.sh kv
	succeeds 'a store may refuse them' "${pauses[@]}" -runs 17 -for 20s -env SIMRUN_IDLE_CONNECTIONS=0 -env LIMIT=300000 ./test.sh kv
	equal 'the hunt then halves them' "$(doses SIMRUN_VALUE_SIZE)" '1000000 500000 250000'
	says 'and says what the store has accepted' '^note: not tested: larger values \(the store accepted 250 kB'
	equal 'a fill that takes over a fifth of the hunt is left out' "$(aged_runs)" 0
	# One key and few reads: the next write replaces a large value before a read of the load meets it.
	succeeds 'a store may accept more than it can return' "${pauses[@]}" -runs 17 -for 20s -env SIMRUN_IDLE_CONNECTIONS=0 \
		-env READ_LIMIT=450000 ./test.sh kv -keys 1 -clients 1 -write-percent 95
	equal 'the hunt then halves the values too' "$(doses SIMRUN_VALUE_SIZE)" '1000000 500000 250000'
}

part_early_fill() {
	rm -rf .simrun
	exits 1 'a long hunt fills the store' "${pauses[@]}" -runs 9999 -until-fail -shrink 0 -env BUG=raises \
		-env SEGMENT=20000000 -env SIMRUN_IDLE_CONNECTIONS=0 ./test.sh log
	holds 'within its first twenty runs' "$(jq -s length <runs.json) <= 20"
}

part_connections() {
	local short=("${pauses[@]}" -runs 18 -until-fail -shrink 0)
	exits 1 'a short hunt finds a bug of many connections' "${short[@]}" -env BUG=selects ./test.sh kv
	equal 'with 1,100 of them' "$(doses SIMRUN_IDLE_CONNECTIONS)" 1100
	succeeds 'a store may refuse them' "${short[@]}" -env CLIENTS=600 ./test.sh kv
	equal 'the hunt then halves them' "$(doses SIMRUN_IDLE_CONNECTIONS)" '1100 550'
	succeeds 'it may refuse those of the user too' "${short[@]}" -runs 14 -env CLIENTS=20 -env SIMRUN_IDLE_CONNECTIONS=30 ./test.sh kv
	equal 'which says nothing about large values' "$(doses SIMRUN_VALUE_SIZE)" 1000000
	says 'and the pass counts them' 'idle connections \(the server closed 1[0-9] of 30'
}

part_reports() {
	succeeds 'a client may ignore the payload' "${pauses[@]}" -runs 14 ./test.sh log -- "$python" -S -B store.py strip
	says 'the pass then lacks large values' '^note: not tested: large values \(the client does not pass'
	says 'and idle connections' 'only the built-in clients'
	reports_json 2 'a refused -fill is named as such' 'any(.gaps[]; .name == "failed-writes")' \
		"${calm[@]}" -env LIMIT=30000 ./test.sh kv -fill 5 -for 1s
}

part_restart() {
	fails_with 'large values get an early restart' 'damaged value' simrun hunt -j 1 -seed 1 -runs 14 -faults crash -until-fail \
		-shrink 0 -env BUG=truncates -env SIMRUN_IDLE_CONNECTIONS=0 ./test.sh queue -write-percent 90
}

part_size() {
	rm -rf .simrun
	exits 1 'a hunt finds the loss of a full segment' "${hunt[@]}" -until-fail -shrink 0 -env BUG=forgets ./test.sh kv
	equal 'the fill ends nine writes before the second segment' "$(age_of "$(failed_run)")" SIMRUN_FILL=48
	exits 0 'the find can be pinned' simrun pin -o lost.pin.json "$(failed_run)"
	exits 1 'and its retest has the fill' simrun retest -runs 1 lost.pin.json
}

part_time() {
	rm -rf .simrun
	exits 1 'a hunt finds a loss by a timer that needs a full segment' "${hunt[@]}" -until-fail -shrink 0 -env BUG=merges ./test.sh kv
	equal "its store has the probe's whole fill" "$(age_of "$(failed_run)" | grep -c 'SIMRUN_FILL=1300')" 1
}

part_correct() {
	succeeds 'a correct store passes' "${hunt[@]}" ./test.sh kv
	holds 'it has had aged runs, but fewer than a third' "$(aged_runs) > 3 && $(aged_runs) < 70 / 3"
	says 'which the pass counts' ' [0-9]+ runs with an aged store' .simrun/passed.html
	succeeds 'a short hunt' "${probe[@]}" -runs 28 ./test.sh kv
	equal 'has no probe' "$(aged_runs)" 0
	succeeds 'a hunt with -fill 0' "${probe[@]}" ./test.sh kv -fill 0
	equal 'has none either' "$(aged_runs)" 0
	succeeds 'a store without new file operations' "${probe[@]}" -env SEGMENT=999999999 ./test.sh kv
	equal 'gets only the probe' "$(aged_runs)" 1
}

part_limits() {
	local failing=("${probe[@]}" -until-fail -shrink 0)
	succeeds 'a refused write leaves the status alone' "${probe[@]}" -env BUG=refuses ./test.sh kv
	equal 'and halves the fill' "$(doses SIMRUN_FILL)" '1300 28'
	says 'which the pass says' '^note: not tested: an aged store \(write [0-9]+ of the fill has failed'
	succeeds 'a limit of files that an aged load can exceed' "${probe[@]}" -max-files 5M ./test.sh kv
	equal 'ends the probe too' "$(aged_runs)" 1
	succeeds "a node's deadline is no find" "${probe[@]}" -env 'UNDER=timeout 20' ./test.sh kv
	equal 'and ends the probe after one halving' "$(aged_runs)" 2
	succeeds 'the test can declare that keys expire' "${probe[@]}" -env BUG=expires ./test.sh kv -retention any
	says 'the hunt then leaves out the idle time' '^note: not tested: idle time, after which the test fails'
	holds 'but not the fill' "$(aged_runs) > 3"
	fails_with 'an older value is no expiry' linearizability "${failing[@]}" -env BUG=reverts ./test.sh kv -retention any
	fails_with 'nor is a loss beside an older key' linearizability "${failing[@]}" -env BUG=drops ./test.sh kv -retention any
	fails_with 'a crash in the probe is a find' OverflowError "${failing[@]}" -env BUG=raises ./test.sh kv
	exits 1 'so is an exit with an error' "${failing[@]}" -finds finds.json -env BUG=exits ./test.sh kv
	equal "with the node's last words" "$(jq '.message | contains("cannot rotate")' finds.json)" true
}

part_shrink() {
	rm -rf .simrun
	exits 1 'a run with a needless fill' simrun -env BUG=unsynced -env SIMRUN_FILL=99 \
		-fault 'crash:node=db,at=4500ms,downtime=10ms' ./test.sh kv
	exits 1 'is shrunk' simrun shrink .simrun/seed-1
	equal 'to one without it' "$(jq '.environment | any(test("^SIMRUN_(FILL|AGE)="))' .simrun/seed-1.shrunk/run.json)" false
	exits 1 'a run with needlessly large values' "${calm[@]}" "${large[@]}" -env BUG=overflows -env SIMRUN_FILL=20 ./test.sh kv
	exits 1 'is shrunk too' simrun shrink .simrun/seed-1
	equal 'to the size that it needs' "$(age_of .simrun/seed-1.shrunk)" SIMRUN_VALUE_SIZE=250000
	exits 1 'a run with needless idle time' "${calm[@]}" -env BUG=cuts -env SIMRUN_FILL=20 -env SIMRUN_AGE=25h ./test.sh kv
	exits 1 'is shrunk as well' simrun shrink .simrun/seed-1
	json_has 'to one without that' '.environment | any(test("^SIMRUN_AGE=[^0]")) | not' .simrun/seed-1.shrunk/run.json
	exits 1 'a run that needs its fill' simrun -env BUG=forgets -env SEGMENT=3000 -env SIMRUN_FILL=200 \
		-fault 'crash:node=db,event=setup_complete,lag=1s,downtime=10ms' ./test.sh list-append -rate 5 -min-ops 2
	exits 1 'its shrink' simrun shrink seed-1
	equal 'keeps a fill' "$(age_of .simrun/seed-1.shrunk | grep -c SIMRUN_FILL=)" 1
}

part_hangs() {
	local failing=("${probe[@]}" -until-fail -shrink 0)
	fails_with 'a hang in the fill is a find' liveness "${failing[@]}" -env BUG=hangs ./test.sh kv
	fails_with 'so is one in the idle time' liveness "${failing[@]}" -env BUG=sleeps ./test.sh kv
	fails_with 'and a loss of all keys' linearizability "${failing[@]}" -env BUG=expires ./test.sh kv
}

part_own_timeout() {
	fails_with "a hang is a find although the client's own timeout ends each request" liveness "${probe[@]}" -until-fail -shrink 0 \
		-env BUG=hangs ./test.sh kv -clients 1 -within 10s -- "$python" -S -B store.py relay
}

part_queue_expiry() {
	succeeds 'the test can declare that elements expire' "${probe[@]}" -env BUG=trims ./test.sh queue -retention any
	says 'the hunt then leaves out the idle time' '^note: not tested: idle time, after which the test fails'
	fails_with 'a wrong order is no expiry' linearizability "${probe[@]}" -until-fail -shrink 0 -env BUG=reverses \
		./test.sh queue -retention any
}

part_expiry() {
	rm -rf .simrun
	exits 1 'a run whose keys expire' "${calm[@]}" -env BUG=expires -env SIMRUN_FILL=20 -env SIMRUN_AGE=2h ./test.sh kv -rate 5 -min-ops 2
	answers 1 'its find names the option' '-retention any' simrun shrink .simrun/seed-1
	equal 'and keeps the idle time that it needs' "$(age_of .simrun/seed-1.shrunk | grep -c SIMRUN_AGE=60m)" 1
	exits 1 'a run with that option' "${calm[@]}" -env BUG=drops -env SIMRUN_FILL=20 -env SIMRUN_AGE=2h ./test.sh kv -rate 5 -min-ops 2 \
		-retention any
	answers 1 'its find names the one for an eviction in any order' ' -fill 0' simrun shrink .simrun/seed-1
}

part_own_client() {
	rm -rf .simrun
	exits 1 'a test with its own client takes part' "${hunt[@]}" -runs 260 -until-fail -env BUG=forgets -env SEGMENT=20000 ./own.sh
	says 'and its find needs the fill' 'needs an aged store'
}

case ${1:-} in
'') set -- fill size payloads ;;
long) set -- sizes connections reports restart early_fill correct limits hangs own_timeout shrink expiry queue_expiry ;;
soak) set -- time own_client ;;
esac
for part; do "part_$part"; done
done_testing
