#!/usr/bin/env bash
# Meters, switches, profiles, -preempt and gdb patch the same code and share the debug registers. TAP.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
gcc -O2 -g -no-pie -pthread -o loop "$top/tests/threads/patches/shared_loop.c" &&
	gcc -O2 -g -no-pie -pthread -o waiting "$top/tests/threads/patches/waiting_loop.c" &&
	gcc -O2 -g -no-pie -pthread -o counter "$top/tests/threads/races/counter.c" || exit 1
options=(-faults none -timeout 2m)

sim() { "$simrun" "${options[@]}" "$@" >"$out_file" 2>&1; }

# Without a meter, the loop would need many more rounds than the second of work that is free.
metered() { # NAME OPTION...
	local name=$1 rounds
	shift
	sim -seed 1 "$@" ./loop && rounds=$(sed -n 's/^rounds //p' "$out_file" | tail -n 1)
	holds "$name" "${rounds:-0} > 1500 && ${rounds:-0} < 4000"
}

unchanged() { # NAME OPTION...
	local name=$1
	shift
	sim -seed 1 "$@" ./loop
	equal "the same run beside $name" "$(last_hash)" "$plain"
}

meters() {
	metered 'a meter alone; a syscall reads the original code'
	plain=$(last_hash)
	unchanged 'a switch at the instruction of the meter' -switch at=spin+4,thread=99
	unchanged 'a switch whose jump covers that instruction' -switch at=spin+1,thread=99
	unchanged 'a profile' -thread-profile own
	unchanged 'a profile and switches that trap at every pass' -thread-profile own -switch at=spin+62,thread=99 \
		-switch at=spin+4,thread=99
	unchanged 'a profile and a switch whose jump covers the meter' -check -thread-profile own -switch at=spin+1,thread=99
	metered "a meter beside -preempt's probes" -preempt heavy -seed 2
	metered "a meter beside -preempt's points" -preempt heavy -seed 3 -check
}

# The pass comes after the meter's sample. A hold at spin+1 shows that the switch has kept its count as a breakpoint.
holds_count() {
	local at
	for at in 4 1; do
		sim -seed 1 -keep -trace "events:$work/trace" -switch at=spin+$at,pass=7,from=2ms,hold=1us ./loop
		says "a switch at spin+$at parks a thread in a metered loop" "preempted .* spin\+0x$at.*pass 7" "$work/trace"
	done
}

# The oracle of tests/search/snapshots adds the switch in a branch of a run without it, and removes it again.
branches() {
	SIMRUN_DEBUG_SNAPSHOTS=3,1,$work/oracle simrun=$simrun-debug sim -seed 1 -switch at=spin+1,pass=7,from=4ms,hold=1us ./loop
	says 'a process with a meter branches with another switch' '^same [0-9]+ [0-9]+ [1-9]' "$work/oracle"
}

debugger() {
	have 'gdb beside a meter and a switch' gdb || return 0
	sim -seed 1 -keep -thread-profile own -switch at=spin+4,thread=99 ./loop
	# shellcheck disable=SC2016 # $edi is gdb's
	printf '%s\n' 'break *spin+4' continue 'x/i $pc' 'p $edi' continue 'p $edi' >script
	GDB="gdb -nx -batch -iex 'set debug-file-directory /nonexistent' -x script" \
		capture "$simrun" replay seed-1 -gdb driver -until 4ms </dev/null
	says "gdb shows the program's instruction under two jumps" 'spin\+4>:.*mov +%edi'
	equal 'its breakpoint there stops once in each pass' "$(sed -n 's/^\$[0-9] = //p' "$out_file" | xargs)" '20000 19999'
}

hashes() { # OPTION...
	for seed in 1 2 3 4 5 6; do
		sim -seed $seed -preempt heavy "$@" ./counter
		last_hash
	done
}

profiles() {
	equal 'a profile does not change what -preempt does' "$(hashes -thread-profile own)" "$(hashes)"
	gcc -O2 -static -s -pthread -Wl,--no-eh-frame-hdr -o stripped "$top/tests/threads/races/counter.c" || exit 1
	capture "$simrun" hunt -fault-counts -runs 10 -shrink 0 ./stripped
	says 'a hunt names a program in which it finds no function' 'races in .*stripped are not searched for'
}

# These seeds choose probes.
watchpoints() {
	local at first seed
	at=at=access,data=0x$(nm counter | sed -n 's/ . plain$//p')
	for seed in 2 12; do
		sim -seed $seed -keep -trace "events:$work/trace" -preempt heavy -switch "$at,pass=7" ./counter
		says "a watchpoint parks a thread, seed $seed" 'after access 7 to' "$work/trace"
		says 'so does a probe' 'hits? of (breakpoints|a watchpoint)' "$work/trace"
		first=$(last_hash)
		capture "$simrun" replay "seed-$seed"
		equal 'that run replays' "$(last_hash)" "$first"
	done
	drop_behaviours ".simrun/seed-$seed" ONE_RULE_FOR_BUSY_LOOPS SECOND_METER_SAMPLE FREQUENT_METER_READS CPU_TIMERS_END_LOOPS SPARSE_METER_SAMPLES
	capture "$simrun" replay "seed-$seed"
	says 'a run of an earlier release says that it has none' 'switch 1 got no hardware watchpoint'
}

padding() {
	gcc -O2 -pthread -o padded "$top/tests/threads/patches/padded.c" || exit 1
	succeeds '-preempt does not take padding for code' "$simrun" "${options[@]}" -seeds 1-12 -preempt default ./padded
}

# It comes last, because the site stays in .simrun.
sites() {
	local alone
	sim -seed 1 ./waiting
	says 'a loop gets a busy-wait site' 'spins without a syscall'
	alone=$(last_hash)
	sim -seed 1 -switch at=spin+7,thread=99 -thread-profile own ./waiting
	equal 'a switch and a profile in that loop do not change the run' "$(last_hash)" "$alone"
}

meters
holds_count
branches
debugger
profiles
watchpoints
padding
sites
done_testing
