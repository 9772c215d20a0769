#!/usr/bin/env bash
# The time model (docs/design/time.md). Every assertion is about virtual time or counts. TAP; run.sh [more|long|soak].
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
for program in busy costs naps polls refused; do
	gcc -O2 -pthread -o $program "$top/tests/guest/time/$program.c" || exit 1
done

sim() { "$simrun" -faults none -seed 1 -timeout 5m "$@" >"$out_file" 2>&1; }
# The run passes, and the number that the program prints is in the range.
prints() { # NAME MIN MAX OPTION...
	local name=$1 min=$2 max=$3 n
	shift 3
	sim "$@" && n=$(sed -n 's/^\(rounds\|took\) //p' "$out_file" | tail -n 1)
	if [ "${n:--1}" -ge "$min" ] && [ "$n" -le "$max" ]; then
		ok "$name"
	else
		not_ok "$name" "expected $min to $max: $(cat "$out_file")"
	fi
}

# The next run has the hash of the last one.
repeats() { # NAME COMMAND...
	local name=$1 first
	first=$(last_hash)
	shift
	"$@" >"$out_file" 2>&1
	equal "$name" "$(last_hash)" "$first"
}

# shellcheck disable=SC2317 # repeats calls it
replay_without_model() {
	drop_behaviours .simrun/seed-1 STARVED_WORK_TAKES_TIME ONE_RULE_FOR_BUSY_LOOPS SECOND_METER_SAMPLE FREQUENT_METER_READS CPU_TIMERS_END_LOOPS SPARSE_METER_SAMPLES && "$simrun" replay seed-1
}

refuses() { # OPTION VALUE
	answers 129 "$1 $2 is refused" 'expected a time from' simrun "$1" "$2" true
}

# The run reaches its wall-clock limit, and a hint gives this cause, or none. Where the limit finds the thread depends on
# the load of the host, so there are several attempts.
times_out() { # NAME CAUSE|none OPTION...
	local name=$1 cause=$2 limit said
	shift 2
	for limit in 1s 2s 4s 8s; do
		sim -timeout $limit "$@"
		[ $? = 124 ] || break
		said=$(sed -n 's/^hint: .* does not count computation as virtual time \(.*\); if .*/\1/p' "$out_file")
		if [ "${said:-none}" = "$cause" ]; then
			ok "$name"
			return
		fi
	done
	not_ok "$name" "$(cat "$out_file")"
}

quick() {
	# A piece is about half a millisecond of work, and the first second of work is free.
	prints 'computation between clock reads takes time' 1500 4000 ./busy compute 100

	prints '-syscall-cost' 5000 5010 -syscall-cost 5us ./costs syscalls 1000
	prints 'syncs are free by default' 20 30 ./costs syncs 10
	prints '-disk-cost: a buffered write is free' 10 20 -disk-cost 2ms ./costs writes 10
	prints '-disk-cost: O_DSYNC' 20000 20100 -disk-cost 2ms ./costs sync-writes 10
	prints '-disk-cost: a signal does not shorten a sync' 20000 20100 -disk-cost 2ms ./costs signalled-syncs 10
	prints '-disk-cost: other threads run meanwhile' 2000 2200 -disk-cost 2ms ./costs parallel-syncs 4
	prints '-disk-cost: fsync' 20060 20100 -keep -syscall-cost 3us -disk-cost 2ms ./costs syncs 10
	repeats 'a replay has the recorded costs' "$simrun" replay seed-1
	refuses -syscall-cost 0ns
	refuses -syscall-cost 5
	refuses -disk-cost -1ms
	refuses -disk-cost forever

	for how in sleep absolute poll futex; do
		prints "a loop of very short waits gets timer slack: $how" 1900 2100 ./naps $how 50 100
	done
	prints 'a longer sleep stays exact' 980 1000 ./naps sleep 100000 100
	prints 'a thread can lower its slack' 1600 2100 ./naps sleep 50 10 5000
	prints 'a poll without a timeout has none' 900 1000 ./naps poll 0 1
	prints '-throttle lengthens the slack' 2400 2550 -keep -throttle on ./naps futex 50 10000
	repeats 'also in a replay' "$simrun" replay seed-1

	# The first 10,000 empty polls take 1 µs each, the next 700 take 100 ms together, and later ones 1 ms each.
	for how in poll ppoll select epoll read wait yield; do
		answers 0 "a loop of empty polls ends natively: $how" '^rounds' ./polls $how 1
		prints "-throttle slows it down: $how" 11400 11700 -throttle on ./polls $how 1000
	done
	prints '-throttle slows down a loop of io_getevents' 11400 11700 -throttle on ./polls aio 1000
	prints 'and one of io_uring_enter and poll' 5700 5850 -throttle on ./polls uring 1000
	prints '-throttle leaves a loop alone that also works' 14900 15100 -throttle on ./polls work 30
	prints 'empty polls are not throttled by default' 19900 20100 ./polls poll 20
	prints '-throttle-from applies to them' 14900 15100 -keep -throttle on -throttle-from 15ms ./polls poll 20
	repeats 'a replay has the same polls' "$simrun" replay seed-1
}

more() {
	prints 'a run with a meter' 1500 4000 ./busy compute 100
	repeats 'a sample by blocks finds the meter of single steps' \
		"$simrun" -faults none -seed 1 -timeout 5m -fast-path off ./busy compute 100
	prints 'meters work beside -preempt and a profile' 1500 4000 -preempt default -thread-profile own ./busy compute 100
	prints 'a short loop before the computation does not hide it' 1500 4000 ./busy prepare-and-compute 100
	repeats 'blocks through a meter find the next meter of single steps' \
		"$simrun" -faults none -seed 1 -timeout 5m -fast-path off ./busy prepare-and-compute 100
	prints 'the time of a computation passes before the next read' 100 400 ./busy compute-between-reads 100
	prints 'handovers on a flag are no deadlock, and do not take ever longer' 25 25 ./busy flag-handovers 4
	repeats 'a profile does not change them' "$simrun" -faults none -seed 1 -timeout 5m -thread-profile own ./busy flag-handovers 4
	prints 'a loop of syscalls reaches its deadline' 30000 60000 ./busy ping-pong 300
	prints 'reads of the CPU clock do not race' 20000 170000 ./costs cpu-clock-reads 20000
	prints 'a burst of syscalls does not race' 30000 30010 -env ALARM=1 ./costs syscalls 30000

	sim -keep ./busy timestamps 0
	repeats 'meters do not change a run that is not starved' replay_without_model

	prints 'a retry storm is not throttled by default' 3000 5000 ./refused storm 20
	prints '-throttle: a storm makes few attempts, and connect() does not block' 110 150 -keep -throttle on ./refused storm 20
	repeats 'a replay is throttled too' "$simrun" replay seed-1
	# shellcheck disable=SC2016 # the guest expands it
	local storm='for _ in {1..400}; do : </dev/tcp/127.0.0.1/9; done 2>/dev/null; [ $SECONDS = "$0" ]'
	exits 1 '-throttle breaks a deadline' "$simrun" -seed 2 -faults none -throttle on bash -c "$storm" 0
	capture "$simrun" shrink seed-2
	says 'shrink names it as needed' '^  ([a-z]+:)? +needs -throttle on'
	exits 1 'a failure beside a storm' "$simrun" -seed 3 -faults none -throttle on bash -c "$storm" 99
	capture "$simrun" shrink seed-3
	says 'that failure is shrunk' 'seed-3\.shrunk'
	silent 'does not need -throttle' 'needs -throttle'
	prints '-throttle-from' 1600 2600 -throttle on -throttle-from 10ms ./refused storm 20
	prints '-throttle: a refusal takes at most 10 ms' 2000000 2020000 -throttle on ./refused same 400
	prints '-throttle: a loop with a backoff is unchanged' 200000 202000 -throttle on ./refused backoff 200
	prints '-throttle: a port scan is unchanged' 1000 1100 -throttle on ./refused ports 200
}

# shellcheck disable=SC2016 # the guest's shell expands it
hunts() {
	# It fails only if syncs are always slow: a hunt also delays threads.
	local slow=(sh -c 'for _ in 1 2 3 4; do t=$(./costs syncs 10); [ "${t#took }" -lt 200 ] && exit; done; exit 1')

	"$simrun" hunt -seed 1 -runs 60 -j 1 "${slow[@]}" >"$out_file" 2>&1
	if [ $? = 1 ] && grep -qs disk_cost_ns .simrun/*/run.json .simrun/*/*/run.json; then
		ok 'a hunt varies the costs'
	else
		not_ok 'a hunt varies the costs' "$(cat "$out_file")"
	fi
	succeeds 'a hunt keeps costs that were given' simrun hunt -seed 1 -runs 60 -j 1 -disk-cost 0 "${slow[@]}"
}

long() {
	local first ms

	prints 'a spin loop that is signalled again and again' 50 400 ./busy signals 200
	prints 'a loop of membarrier' 1 100000000 ./busy barriers 10
	prints 'the first sample skips the reads that time a round' 100 200 ./busy compute-timed 100
	prints 'a computation after the reads of a start-up gets a later sample' 2600 3500 ./busy start-and-compute 100
	prints 'a loop of forks' 2000 6000 ./busy forks 200
	prints 'computation between syscalls and clock reads' 2000 5000 ./busy compute-and-call 100
	prints 'syscalls are cheap while nothing waits for the clock' 160000 160010 ./costs syscalls 160000
	prints 'pauses drain the backlog' 1760000 1770000 ./costs bursts 160
	hunts

	times_out 'a hint at a timeout: generated code' 'in generated code' ./busy generated 3600000
	times_out 'a hint at a timeout: a loop that the samples miss' 'in a loop that has no meter' ./busy compute-late 3600000
	times_out 'no hint for a metered loop' none ./busy compute 3600000
	times_out 'no hint without a clock read' none -preempt default sh -c 'while :; do :; done'
	answers 124 'a hint at a timeout: busy waits' '^hint: thread [0-9]+ loops without a syscall' simrun -timeout 2s ./busy handovers 3600000
	for ms in 10 100 300; do # until it takes five CPU seconds, which depends on the machine
		sim ./busy poll $ms
		! grep -q 'runs are slow' "$out_file" || break
	done
	says 'a slow run names its cause' 'runs are slow because a thread keeps reading the clock'
	sim ./busy cpu-clock 10
	silent 'a short one does not' 'runs are slow'

	rm -rf .simrun
	sim -keep ./busy compute 50
	repeats 'a metered run replays under load' "$top/tests/lib/load.sh" "$simrun" replay seed-1
	first=$(last_hash)
	for pieces in 5000 20000; do # until the watchdog notices it, which depends on the machine
		[ -e .simrun/sites.json ] || sim ./busy blind $pieces
	done
	sim ./busy compute 50
	if [ -e .simrun/sites.json ] && [ "$(last_hash)" = "${first:-none}" ]; then
		ok 'a busy-wait site in the metered loop changes nothing'
	else
		not_ok 'a busy-wait site in the metered loop changes nothing' "$(cat "$out_file")"
	fi
}

soak() {
	have 'busy goroutines beside the garbage collector' go || return 0
	go build -o collect "$top/tests/guest/time/collect.go" || exit 1
	prints 'busy goroutines beside the garbage collector' 30 30 ./collect
	go build -o retry "$top/tests/guest/time/retry.go" || exit 1
	succeeds 'a hold ends beside a loop that allocates' simrun hunt -shrink 0 -until-fail -timeout 2m -runs 60 ./retry
	go build -o busy-go "$top/tests/threads/waits/family/busy.go" || exit 1
	times_out 'a hint at a timeout: no meter' 'between syscalls, unless the thread reads the clock often without blocking' \
		./busy-go allocate thread quiet 3600000
}

case ${1:-} in
more) more ;;
long) long ;;
soak) soak ;;
*) quick ;;
esac
done_testing
