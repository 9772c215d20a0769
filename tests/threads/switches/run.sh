#!/usr/bin/env bash
# Switches, thread profiles, and hunts for thread bugs.
# run.sh: the mechanisms. run.sh long: a cluster, and Rust. run.sh soak: hunts of the other bugs.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
tier=${1:-quick} programs=$top/tests/threads/switches/programs
share_with_users
out=$PWD out_file=$work/out time_limit=600
# shellcheck source=tests/threads/switches/build.sh
cd "$top" && . tests/threads/switches/build.sh && cd "$out" || exit 1

found_in() { sed -n 's/^reproduce: .* replay //p' "$out_file" | tail -n 1; }

build() { # SOURCE, relative to $top
	local status=0
	cd "$top" && build_bug "$1" >"$out_file" 2>&1 || status=1
	cd "$out" || exit 1
	return $status
}

options() {
	answers 129 'an unknown setting is refused' 'unknown setting' simrun -switch at=main,when=2 true
	answers 129 'a switch needs a location' "'at' is missing" simrun -switch hold=1ms true
	answers 129 'passes must ascend' 'before the first' simrun -switch at=main,pass=3..2 true
	answers 129 'auto stands alone' 'cannot be combined' simrun -switch auto -switch at=exit true
}

switches() {
	local line
	line=$(grep -n 'port = ' "$programs/first_writer.c" | cut -d: -f1)
	answers 1 'a source line is a location' "before the write at configure\+0x[0-9a-f]+ in first_writer.c:$line " \
		simrun -sched fifo -switch "at=first_writer.c:$line,pass=1..10" ./first_writer
	answers 0 'one held writer is not enough' '^PASS' simrun -sched fifo -switch "at=first_writer.c:$line" ./first_writer
	answers 1 'a function of libc is a location' 'deadlock' simrun -sched fifo -switch at=pthread_mutex_lock,thread=4,pass=2 ./lock_order
	answers 1 'start and exit are locations' 'before the exit of its process' \
		simrun -switch at=start,hold=1ms -switch at=exit,hold=2ms ./during_exit
	answers 2 'a location that does not exist is reported' 'switch 1 had no effect: no mapped file has' \
		simrun -switch at=no_such_function ./lock_order
	answers 2 'a line without code is reported' 'lock_order.c:1; a line needs' simrun -switch at=lock_order.c:1 ./lock_order
	answers 2 'a pass that never comes is reported' 'waits for pass 9 of add_route.*the run had 1' \
		simrun -switch at=add_route,pass=9 ./lock_order
	answers 0 'a spin loop reaches a late pass of an int3' 'no difference' \
		simrun -check -trace "events:$work/trace" -switch at=copy,pass=5000 ./spin
	says 'that pass is held' 'before the read at copy.*pass 5000' "$work/trace"
	answers 0 'the switch of another thread leaves a spin loop alone' 'no difference' simrun -accept idle-switch -check -switch at=copy,thread=3 ./spin
	answers 1 '-switch auto finds a deadlock' 'deadlock' simrun -q -switch auto -until-fail -seeds 1-50 ./lock_order
}

profiles() {
	local hash
	capture simrun ./lock_order
	hash=$(last_hash)
	capture simrun -keep -thread-profile deep ./lock_order
	equal 'a profile does not change the run' "$(last_hash)" "$hash"
	says 'the profile has the cycle of the lock order' '"lock_cycles":\[\[\[' .simrun/seed-1/threads.json
}

# The find is an ordinary run, also for a rebuilt program.
finds() {
	local dir hash source=$programs/lock_order.c
	answers 1 'a find names its switch' 'thread [0-9]+ is preempted for .* in (add_route|drop_peer) \(lock_order.c:[0-9]+\)' \
		simrun hunt -q -until-fail -runs 20 ./lock_order
	dir=$(found_in)
	answers 1 'it replays' 'the same run as recorded' simrun replay "$dir"
	hash=$(last_hash)
	capture "$top/tests/lib/load.sh" simrun replay "$dir"
	equal 'it replays under load' "$(last_hash)" "$hash"
	{ printf '\n\nint added(int x) { return 3 * x; }\n' && cat "$source"; } >"$work/lock_order.c"
	gcc -O0 -g -pthread -o lock_order "$work/lock_order.c"
	capture simrun replay "$dir"
	says 'its switch follows the code into a rebuilt program' '^FAIL.*deadlock'
	echo 'int main(void) { return 0; }' | gcc -x c -o lock_order -
	capture simrun replay "$dir"
	says 'a switch whose code is gone is reported' 'switch 1 had no effect'
	gcc -O1 -g -pthread -o lock_order "$source"
}

# Without the methods for them, these take hundreds of runs.
deep_bugs() {
	local seed
	for seed in 1 2 3; do
		answers 1 "six handovers before three other threads run, seed $seed" '^failure 1.*stage != STEPS' \
			simrun hunt -q -until-fail -shrink 0 -seed $seed -runs 300 ./hand_over
	done
	answers 1 'a race of processes inside a system library is found early, and explained' \
		'meanwhile (reads|writes) .* through rand_r' simrun hunt -q -until-fail -runs 100 ./shared_seed
}

ordinary_user() {
	[ "$(id -u)" = 0 ] || return 0 # the whole suite runs as one
	mkdir -m 777 "$work/user"
	cp lock_order "$work/user"
	(cd "$work/user" && TMPDIR=/tmp setpriv --reuid 65534 --regid 65534 --clear-groups simrun hunt -q -until-fail -runs 20 ./lock_order >"$out_file" 2>&1)
	says 'an ordinary user finds the deadlock' '^failure 1 .*deadlock'
}

cluster() {
	answers 1 'a race inside a node is found among faults' 'is preempted .*first_writer.c:[0-9]+' simrun hunt -q -until-fail -runs 1500 -shrink \
		10 sh -c 'SIMRUN_NODE=n1 ./first_writer & SIMRUN_NODE=n2 sleep 1 & wait'
	answers 1 'and replays' 'the same run as recorded' simrun replay "$(found_in)"
}

rust() {
	command -v rustc >/dev/null || { skip 'Rust' 'rustc is not installed' && return; }
	build tests/threads/switches/programs/seats.rs || { not_ok 'seats builds' <"$out_file" && return; }
	answers 1 "a race in a closure that Rust inlined is found early" '^failure 1' simrun hunt -q -until-fail -runs 50 "${race[@]}"
}

hunt_bug() { # SOURCE RUNS_OF_THE_TWIN
	local name
	name=$(bug_name "$1")
	if ! build "$1"; then
		if [ -s "$out_file" ]; then not_ok "$name builds" <"$out_file"; else skip "$name" 'its compiler is not installed'; fi
		return
	fi
	answers 1 "$name is found" '^failure 1' simrun hunt -q -until-fail -runs 500 "${race[@]}"
	answers 1 "$name replays" 'the same run as recorded' simrun replay "$(found_in)"
	[ ${#correct[@]} = 0 ] || answers 0 "$name: the correct twin passes $2 runs" "$(all_pass "$2")" simrun hunt -q -runs "$2" "${correct[@]}"
}

for name in lock_order first_writer during_exit hand_over shared_seed; do
	build "tests/threads/switches/programs/$name.c" || { show "$out_file" && exit 1; }
done
gcc -O2 -fcf-protection=none -g -pthread -o spin "$programs/spin.c" || exit 1
case $tier in
long)
	cluster
	rust
	done_testing
	;;
quick)
	options
	switches
	profiles
	finds
	deep_bugs
	ordinary_user
	;;
esac
for src in $(cd "$top" && bug_sources); do
	case $src in
	*/shared_mapping.c | */during_exit.c | */start_order.go) [ "$tier" = soak ] || hunt_bug "$src" 8 ;;
	*) [ "$tier" != soak ] || hunt_bug "$src" 20 ;;
	esac
done
done_testing
