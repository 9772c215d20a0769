#!/usr/bin/env bash
# The evidence that warnings and finds show: double closes, blocked threads, fatal signals and the test's steps.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires evidence cc jq strip
cc -g -pthread -o app "$top/tests/search/finds/evidence.c"
hunt=(simrun hunt -j 1 -seed 1 -runs 2 -shrink 3 -faults none)

double_closes() {
	local both='closed a descriptor twice.*first in release_writer \(evidence.c:[0-9]+\).*then in release_reader \(evidence.c'

	answers 0 'a double close gets a warning with both stacks' "$both.*\(2 times\)" \
		simrun -json twice.json ./app thread twice twice
	equal '... and is in the JSON' \
		"$(jq -c '.double_closes[] | [.count, (.first, .second | [.stack[] | select(.own)][0].function)]' twice.json)" \
		'[2,"release_writer","release_reader"]'
	answers 0 '... also in a hunt that passes' "^warning: .*$both" "${hunt[@]}" ./app thread twice
	succeeds 'a single double close beside a repeated one' simrun -json both.json ./app thread twice twice reverse
	says '... leaves the warning of the repeated one' "$both"
	silent '... gets none of its own' 'first in release_reader'
	equal '... but is in the JSON' "$(jq -c '[.double_closes[].count]' both.json)" '[2,1]'
	answers 0 '... and gets one without the repetition' 'first in release_reader' simrun ./app thread twice reverse
	succeeds 'a process without threads' simrun ./app twice
	silent '... gets no warning' 'twice'
	succeeds 'a process that closes a range' simrun ./app thread range
	silent '... gets no warning' 'twice'
	answers 0 'a double close before a range is still reported' "$both" simrun ./app thread twice range
	succeeds 'a dependency' simrun sh -c 'SIMRUN_NODE=db SIMRUN_DEPENDENCY=1 ./app thread twice'
	silent '... gets no warning' 'closed a descriptor'
}

closed_by_another_thread() {
	answers 1 'a second close takes a file away' 'read failed with EBADF.*another thread had closed' "${hunt[@]}" ./app other
	says '... and the find has that close' 'closed by thread [0-9]+ in release_reader '
	says '... and its victim' 'used by thread [0-9]+ in read_settings '
}

blocked_threads() {
	local stuck='waited 30.0 s for .*in flush_journal \(evidence.c:[0-9]+\)'

	echo '{"forbid_output": ["WATCHDOG"]}' >forbid.json
	answers 1 "a watchdog's line: the find has the blocked thread" "$stuck" "${hunt[@]}" -c forbid.json ./app thread watch
	answers 1 "a watchdog's abort()" "$stuck" "${hunt[@]}" ./app thread watch abort
	says '... and the aborting thread' '^  crash: +driver: thread [0-9]+ \(app\) got SIGABRT'
	answers 1 'a process that its watchdog has killed' "db thread .* had $stuck" \
		"${hunt[@]}" sh -c 'SIMRUN_NODE=db ./app thread watch watch & sleep 30.01; kill -9 $!; simrun fail stuck'
	answers 1 'a failure long after such a kill' '^failure 1 of' \
		"${hunt[@]}" sh -c './app thread watch watch & sleep 30.01; kill -9 $!; sleep 20; exit 1'
	silent '... does not show that thread' 'flush_journal'
	answers 1 'threads with the same stack share a line' '2 threads have this stack' \
		"${hunt[@]}" -c forbid.json ./app thread sibling watch
	answers 1 'a thread that polls' 'had polled for 5.0 s .*in await_reply ' "${hunt[@]}" timeout 5.01 ./app poll
	answers 1 'a deadlock' 'waits for a futex without a timeout, in join_stuck_thread ' "${hunt[@]}" ./app join
	answers 1 '... of a single run' 'join_stuck_thread' simrun ./app join
	silent '... has its stacks only once' 'threads at the end'
}

fatal_signals() {
	answers 1 'a crash: the find has its stack' '^ +remove_entry \(evidence.c:[0-9]+\)' "${hunt[@]}" ./app crash
	silent '... and no address if the program raised the signal' 'for address'
	answers 1 'a NULL pointer: the find has the address' 'got SIGSEGV for address 0x88 ' "${hunt[@]}" ./app null
	answers 1 "a crash deep in the C library has the program's frame" '^ +compile_pattern ' "${hunt[@]}" ./app overflow
	says '... and counts the frames left out' '^ +abort .*, and [0-9]+ more frames'
	strip -o stripped app
	answers 1 '... as offsets in a stripped file' '^ +stripped\+0x[0-9a-f]+$' "${hunt[@]}" ./stripped crash
	answers 1 "... and of a script's command" '^ +remove_entry ' "${hunt[@]}" sh -c './app crash; simrun fail broken'
}

test_steps() {
	mkdir -p templates/shop
	printf '#!/bin/sh\nsleep 1\n' >templates/shop/first_fill
	printf '#!/bin/sh\nsimrun event checkout\nexit 1\n' >templates/shop/singleton_driver_buy
	chmod +x templates/shop/*
	answers 1 'the timeline has the commands of templates' '== test command .*first_fill starts' \
		"${hunt[@]}" -templates templates true
	says '... and the events' '== driver reports the event .checkout'
}

# The fault decides the first of two races, which another schedule can do as well.
race_without_fault() {
	exits 0 'two races pass with the plainest schedule' simrun -sched fifo ./app race
	exits 1 '... and fail if a fault delays one thread' \
		simrun -sched fifo -fault delay:node=driver,at=0,call=getuid,by=1ms,for=500us ./app race
	answers 1 '... but shrinking reports a race' 'preempted|runs first|is delayed|depends on' simrun shrink .simrun/seed-1
	cp "$out_file" shrunk.txt
	equal '... without the fault' "$(jq '.faults | length' "$(sed -n 's/^reproduce: .* replay //p' shrunk.txt)/result.json")" 0
}

# No schedule fails without this fault, so the find keeps it.
race_with_fault() {
	local fault=(-fault 'delay:node=driver,at=0,call=getgid,by=2s,for=1s')

	exits 1 'a race that needs a fault' simrun -sched fifo "${fault[@]}" ./app thread twice late
	answers 1 '... points to the double close of its run' 'suspect the closed descriptor' simrun shrink .simrun/seed-1
	exits 1 'the same race without a double close' simrun -sched fifo "${fault[@]}" ./app thread late
	answers 1 '... depends on thread order' 'depends on thread order' simrun shrink .simrun/seed-1
	silent '... and has no such line' 'suspect the closed descriptor'
}

sites_after_atomics() {
	succeeds 'a thread profile' simrun -thread-profile own -keep ./app thread watch
	holds '... has the instruction after an atomic one of the C library' \
		"$(jq '[.profile.sites[] | select(.after and .after.address > .place.address)] | length' .simrun/seed-1/threads.json) > 0"
	equal '... and no such location for other sites' \
		"$(jq -c '[.profile.sites[] | select(.after) | .place.kind] | unique' .simrun/seed-1/threads.json)" '["atomic"]'
}

service_output() {
	local outage=(-fault 'crash:node=db,at=1500ms,downtime=6s') page
	local test='for node in db api relay ledger; do SIMRUN_NODE=$node /usr/bin/python3 -S worker.py $node & done
		sleep 12; [ "$(wc -l <starts)" = 1 ] || simrun fail "the ledger is wrong"'

	cp "$top/tests/search/finds/worker.py" .
	answers 1 'a single run shows an error before rarer lines' 'ledger \| ERROR dead-lettering' \
		simrun -seed 1 "${outage[@]}" sh -c "$test"
	equal '... and no more refused connections than fit beside it' "$(grep -c 'connection refused' "$out_file")" 2
	answers 1 'so does a retest' 'ledger \| ERROR dead-lettering' simrun retest -runs 2 -env POOR=1 seed-1
	silent '... which leaves out an error that the run without faults logs too' 'insufficient funds'
	answers 1 'and a hunt' 'ledger \| ERROR dead-lettering' "${hunt[@]}" -shrink 0 "${outage[@]}" sh -c "$test"
	silent '... which hides the threads of nodes that are working' 'threads at the end'
	page=$(sed -n 's/^  page: *//p' "$out_file")
	says "the run's page has them" '<pre id="find-text">.*threads at the end.*relay waits for' "$page"
	capture simrun replay -messages all "${page%/*}"
	says '... also after it is built again' '<pre id="find-text">.*threads at the end.*relay waits for' "$page"
	rm "$page"
	capture simrun export -html "${page%/*}"
	says '... or deleted and exported' '<pre id="find-text">.*threads at the end.*relay waits for' "$page"
}

double_closes
closed_by_another_thread
blocked_threads
fatal_signals
test_steps
race_without_fault
race_with_fault
sites_after_atomics
service_output
done_testing
