#!/usr/bin/env bash
# The evidence that warnings and finds show: double closes, blocked threads, fatal signals and the test's steps.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires evidence cc jq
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
	succeeds 'a process without threads' simrun ./app twice
	silent '... gets no warning' 'twice'
	succeeds 'a process that closes a range' simrun ./app thread range
	silent '... gets no warning' 'twice'
	answers 0 'a double close before a range is still reported' "$both" simrun ./app thread twice range
	succeeds 'a dependency' simrun sh -c 'SIMRUN_NODE=db SIMRUN_DEPENDENCY=1 ./app thread twice'
	silent '... gets no warning' 'closed a descriptor'
}

sites_after_atomics() {
	succeeds 'a thread profile' simrun -thread-profile own -keep ./app thread watch
	holds '... has the instruction after an atomic one of the C library' \
		"$(jq '[.profile.sites[] | select(.after and .after.address > .place.address)] | length' .simrun/seed-1/threads.json) > 0"
	equal '... and no such location for other sites' \
		"$(jq -c '[.profile.sites[] | select(.after) | .place.kind] | unique' .simrun/seed-1/threads.json)" '["atomic"]'
}

double_closes
sites_after_atomics
done_testing
