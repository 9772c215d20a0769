#!/usr/bin/env bash
# Crash states by class, and during recovery, in hunts and in -explore.
#
#   run.sh        a short hunt, and -explore
#   run.sh more   the other hunts and variations
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires 'crash states' jq
${CC:-gcc} -O1 -o store "$top/tests/search/crash/store.c" || exit 1
head -c 65536 /dev/zero >data
for bug in none growth repair late; do
	echo '{"nodes": [{"name": "db", "cmd": ["./store", "'$bug'"]}], "workload": {"name": "wait", "cmd": ["sleep", "4"]}}' >$bug.json
done
explore=(-disk posix -explore crashes:2)

growth() { # SEED...
	for seed; do
		answers 1 "seed $seed: a hunt soon finds the one commit that grows the file" 'SIGABRT|shorter than' \
			simrun hunt -c growth.json -seed "$seed" -runs "${runs:-25}" -shrink 0 -until-fail -j 1
	done
}

hunts() {
	exits 1 'a hunt interrupts a recovery' simrun hunt -c repair.json -runs 150 -until-fail -j 1
	# Which series of faults the hunt meets first depends on the host's libc. The plan of -explore below has exactly two.
	says 'and needs several faults for it' '^  ([a-z]+:)? +needs [2-9] faults:$'
	answers 1 'and reaches the end of a long one' 'SIGABRT|header is gone' simrun hunt -c late.json -runs 300 -until-fail -j 1 -shrink 0
	succeeds 'the correct store passes' simrun hunt -fault-counts -c none.json -runs 80 -j 1
	says 'and the hunt says what it covered' \
		'^  pairs of a crash point and a fault: [1-9][0-9]* of [0-9]+ seen so far; in recovery, [1-9][0-9]* of [0-9]+$'
	capture simrun hunt -fault-counts -c none.json -runs 30 -j 1 -faults crash -json "$work/runs.json"
	says 'with -faults crash there are pairs' 'pairs of a crash point and a fault: [1-9]'
	equal 'but no power losses' "$(jq -sc 'map(.faults // {} | keys[]) - ["reseed"] | unique' "$work/runs.json")" '["crash"]'
}

explore_recovery() {
	answers 1 '-explore interrupts a recovery' '^FAIL db loses power again during its recovery, before ' simrun -c repair.json "${explore[@]}" -until-fail
	again=$(sed -n 's/^reproduce: //p' "$out_file" | head -n 1)
	says 'and counts those runs' '^[1-9][0-9]* further runs were aimed at a recovery$'
	answers 1 'and its command has both faults' 'the header is gone' sh -c "$again"
	exits 1 'its shrink' simrun shrink seed-1
	json_has 'keeps both' '[.faults[].applied] | add == 2' .simrun/seed-1.shrunk/plan.json
}

explore_all() {
	succeeds '-explore passes the correct store' simrun -c none.json "${explore[@]}" -j 1 -json one.json
	says 'and says what it covered' '^tested: all [0-9]+ classes of crash state, and ([0-9]+) of (more than )?\1 states; in recovery, all [0-9]+ classes$'
	capture simrun -c none.json "${explore[@]}" -j 2 -json two.json
	faults() { jq -r '[.run, .earlier_fault, .fault] | @tsv' "$1" | sort -n; }
	equal 'its states do not depend on -j' "$(faults two.json)" "$(faults one.json)"
	equal 'and none is tried twice' "$(faults one.json | cut -f2- | sort -u | wc -l)" "$(wc -l <one.json)"
}

variations() {
	${CC:-gcc} -O1 -o early_ack "$top/tests/search/crash/early_ack.c" || exit 1
	# shellcheck disable=SC2016 # the guest's shell expands it
	acks='ack=$(SIMRUN_NODE=db ./early_ack); simrun quiet 1h; [ -z "$ack" ] || [ -s log ] || simrun fail lost'
	: >log
	answers 1 '-explore finds its points after a store to a mapping' '^FAIL db loses power before fsync' \
		simrun -explore crashes -j 1 sh -c "$acks"
	answers 0 'a hunt names the stores as not tested' '^  crash states between stores to mapped files' simrun hunt -fault-counts -accept no-fault -runs 2 sh -c "$acks"
	capture simrun hunt -fault-counts -accept no-fault -runs 2 sh -c 'SIMRUN_NODE=db sh -c "echo a >f; sleep 1"; true'
	silent 'but not the mappings of libraries' 'mapped files'
	for dir in /dev/shm /tmp/hsperfdata_test; do
		succeeds "a mapping in $dir" simrun hunt -fault-counts -accept no-fault -runs 2 sh -c "mkdir -p $dir && cp -r . $dir && cd $dir || exit; $acks"
		silent 'it is no stored data' 'mapped files'
	done
	succeeds '-explore knows its fault among others' simrun -explore crashes:1 -j 1 -faults pause:rate=2/s \
		sh -c 'SIMRUN_NODE=db sh -c "echo a >f; sync f; sleep 1; echo b >f; sleep 1"; true'
	answers 2 'a state whose power loss is forbidden is no pass' '^[0-9]+ states are not tested' \
		simrun -explore crashes:1 -j 1 -faults max_down=1,clock-jump:rate=5/s -fault pause:node=a,at=100ms,for=2s \
		sh -c 'SIMRUN_NODE=a sleep 2 & sleep 1; SIMRUN_NODE=db sh -c "echo a >f"; SIMRUN_NODE=c sleep 3; true'
	succeeds '-durable setup does not disturb -check' simrun hunt -durable setup -check -runs 3 -j 1 \
		sh -c 'SIMRUN_NODE=db sh -c "echo >file; simrun setup-complete; sleep 1"; true'
}

build_server() {
	rm data
	(cd "$top/bench/deep/bugs/planted" && ./build.sh "$OLDPWD") || exit 1
}

snapshots() {
	for snapshots in off on; do
		capture simrun hunt -c lsm.json -runs 30 -j 1 -snapshots $snapshots -json $snapshots.json
	done
	equal 'the hunt has all its runs' "$(jq -r .determinism_hash on.json | wc -l)" 30
	equal 'and makes the same without snapshots' "$(jq -r .determinism_hash on.json)" "$(jq -r .determinism_hash off.json)"
}

case ${1-} in
more)
	# Only ext4 and xfs show this bug, so a first try on btrfs must not use up the pair.
	runs=50 growth 2 3 4
	hunts
	explore_all
	variations
	build_server
	snapshots
	;;
*)
	growth 1
	explore_recovery
	;;
esac
done_testing
