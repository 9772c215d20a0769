#!/usr/bin/env bash
# run.sh [PART...]: each promise of a workload's model has a broken store that fails, and a weaker model that lacks the
# promise accepts that store. docs/design/workloads.md has the table, and ../streams has log, watch and lock.
# SEEDS=1-20 checks that no row depends on its seed.
# shellcheck disable=SC2317 # parts are called by name
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
out_file=$work/out
${CC:-gcc} -O1 -pthread -I"$top/sdk/c" -o store "$here/store.c" "$top"/sdk/c/*.c || exit 1
cat >test.sh <<'END'
SIMRUN_NODE=db ./store "$2" "$1" &
shift
exec simrun workload "$@" -targets tcp://db:7001,tcp://db:7002 -for 1s -rate 150 -within 2s
END

# Runs the workload against each of the bugs. The class and the group of every run must match the regular expression.
expect() { # 'WORKLOAD [OPTION...]' RESULT BUG...
	local bug results
	for bug in "${@:3}"; do
		rm -f runs.json
		# shellcheck disable=SC2086 # the workload has options
		capture simrun -q -j 1 -seeds "${SEEDS:-1-1}" -faults none -json runs.json sh test.sh "$bug" $1
		results=$(jq -r --arg wanted "^($2)" 'select(.seed) | if .verdict == "pass" then "pass" else "\(.class): \(.group)" end |
			if test($wanted) then "as expected" else . end' runs.json | sort -u)
		equal "$1, $bug: $2" "$results" 'as expected'
	done
}

invalid=linearizability
lost='liveness: an acknowledged write never appears'
behind='liveness: a target does not catch up'
unwritten='assert: a read returned a value that no client wrote'
stopped='liveness: no target accepts a write'

part_register() {
	local model
	expect register pass none
	expect register "$invalid" drops denies stale invents
	expect 'register -clients 1' "$invalid" always-swaps
	expect register "$behind" replica
	expect register 'liveness: a type of request no longer works' never-swaps
	expect register "$stopped" stops
	for model in register kv causal-register; do
		expect "register -model $model" pass none
		expect "register -model $model" "$invalid" drops denies stale invents
	done
	expect 'register -model causal-register' "$behind" replica
}

part_kv() {
	local model
	for model in register kv; do
		expect "kv -model $model" pass none
		expect "kv -model $model" "$invalid" drops denies stale keeps-keys
	done
	expect kv 'assert: a read returns a damaged value' truncates
	expect kv "assert: a read returns another key's value" other-key
	expect kv "$behind" replica
	expect kv "$stopped" stops
}

part_set() {
	expect set pass none
	expect set "$invalid" drops denies twice stale invents
	expect set "$stopped" stops
	expect 'set -model set-full' pass stale
	expect 'set -model set-full' "$invalid" drops denies twice invents
	expect 'set -model set-full' "$behind" replica
	expect 'set -model set-final' pass twice
	expect 'set -model set-final' "$invalid" drops denies
	expect 'set -model set-final' "$unwritten" invents
	expect 'set -model set-final' "$behind" replica
}

part_counter() {
	local model
	for model in counter counter-bounds; do
		expect "counter -model $model" pass none
		expect "counter -model $model" "$invalid" drops denies twice stale invents
	done
	expect counter "$stopped" stops
	expect 'counter -model counter-final' pass none
	expect 'counter -model counter-final' "$invalid" drops denies twice
	expect 'counter -model counter-final' "$unwritten" invents
	expect 'counter -model counter-final' "$behind" replica
}

part_queue() {
	expect queue pass none
	expect queue "$invalid" drops denies denies-dequeue invents twice redelivers reorders hides
	expect queue "$stopped" stops
	expect 'queue -model total-queue' "$invalid" drops denies denies-dequeue invents
	expect 'queue -model total-queue' pass twice redelivers reorders hides
}

part_transactions() {
	local name
	for name in list-append rw-register; do
		expect "$name" pass none
		expect "$name" isolation stale
		expect "$name" "$stopped" stops
		expect "$name -consistency serializable" pass stale
		expect "$name -consistency serializable" isolation write-skew
		expect "$name -consistency snapshot-isolation" pass write-skew
		expect "$name -consistency snapshot-isolation" isolation lost-update
		expect "$name -consistency read-atomic" 'isolation: .*fractured-read' fractured
		expect "$name -consistency read-atomic" 'isolation: .*internal' own-writes
		expect "$name -consistency read-committed" pass lost-update
		expect "$name -consistency read-committed" 'isolation: .*G1a' denies
		expect "$name -consistency read-committed" 'isolation: .*G1b' intermediate
		expect "$name -consistency read-committed" 'isolation: .*garbage-read' invents
		expect "$name -consistency read-committed" "$behind" replica
	done
	name='list-append -consistency read-committed'
	expect "$name" "isolation|$lost" drops partial
	expect "$name" 'isolation: .*duplicate-elements' twice
	expect "$name" isolation reorders
	# Only the last write of a register is certain to show, so this needs many keys.
	expect 'rw-register -consistency read-committed -keys 100' "isolation|$lost" drops partial
}

part_bank() {
	expect bank pass none stale
	expect bank "$lost" drops denies twice
	expect bank 'isolation: .*wrong-total' one-sided fractured
	expect bank 'isolation: .*negative-value' overdraws
	expect bank "$behind" replica
	expect bank "$stopped" stops
}

part_ids() {
	expect ids pass none
	expect ids "$invalid" repeats
	expect ids "$stopped" stops
}

[ $# -gt 0 ] || set -- register kv set counter queue transactions bank ids
for part; do "part_$part"; done
done_testing
