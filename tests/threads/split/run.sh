#!/usr/bin/env bash
# Races within one instruction: which instructions are split, when no write may be lost, and what the searches report.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
here=$top/tests/threads/split out_file=$work/out

instructions() {
	local name switches=() names
	names=$(sed -n 's/^\tX(\([a-z0-9_]*\),.*/\1/p' "$here/instructions.c")
	for name in $names; do switches+=(-switch "at=op_$name"); done
	succeeds 'every instruction is reached' simrun "${switches[@]}" ./instructions
	equal 'atomic instructions, and those that need not write, stay whole' \
		"$(sed -n 's/ whole$//p' "$out_file" | xargs)" 'shl_by_zero lock_add xchg cmp'
	equal 'the others lose the write to their operand, and no other' "$(grep -c ' split$' "$out_file")" $(($(wc -w <<<"$names") - 4))
	local hash observer
	hash=$(last_hash)
	for observer in '-thread-profile deep' '-thread-profile explain' "-coverage $work/lines.info" -check; do
		# shellcheck disable=SC2086 # an option and its argument
		capture simrun $observer "${switches[@]}" ./instructions
		equal "${observer%% /*} keeps the hash" "$(last_hash)" "$hash"
	done
}

counter_is() { # VALUE NAME CASE [SETTINGS [OPTION...]]
	answers 0 "$2" "^counter $1\$" simrun "${@:5}" -switch "at=increment${4:+,$4}" ./writers "$3"
}

writers() {
	local hash
	counter_is 1 'the write of another thread is lost' thread '' -keep
	drop_behaviours .simrun/seed-1 SPLITS_INSTRUCTIONS
	capture simrun replay seed-1
	says 'but not in a run of an earlier release' '^counter 11$'
	counter_is 1 'the write of another process is lost' process
	counter_is 1 '... of a thread that is pinned to another CPU' other-cpu
	counter_is 1 '... of a pinned thread, if the parked one can move' pinned-writer
	counter_is 1 '... of a thread that can move, if the parked one is pinned' pinned
	counter_is 1 '... with three threads on three CPUs' crowded pass=1..2 -cpus 3
	counter_is 11 'nothing is lost with three threads on two CPUs' crowded pass=1..2
	counter_is 11 '... with one CPU' thread '' -cpus 1
	counter_is 11 '... if both threads are pinned to one CPU' same-cpu
	counter_is 11 '... if a signal handler of the parked thread writes' handler
	counter_is 11 '... if the writer has stopped the process' stopped
	counter_is 11 '... if the instruction faults and is repeated' protected
	counter_is 11 '... in a stall' thread stall=5ms
	counter_is 11 '... with split=off' thread split=off
	counter_is 11 '... if the write is to the next word' neighbour
	hash=$(last_hash)
	capture simrun -switch at=increment,split=off ./writers neighbour
	equal 'a split that loses nothing keeps the hash' "$(last_hash)" "$hash"
	exits 129 'split takes on or off' simrun -switch at=main,split=no true
	exits 129 'a stall cannot split' simrun -switch at=main,stall=1s,split=on true
}

searches() {
	local line not_atomic dir
	line=$(grep -n 'mark: increment' "$here/counter.c" | cut -d: -f1)
	not_atomic="^the increment in count \(counter.c:$line\).* is not atomic"
	exits 1 'a default hunt finds the lost update' simrun hunt -q -j 1 -until-fail -runs 50 -finds finds.jsonl ./counter
	dir=$(jq -r .run_folder finds.jsonl)
	cause_says 'the find says that the increment is not atomic' "$not_atomic" "$dir"
	says 'it names both accesses' 'after it reads counter and before it writes counter' "$work/sentences"
	equal 'both sides are the line, and the remedy is proved' "$(jq -r '.[0] | "\(.key) \(.proved)"' "$dir/cause.json")" \
		"race counter.c:$line counter.c:$line true"
	replays_alike 1 'it replays' "$dir"
	capture simrun pin -o counter.pin.json "$dir"
	exits 1 'its pin fails' simrun retest -j 1 counter.pin.json
	passes_runs 30 'a hunt with one CPU passes' simrun hunt -q -j 1 -cpus 1 -runs 30 ./counter
	succeeds 'so does -preempt' simrun -q -j 1 -cpus 1 -preempt default -seeds 1-10 ./counter

	exits 1 '-switch auto finds it' simrun -q -j 1 -switch auto -until-fail -seeds 1-50 ./counter
	exits 1 '-preempt finds it' simrun -q -j 1 -preempt default -until-fail -seeds 1-200 ./counter
	dir=$(grep -o '\.simrun/seed-[0-9]*' "$out_file" | tail -n 1)
	replays_alike 1 'that run replays' "$dir" -trace "events:$work/trace"
	says 'its trace names the increment' "the increment is not atomic, at count.* in counter.c:$line " "$work/trace"
	capture simrun shrink "$dir"
	cause_says 'shrink replaces the preemptions by a switch' "$not_atomic" "$dir.shrunk"

	often_finds 'a hunt finds a race that a lost write would hide' -runs 50 ./stock
}

if [ "$(uname -m)" != x86_64 ]; then
	skip 'races within an instruction' 'they need x86-64'
else
	for name in instructions writers counter stock; do gcc -O2 -g -pthread -o "$name" "$here/$name.c" || exit 1; done
	instructions
	writers
	searches
fi
done_testing
