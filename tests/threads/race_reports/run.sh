#!/usr/bin/env bash
# What a report says about a race: both sides, their stacks, the remedy, and the dependence on thread order.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
programs=$top/tests/threads/race_reports/programs out_file=$work/out time_limit=600

line_of() { grep -n "mark: $2" "$programs/$1" | cut -d: -f1; } # SOURCE MARK
stored() { grep -o '\.simrun/[a-z]*-[0-9-]*[0-9]' "$out_file" | tail -n 1; }
cause() { jq -r ".[0] | $2" "$1/cause.json"; } # DIRECTORY FILTER

lost_update() {
	local dir
	gcc -O2 -g -pthread -o counter "$top/tests/threads/races/counter.c"
	answers 1 'a find names the parked thread' 'is preempted .* in add \(counter.c:[0-9]+\).*reads plain.*writes plain' \
		simrun hunt -q -j 1 -until-fail -runs 100 ./counter
	says 'and the other side' '^  ([a-z]+:)? +thread [0-9]+ meanwhile writes plain in add \(counter.c:[0-9]+\)'
	dir=$(stored)
	equal 'the cause marks that sentence' "$(cause "$dir" '.sentences[.preemptions[0]] | test("is preempted")')" true
	answers 1 'a narrow terminal does not wrap it' 'is preempted .* in add .*writes plain' \
		python3 "$top/tests/commands/pages/on_terminal.py" 40 simrun shrink "$dir"
	says 'but wraps the other side' 'thread [0-9]+ meanwhile writes$'
	answers 1 'replay shows the stored explanation' 'meanwhile writes plain' simrun replay "$dir"
	equal 'the remedy is proved' "$(cause "$dir" '"\(.kind) \(.proved)"')" 'race true'
	cause "$dir" .key >"$out_file"
	says 'the key has both locations' '^race counter.c:[0-9]+ counter.c:[0-9]+$'

	capture simrun -q -j 1 -preempt default -until-fail -seeds 1-200 ./counter
	dir=$(stored)
	answers 1 'a failure by -preempt is reduced to a switch' 'meanwhile writes plain in add' simrun shrink "$dir"
	equal 'which is all that it needs' "$(jq -r '.config | "\(.preempt) \(.sched) \(.switches | length)"' "$dir.shrunk/run.json")" 'off fifo 1'
}

remedy() {
	local hash range
	gcc -O1 -g -pthread -o tickets "$top/tests/threads/races/check_act.c"
	set -- -sched fifo -switch "at=check_act.c:$(grep -n 'tickets--' "$top/tests/threads/races/check_act.c" | cut -d: -f1)"
	answers 1 'a switch between check and act fails' 'sold twice' simrun "$@" ./tickets
	hash=$(last_hash)
	capture simrun shrink seed-1
	range=$(cause .simrun/seed-1.shrunk '.remedy.no_switch[0]')
	equal 'the remedy spans from the check to the act' "$range" check_act.c:11..14
	succeeds '-no-switch cancels the switch' simrun "$@" -no-switch "$range" ./tickets
	succeeds '-no-switch takes a function' simrun "$@" -no-switch buy ./tickets
	answers 1 '-no-switch leaves other lines alone' 'sold twice' simrun "$@" -no-switch check_act.c:1..2 ./tickets
	capture simrun "$@" -thread-profile explain ./tickets
	equal 'explaining keeps the hash' "$(last_hash)" "$hash"
}

bad_input() {
	answers 129 'lines must ascend' 'before the first' simrun -no-switch a.c:3..2 true
	answers 129 'a line must be a number' 'expected SOURCE:LINE' simrun -no-switch a.c:x true
}

inlined_methods() {
	g++ -std=c++23 -O2 -g -pthread -o buffer "$programs/buffer.cc"
	answers 1 'a crash has inlined, demangled frames' "Buffer::append in buffer.cc:[0-9]+ \(inlined\)" \
		simrun -sched fifo -switch at=pthread_mutex_lock,thread=3,pass=2 ./buffer
	answers 1 'a hold in libc is named by its caller' "is preempted .* in Buffer::append \(buffer.cc:$(line_of buffer.cc relock)\), from main" \
		simrun shrink seed-1
	says 'the earlier read is named' "after it reads .* in Buffer::length \(buffer.cc:$(line_of buffer.cc length)\)"
	says 'data is preferred to its lock' "meanwhile writes .* in Buffer::erase \(buffer.cc:$(line_of buffer.cc erase)\)"
	g++ -std=c++23 -O0 -g -pthread -o buffer "$programs/buffer.cc"
	capture simrun -sched fifo -switch at=pthread_mutex_lock,thread=3,pass=2 ./buffer
	answers 1 'a member on the heap is named' 'meanwhile writes Buffer.count in Buffer::erase' simrun shrink seed-1
}

thread_order() {
	gcc -g -pthread -o announce "$programs/announce.c"
	answers 1 'the race is lost with -sched fifo' 'before the listener' simrun -sched fifo ./announce
	capture simrun why -j 1 -samples 8 -moments 2 seed-1
	says 'why tries other policies' '^the failure depends on thread order'
	silent 'and does not call it inevitable' 'inevitable from the start'
	answers 1 'the decision that matters is named' 'thread 3 is preempted .* in main \(announce.c:[0-9]+\).* before it writes listening' \
		simrun shrink seed-1
	says 'with its other side' "meanwhile reads listening in announce \(announce.c:$(line_of announce.c announce)\)"
	silent 'it is not independent of thread order' 'independent of thread order'

	capture simrun false
	answers 1 'a failure of every schedule is' '^  ([a-z]+:)? +independent of thread order: .* 8 random schedules$' simrun shrink seed-1
	answers 1 'a small budget claims less' 'too few random schedules' simrun shrink -runs 7 seed-1

	# shellcheck disable=SC2016
	capture simrun -sched fifo -max-files 1M sh -c 'for n in 1 2 3; do echo $n >>order & done; wait
		[ "$(cat order)" = "$(seq 3)" ] && exit 1; head -c 20M /dev/zero >large'
	answers 1 'a run that a limit of the host ends shows nothing' 'too few random schedules' simrun shrink -max-files 1M seed-1
}

no_conflict() {
	gcc -g -pthread -o descriptor "$programs/descriptor.c"
	capture simrun -sched fifo -switch "at=descriptor.c:$(line_of descriptor.c write)" ./descriptor
	answers 1 'a race in syscalls has no conflict' '^  ([a-z]+:)? +no conflicting access or lock was seen' simrun shrink seed-1
	silent '... and does not depend on random numbers' 'random numbers'

	gcc -g -pthread -o prepared "$programs/prepared.c"
	set -- -sched fifo -switch "at=prepared.c:$(line_of prepared.c claim)"
	capture simrun "$@" ./prepared
	answers 1 'nor is it a conflict that a new thread reads what was written for it' '^  ([a-z]+:)? +no conflicting access' \
		simrun shrink seed-1

	# The script needs one order of 24 lines, which no few switches give.
	# shellcheck disable=SC2016
	local script='n=$({ for p in a b c; do for i in 1 2 3 4 5 6 7 8; do echo $p; done & done; wait; head -c2 /dev/urandom; } | cksum)
		[ "$n" != "$0" ] && echo number $n'
	capture simrun -sched random sh -c "$script" none
	capture simrun -sched random sh -c "$script" "$(sed -n 's/^number //p' "$out_file")"
	answers 1 'a failure without a line admits that' '^  ([a-z]+:)? +the cause is unknown$' simrun shrink seed-1
	says 'which no switch replaces' 'does not fail with -sched fifo'
}

go_locks() {
	command -v go >/dev/null || { skip 'Go' 'go is not installed' && return; }
	CGO_ENABLED=0 go build -o locks "$programs/locks.go"
	answers 1 'an inlined Lock is named by its caller' 'goroutine [1-9][0-9]* is preempted .* in main.(sell|restock) \(locks.go:[0-9]+\).* before it locks main.(till|shelf)' \
		simrun hunt -q -j 1 -until-fail -runs 200 ./locks
	says 'the other goroutine waits for its lock' 'goroutine [1-9][0-9]* meanwhile waits for main.(till|shelf) in main.(sell|restock) \(locks.go'
}

# Thread 3 runs main. Which of the others Go wakes depends on its version.
go_idle_thread() {
	local thread switches=()
	command -v go >/dev/null || { skip 'Go' 'go is not installed' && return; }
	CGO_ENABLED=0 go build -o woken "$programs/woken.go"
	for thread in 4 5 6 7 8; do switches+=(-switch "at=step,thread=$thread,from=2ms,hold=5ms"); done
	capture simrun -sched fifo "${switches[@]}" ./woken waiting
	answers 1 'a thread that is held in the scheduler is named by the goroutine that it delays' \
		"goroutine [0-9]+ is delayed in main.answer \(woken.go:$(line_of woken.go receive)\).* the idle thread [0-9] is preempted for 5ms" \
		simrun shrink seed-1
	capture simrun -sched fifo "${switches[@]}" ./woken new
	answers 1 '... also if that has not started' "is delayed in .* \(woken.go:$(line_of woken.go start)\)" \
		simrun shrink seed-1
}

rust_closure() {
	command -v rustc >/dev/null || { skip 'Rust' 'rustc is not installed' && return; }
	rustc --edition 2024 -g -O -o seats "$top/tests/threads/switches/programs/seats.rs"
	answers 1 'a Rust closure is named' 'is preempted .* in seats::main::.*closure.* \(seats.rs:[0-9]+\)' \
		simrun hunt -q -j 1 -until-fail -runs 100 ./seats
	says 'on both sides' 'meanwhile .* in seats::main::.*closure.* \(seats.rs:[0-9]+\)'
}

# With this seed, the random schedule alone delays the new thread for long enough.
lock_taken_twice() {
	command -v rustc >/dev/null || { skip 'Rust' 'rustc is not installed' && return; }
	rustc --edition 2024 -g -o evict "$programs/evict.rs"
	answers 1 'an eviction between check and read fails' 'no entry found' simrun -seed 3 -sched random \
		-switch at=start,thread=4,hold=1ms -switch "at=evict.rs:$(line_of evict.rs read),hold=5ms" ./evict
	answers 1 'the eviction is named' "meanwhile .* \(evict.rs:$(line_of evict.rs evict)\)" simrun shrink seed-3
	cause_has 'the second lock does not get the line of the first' ".details.parked.line == $(line_of evict.rs read)" .simrun/seed-3.shrunk
	equal 'the switch that luck made needless stays' "$(jq -r '[.config.switches[].at] | join(" ")' .simrun/seed-3.shrunk/run.json)" 'start code'
}

bad_input
lost_update
remedy
inlined_methods
thread_order
no_conflict
go_locks
go_idle_thread
rust_closure
lock_taken_twice
done_testing
