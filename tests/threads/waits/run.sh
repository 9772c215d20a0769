#!/usr/bin/env bash
# Waiting loops that count: each of tests/threads/waits/ ends, a site in its loop having been found by the first start; later runs need
# no second start, and have the same hash, under load, in -check and in replay as well. TAP; run.sh [NAME...].
# The slow tests java-sorts and unproven run in full only if they are named. family/run.sh has more loops in each language.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# Output goes to the parent directory: a program may list the one that it runs in, as python3 does.
want=("$@")

# Fails if the command line names other tests.
begin() { # NAME
	[[ ${#want[@]} = 0 || " ${want[*]} " = *" $1 "* ]] && rm -rf .simrun
}

hashes_of() { grep -o '"determinism_hash": *"[0-9a-f]*"' "$1" | sort; }

# Prints what a later run said, unless it is as the first one and passed at once.
as_first() { # FILE
	if [ "$(last_hash "$1")" != "${first:-none}" ] || grep -q 'restarts: a thread spins' "$1" || ! grep -q '^PASS' "$1"; then show "$1"; fi
}

ended() { # FILE
	if ! grep -q '^ok' "$1" || ! grep -q '^PASS' "$1"; then show "$1"; fi
}

waits() { # NAME COMMAND...
	local name=$1 first
	shift
	begin "$name" || return 0
	"$simrun" -timeout 4m -keep "$@" >../run 2>&1
	clean "$name: ends" "$(ended ../run)"
	[ "$name" != flag ] || says "$name: gives way" 'gives way' .simrun/seed-1/trace.jsonl
	first=$(last_hash ../run)
	"$simrun" replay seed-1 >../replayed 2>&1
	clean "$name: replay" "$(as_first ../replayed)"
	"$top/tests/lib/load.sh" "$simrun" -timeout 4m -check "$@" >../again 2>&1
	clean "$name: no second start, the same hash, twice under load" "$(as_first ../again)"
	# Who repeats it elsewhere finds the place anew.
	rm -rf .simrun
	"$top/tests/lib/load.sh" "$simrun" -timeout 4m "$@" >../fresh 2>&1
	equal "$name: the same hash where nothing is known yet" "$(last_hash ../fresh)" "$first"
}

# Makes seed-1 the run of a machine that noticed no loop.
forget_stored_sites() {
	jq 'del(.config.counting_sites)' .simrun/seed-1/run.json >../run.json && cp ../run.json .simrun/seed-1/run.json
}

# A place that is known changes nothing about a thread that computes: neither its order nor the clock.
computes() {
	local first
	begin compute || return 0
	gcc -O2 -pthread -o compute "$top/tests/threads/waits/compute.c" || exit 1
	"$simrun" -timeout 4m ./compute 20 >../run 2>&1
	clean 'compute: ends' "$(ended ../run)"
	first=$(last_hash ../run)
	for millions in 500 1000 2000 4000; do # until it is noticed, which depends on the machine
		"$simrun" -timeout 4m -keep ./compute $millions >../long 2>&1
		if grep -q 'restarts: a thread spins' ../long; then break; fi
	done
	clean 'compute: for long' "$(ended ../long; grep -q 'restarts: a thread spins' ../long || show ../long)"
	silent 'compute: never gives way' 'gives way' .simrun/seed-1/trace.jsonl
	forget_stored_sites
	answers 0 'compute: a slower machine replays it' 'the same run as recorded' "$simrun" replay seed-1
	silent 'compute: without a new place' 'restarts'
	"$simrun" -timeout 4m -check ./compute 20 >../again 2>&1
	clean 'compute: the same hash with the place counted' "$(as_first ../again)"
}

shared_site() {
	begin shared-site || return 0
	gcc -O1 -pthread -o shared-site "$top/tests/threads/waits/shared_site.c" || exit 1
	answers 0 'shared-site: a wait in the loop of a long computation gets a warning' 'used a busy-wait site, so .* hash may depend' \
		"$simrun" -timeout 4m -keep ./shared-site 400
	"$simrun" replay seed-1 >../run 2>&1
	clean 'shared-site: its replay does not' "$(ended ../run; grep 'hash may depend' ../run)"
	"$simrun" -timeout 4m ./shared-site 5 >../run 2>&1
	says 'shared-site: a later command that counts the site does' 'hash may depend on .simrun/sites.json' ../run
	"$simrun" true >../run 2>&1
	silent 'shared-site: another program does not' 'hash may depend' ../run
}

# A ring buffer whose job is always put back is proven to wait. One that drains, however slowly, is left alone.
rings() {
	local type
	begin ring || return 0
	for type in uint32_t uint64_t; do
		rm -rf .simrun
		gcc -O1 -pthread -DCOUNTER=$type -o ring "$top/tests/threads/waits/ring.c" || exit 1
		succeeds "ring of $type: is preempted early" "$simrun" -timeout 4m ./ring
		succeeds "ring of $type: is not preempted while its counters approach" "$simrun" -timeout 4m ./ring drains
	done
}

# A place that is counted changes nothing about a loop that waits without changing anything.
spins() {
	local first
	begin spin || return 0
	gcc -O2 -pthread -o spin "$top/tests/threads/waits/spin.c" || exit 1
	"$simrun" ./spin >../run 2>&1
	clean 'spin: ends' "$(ended ../run; [ ! -e .simrun/sites.json ] || echo 'a place is noted')"
	first=$(last_hash ../run)
	"$simrun" -keep ./spin count >../counts 2>&1
	clean 'spin: a place is found' "$(ended ../counts; grep -q '"file": *"spin"' .simrun/sites.json || show ../counts)"
	says 'spin: the command says that it used the place' 'hash may depend' ../counts
	forget_stored_sites
	answers 3 'spin: a replay that lacks the place ends' 'cannot be counted' "$simrun" replay seed-1
	silent 'spin: and takes no other' 'restarts'
	"$simrun" -trace events:../trace -check ./spin >../again 2>&1
	clean 'spin: the same hash with the place counted' "$(as_first ../again)"
	clean 'spin: never gives way' "$(grep 'gives way' ../trace; grep -q spins ../trace || echo 'it does not spin')"
	"$top/tests/lib/load.sh" "$simrun" ./spin >../load 2>&1
	clean 'spin: the same hash under load' "$(as_first ../load)"
	# With -preempt, points may stand in the loop: what it passes depends on when it is noticed, and must not matter.
	rm -rf .simrun
	"$simrun" -q -seeds 1-6 -preempt default -json ../quiet.json ./spin >../run 2>&1
	"$top/tests/lib/load.sh" "$simrun" -q -seeds 1-6 -preempt default -json ../load.json ./spin >>../run 2>&1
	clean 'spin: the same hashes with -preempt under load' "$(diff <(hashes_of ../quiet.json) <(hashes_of ../load.json) || show ../run
		[ "$(hashes_of ../quiet.json | wc -l)" = 6 ] || echo 'not 6 seeds')"
	# Without the fast path every cycle is executed, so the watchdog has time to seek a site.
	gcc -O2 -pthread -DSLOW -o slow "$top/tests/threads/waits/spin.c" || exit 1
	"$simrun" -seed 1 -preempt default ./slow >../run 2>&1
	first=$(last_hash ../run)
	"$simrun" -seed 1 -preempt default -timeout 4m -fast-path off ./slow >../again 2>&1
	clean 'spin: a slow loop through preemption points gets no site, and skipped cycles change nothing' \
		"$(as_first ../run; as_first ../again)"
}

stores() {
	local mode
	begin stores || return 0
	gcc -O2 -pthread -o stores "$top/tests/threads/waits/stores.c" || exit 1
	for mode in byte vector; do
		equal "stores: a $mode is part of the canonical state" \
			"$(for _ in 1 2 3 4; do "$simrun" ./stores $mode 2>&1; done | grep -c '^state 2$')" 4
	done
	succeeds 'stores: handovers on a semaphore are no deadlock' "$simrun" -timeout 1m ./stores semaphore
	answers 1 'stores: writes beside a flag are no handover' 'deadlock' "$simrun" -timeout 1m ./stores neighbour
}

# A timer of CPU time ends the loop of a thread that is alone, and does so on time.
cpu_timers() {
	local kind
	begin cpu-timer || return 0
	gcc -O2 -pthread -o cpu-timer "$top/tests/threads/waits/cpu_timer.c" || exit 1
	for kind in prof process once thread worker limit; do
		answers 0 "cpu-timer: $kind ends a spin loop" '^ok after 500[0-9] ms of CPU time, (499|500|501) ticks' \
			"$simrun" -timeout 1m ./cpu-timer spin $kind 5000
	done
	for kind in {ignore,block}/{prof,process,once,thread} spin/{exited,pending}; do
		answers 1 "cpu-timer: a signal that reaches no thread leaves a deadlock ($kind)" deadlock \
			"$simrun" -timeout 1m ./cpu-timer "${kind%/*}" "${kind#*/}" 10
	done
	answers 0 'cpu-timer: it ends a loop that counts' '^ok after 10[0-9] ms' "$simrun" -timeout 4m ./cpu-timer count prof 100
	waits cpu-timer ./cpu-timer count thread 100
}

# Known sites, of another program or of the same one, neither hide plain spin loops nor change the hash.
known_sites() {
	local first plain passing run=("$simrun" -faults none -timeout 30s)
	begin known-sites || return 0
	gcc -O1 -pthread -o known "$top/tests/threads/waits/known_sites.c" && gcc -O2 -o ../alarms "$top/tests/lib/alarms.c" || exit 1
	gcc -O2 -pthread -o other "$top/tests/threads/waits/known_sites.c" || exit 1
	"${run[@]}" ./known >../run 2>&1
	"${run[@]}" ./known pass >../pass 2>&1
	clean 'known-sites: spin loops need no site' "$(ended ../run; ended ../pass; [ ! -e .simrun/sites.json ] || show .simrun/sites.json)"
	plain=$(last_hash ../run)
	passing=$(last_hash ../pass)
	"${run[@]}" ./other long >../run 2>&1
	clean 'known-sites: another program has a site' "$(ended ../run; grep -q '"file": *"other"' .simrun/sites.json || show ../run)"
	first=$plain
	same_hash 'a site of another program' "${run[@]}" ./known
	"${run[@]}" ./known long >../run 2>&1
	"${run[@]}" ./known short >../short 2>&1
	clean 'known-sites: the program has two sites' \
		"$(ended ../run; ended ../short; [ "$(grep -o '"file": *"known"' .simrun/sites.json | wc -l)" = 2 ] || show ../short)"
	same_hash 'sites that it never passes' "${run[@]}" ./known
	first=$passing
	same_hash 'sites that it passes before it spins' "${run[@]}" ./known pass
}

same_hash() { # WHAT COMMAND...
	local what=$1
	shift
	"$@" >../again 2>&1
	clean "known-sites: the same hash with $what" "$(as_first ../again)"
	../alarms "$@" >../stormy 2>&1
	clean "known-sites: the same hash with $what, under a storm of alarms" "$(as_first ../stormy)"
}

# The watchdog stops a thread at any moment: also when the processor has just trapped it, which must not be lost.
traps() {
	local first
	begin traps || return 0
	gcc -O2 -o traps "$top/tests/threads/waits/traps.c" && gcc -O2 -o ../alarms "$top/tests/lib/alarms.c" || exit 1
	"$simrun" ./traps >../run 2>&1
	clean 'traps: ends' "$(ended ../run)"
	first=$(last_hash ../run)
	../alarms "$simrun" ./traps >../stormy 2>&1
	clean 'traps: none is lost when the watchdog looks all the time' "$(as_first ../stormy)"
}

# Or when it has just stopped for a call.
late() {
	local first
	begin late || return 0
	gcc -O2 -o late "$top/tests/threads/waits/late.c" && gcc -O2 -shared -fPIC -DSUPERVISOR -o ../late.so "$top/tests/threads/waits/late.c" || exit 1
	"$simrun" ./late >../run 2>&1
	clean 'late: ends' "$(ended ../run)"
	first=$(last_hash ../run)
	timeout -s KILL 240 env LD_PRELOAD="$work/late.so" ASAN_OPTIONS=verify_asan_link_order=0 "$simrun" ./late >../run 2>&1 ||
		echo "status $?" >>../run
	clean 'late: the same when the watchdog finds the thread in a call' "$(as_first ../run)"
}

# Hits of breakpoints and watchpoints are the same whether the thread runs or the watchdog steps it. These seeds draw many.
probes() {
	local run=("$simrun" -q -seeds '2,10,47,61,64,70,72,76' -preempt default)
	begin probes || return 0
	gcc -O2 -pthread -Wl,-z,now -o probes "$top/tests/threads/waits/probes.c" && gcc -O2 -o ../alarms "$top/tests/lib/alarms.c" || exit 1
	clean 'probes: ends' "$("${run[@]}" -json ../quiet.json -trace events:../trace ./probes >../run 2>&1 || show ../run)"
	clean 'probes: both kinds switch, and threads spin' \
		"$(for w in 'of a watchpoint on 0x' 'of breakpoints' spins; do grep -q "$w" ../trace || echo "no '$w'"; done)"
	../alarms "${run[@]}" -json ../stormy.json ./probes >../run 2>&1
	clean 'probes: the same hashes when the watchdog looks all the time' "$(diff <(hashes_of ../quiet.json) <(hashes_of ../stormy.json)
		[ "$(hashes_of ../quiet.json | wc -l)" = 8 ] || echo 'not 8 seeds')"
}

# Whoever computes until the clock has moved comes to an end, after the same number of rounds whenever the watchdog looks.
calibrates() {
	local first
	begin calibrate || return 0
	gcc -O1 -o calibrate "$top/tests/threads/waits/calibrate.c" || exit 1
	"$simrun" -timeout 4m ./calibrate >../run 2>&1
	clean 'calibrate: ends' "$(ended ../run)"
	first=$(last_hash ../run)
	"$top/tests/lib/load.sh" "$simrun" -timeout 4m ./calibrate >../load 2>&1
	clean 'calibrate: the clock moves at the same place under load' "$(as_first ../load)"
}

# In generated code all depends on the proof: who computes is left alone, and who waits unproven is named.
unproven() {
	begin unproven || return 0
	"$simrun" -timeout 4m ./generated computes >../run 2>&1
	clean 'unproven: a count on the stack ends a loop' "$(ended ../run; grep 'restarts: a thread spins' ../run)"
	[ ${#want[@]} != 0 ] || return
	"$simrun" -timeout 4m -sched fifo ./generated unserved >../run 2>&1
	clean 'unproven: a wait is not repeatable, and named' "$(if [ $? != 3 ] || ! grep -q 'thread 3 of process 3' ../run; then show ../run; fi)"
}

computes
shared_site
calibrates
traps
late
probes
spins
stores
cpu_timers
rings
known_sites
for c in flag pointer own_lock generated; do
	gcc -O2 -pthread -o $c "$top/tests/threads/waits/$c.c" || exit 1
	waits $c ./$c
done
unproven
if have python python3; then
	python=$(python3 -c 'import sys; print(sys.executable)')
	cp "$top/tests/threads/waits/wait.py" .
	waits python "$python" wait.py
fi
if have go go; then
	cp "$top/tests/threads/waits/wait.go" . && go build -o wait-go wait.go || exit 1
	waits go ./wait-go
	cp "$top/tests/threads/waits/mutex.go" . && go build -o mutex-go mutex.go || exit 1
	waits go-mutex ./mutex-go
fi
# Locks whose waiters spin first (those of C are guest programs: thread_spin_lock, thread_spin_then_park).
if g++ -std=c++23 -O2 -pthread -o atomic-wait "$top/tests/threads/waits/atomic_wait.cc" 2>../err; then
	waits atomic-wait ./atomic-wait
else
	skip atomic-wait 'no compiler of C++20'
fi
for numpy in "${python:-}" /usr/bin/python3 ''; do # Debian's package is for Debian's Python
	if [ -n "$numpy" ] && "$numpy" -c 'import numpy' 2>/dev/null; then break; fi
done
if [ -n "$numpy" ]; then
	cp "$top/tests/threads/waits/product.py" .
	waits numpy "$numpy" product.py
else
	skip numpy 'no numpy'
fi
if have java javac; then
	javac -d . "$top/tests/threads/waits/Wait.java" || exit 1
	waits java-interpreted java -Xint -cp . Wait
	if [ ${#want[@]} != 0 ] && begin java-sorts; then
		javac -d . "$top/tests/threads/waits/Sorts.java" || exit 1
		answers 0 'java-sorts: an irregular loop in generated code gets a warning' 'hash may depend' \
			"$simrun" -timeout 4m java -cp . Sorts
		silent 'java-sorts: no site in the code that links the loop' libjvm .simrun/sites.json
	fi
fi
done_testing
