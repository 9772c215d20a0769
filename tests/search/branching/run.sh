#!/usr/bin/env bash
# The commands that continue runs from snapshots: each really branches, and has the result of -snapshots off.
# run.sh long: the rest: finds, retest, -explore, memory, abandoned branches, gdb,
# a scenario with a setup phase, pytest, an ordinary user, and signals.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
"${CC:-cc}" -O0 -g -pthread -o slow_start "$top/tests/search/branching/slow_start.c"
echo 'SIMRUN_NODE=n1 ./slow_start files || [ $? != 1 ] || exit 1; [ -s value ] || [ ! -e value ]' >files.sh
chmod -R a+rwX "$work"
as_user=()

# The first line of -snapshots stats, as the variables branches, runs, skipped, repeated, taken and kib.
read_stats() {
	read -r branches runs skipped repeated taken kib _ < <(grep -m 1 '^simrun: snapshots: ' "$work/out" | tr -c '0-9\n' ' ')
}

# The percentages are lower limits, and leave out the runs that differ from the first syscall on.
branched() { # NAME PERCENT_OF_RUNS PERCENT_OF_SYSCALLS [RUNS_THAT_DIFFER]
	local differ=${4-0}
	if read_stats && ((branches * 100 >= (runs - differ) * $2 && skipped * runs >= (runs - differ) * $3 && repeated == 0)); then
		ok "$1: branches"
	else
		not_ok "$1: branches" "$(tail -n 20 "$work/out")"
	fi
}

results() { jq -c '[.seed, .class, .determinism_hash, .behaviours, .moments]' "$1"; }

# both STATUS NAME ARGUMENT...: with OPTIONS in place of the options. Leaves the output of the run with snapshots.
both() {
	local status=$1 name=$2 mode word args
	shift 2
	for mode in off stats; do
		args=()
		for word; do
			if [ "$word" = OPTIONS ]; then args+=(-snapshots "$mode" -json "$work/$mode.json"); else args+=("$word"); fi
		done
		rm -f "$work/$mode.json"
		exits "$status" "$name, -snapshots $mode" "${as_user[@]}" simrun "${args[@]}"
	done
	equal "$name: the same runs" "$(results "$work/stats.json")" "$(results "$work/off.json")"
}

hunts() {
	both 0 hunt hunt -v OPTIONS -runs 40 ./slow_start safe
	branched hunt 70 70
	equal "hunt: every run has its guests' CPU time" "$(jq -s 'length > 0 and all(.cpu_us.guests > 0)' "$work/stats.json")" true
	says 'hunt: finds the end of start-up' '^  start-up \(the first 12[0-9][0-9] of [0-9]+ syscalls\) under new seeds in [0-9]+ of 40 runs; the others'
}

finds() {
	exits 1 'a hunt for a race' simrun hunt -runs 40 -keep -shrink 0 -json "$work/race.json" ./slow_start race
	# Some runs have a start-up of their own. Most failures must come from the others.
	local dir failures=0 shared=0
	for dir in $(jq -r 'select(.verdict == "fail").run_folder' "$work/race.json"); do
		failures=$((failures + 1))
		[ "$(jq -r '.faults[0].kind' "$dir/plan.json")" != reseed ] || find=$dir shared=$((shared + 1))
	done
	holds 'most finds have a shared start' "2 * $shared > $failures"
	exits 1 'and replays as an ordinary run' simrun replay "$find"
	exits 0 'hunt -check' simrun hunt -runs 20 -check -snapshots stats ./slow_start safe
	branched 'hunt -check' 50 50
}

record_failure() {
	exits 1 'a crash during an update' simrun -q -fault pause:node=n1,at=0.15s,for=1ms -fault pause:node=n1,at=0.35s,for=1ms \
		-fault crash:node=n1,at=0.45s,downtime=10ms sh files.sh
}

shrink_and_why() {
	both 1 shrink shrink OPTIONS seed-1
	says 'shrink: tries other schedules' 'also fails with -sched fifo and 4 random schedules'
	branched shrink 50 30 4
	both 0 why why OPTIONS -samples 3 -moments 4 -from 0.1s seed-1
	branched why 90 60
}

retest_and_explore() {
	# Half of the runs are a hunt with seeds of its own, and the first run of each half cannot be a branch.
	both 1 retest retest OPTIONS -runs 52 seed-1
	branched retest 70 40
	both 1 -explore OPTIONS -explore crashes -seed 1 sh files.sh
	branched -explore 80 40
}

memory() {
	exits 0 'little memory' simrun why -snapshots stats -max-memory 8M -samples 2 -moments 8 seed-1
	read_stats
	equal 'little memory: snapshots are dropped to stay within half of it' $((kib <= 4096 && taken >= 4 && branches >= 10)) 1
	"${CC:-cc}" -O1 -o idle "$top/bench/snapshots/idle.c"
	exits 1 'a large process' simrun -q -seed 2 ./idle 1 20
	exits 0 'a snapshot that does not fit' simrun why -max-memory 32M -samples 3 -moments 1 -from 1s seed-2
	equal 'a snapshot that does not fit: is reported once' "$(grep -c 'runs start from the beginning: .*-max-memory' "$work/out")" 1
}

# The peak, in KiB, of the memory that the snapshots of ./troubled really have while this command runs. Their processes
# are those that are stopped and not traced.
peak_of_images() { # COMMAND...
	local pid image sum peak=0
	"$@" >"$work/out" 2>&1 </dev/null &
	pid=$!
	while kill -0 "$pid" 2>/dev/null; do
		sum=$(for image in $(pgrep -r T -f "^$work/cwd/troubled"); do cat "/proc/$image/smaps_rollup"; done 2>/dev/null |
			awk '$1 == "Pss_Anon:" { kib += $2 } END { print kib + 0 }')
		((sum <= peak)) || peak=$sum
		sleep 0.02
	done
	echo "$peak"
}

# `why` goes through the run and then returns to its start. There is room for two snapshots, and only the first one
# saves many syscalls. So a second run from the beginning means that the wrong one was dropped.
eviction() {
	local run peak
	exits 1 'a large program' simrun -q -seeds 101-200 -until-fail "$work/cwd/troubled" large
	run=seed-$(awk '/^FAIL seed/ { print $3 }' "$work/out")
	peak=$(peak_of_images simrun why -snapshots stats -samples 4 -moments 12 -from 0.05s "$run")
	equal 'without a limit, its snapshots take more than 48 MiB' $((peak > 48 << 10)) 1
	read_stats
	equal 'a moment has at most one snapshot' $((taken >= 1 && taken <= 12)) 1
	grep '%$' "$work/out" >"$work/curve"
	peak=$(peak_of_images simrun why -snapshots stats -samples 4 -moments 12 -from 0.05s -max-memory 48M "$run")
	equal 'with that limit they do not' $((peak > 0 && peak <= 48 << 10)) 1
	read_stats
	equal 'the most useful one stays' "$branches $((kib <= 24 << 10 && taken >= 8))" "$((runs - 1)) 1"
	equal 'the result is the same' "$(grep '%$' "$work/out")" "$(cat "$work/curve")"
}

abandoned() { # MODE REASON
	both 0 "an abandoned branch ($1)" hunt OPTIONS -runs 30 ./troubled "$1"
	read_stats
	equal "an abandoned branch ($1): is repeated, and others go on" $((repeated >= 1 && branches >= 5)) 1
	equal "an abandoned branch ($1): is reported once" "$(grep -c "a run is repeated without snapshots: .*$2" "$work/out")" 1
}

gdb_session() { # MODE
	GDB="gdb -nx -batch -iex 'set debug-file-directory /nonexistent' -x $work/script" \
		exits 0 "gdb, -snapshots $1" simrun replay -snapshots "$1" -until 1.15ms -gdb driver seed-3
	grep -E '^(\$[0-9]+ =|Old value|New value|No more rev|Reached end of rec)' "$work/out" >"$work/$1.values"
}

debugger() {
	exits 0 'a run for gdb' simrun -q -keep -seed 3 ./slow_start safe
	printf '%s\n' 'watch marker' reverse-continue 'print i' reverse-continue 'print i' delete \
		"break $(grep -n 'marker = i' "$top/tests/search/branching/slow_start.c" | cut -d: -f1 | sed s/^/slow_start.c:/)" \
		continue 'print i' reverse-stepi reverse-stepi 'print i' reverse-continue 'print i' reverse-continue >"$work/script"
	gdb_session off
	gdb_session stats
	branched gdb 40 20
	equal 'gdb: the same values' "$(cat "$work/stats.values")" "$(cat "$work/off.values")"
	equal 'gdb: the right values' "$(sed -n 's/^\$[12] = //p' "$work/stats.values" | xargs)" '700 100'
}

setup_phase() {
	cat >setup.sh <<'END'
SIMRUN_NODE=n1 sh -c 'while :; do echo x >>log; sleep 0.2; done' &
./slow_start safe; ./slow_start safe
sleep "0.$(simrun random | tail -c 2)"
simrun setup-complete
sleep 1
END
	both 0 'a setup phase' hunt OPTIONS -c setup.json -runs 40 sh setup.sh
	branched 'a setup phase' 50 35
}

start_up_once() {
	cat >once.sh <<'END'
dd if=/dev/zero of=/dev/null bs=1 count=4000 2>/dev/null
SIMRUN_NODE=store sh -c 'while :; do echo entry >>log; sync log; sleep 2; done' &
sleep 1
simrun setup-complete
sleep 6
END
	exits 0 'a long start-up' simrun hunt -c setup.json -runs 12 -disk ext4 -snapshots stats -v sh once.sh
	read_stats
	holds 'a long start-up: is executed at most twice' 'branches >= 10'
	says 'a long start-up: once for each seed' "under new seeds in $((12 - ${branches:-0})) of 12 runs"
}

# The work is spread over the run, so only snapshots after start-up can skip any. Only runs with the first
# run's seed can use those. The node syncs its file, so the hunt begins with such runs: the tour of a store.
late_faults() {
	cat >steady.sh <<'END'
SIMRUN_NODE=n1 sh -c 'while :; do echo x >>log; sync log; sleep 1; done' &
simrun setup-complete
for i in 1 2 3 4 5 6 7 8 9 10; do dd if=/dev/zero of=/dev/null bs=1 count=400 2>/dev/null; sleep 1; done
END
	exits 0 'late faults' simrun hunt -c setup.json -runs 5 -disk ext4 -check -snapshots stats sh steady.sh
	branched 'late faults' 40 15
}

unit_test() {
	cp "$top/bench/snapshots/test_counter.py" .
	exits 0 pytest simrun hunt -snapshots stats -runs 25 pytest-3 -q -p no:cacheprovider test_counter.py
	branched pytest 70 60
}

processes() { grep -las "MARK=$work" /proc/[0-9]*/environ; }

signals() {
	local signal pid i
	for signal in INT KILL; do
		: >"$work/$signal.json"
		MARK=$work env --default-signal=INT simrun hunt -j 2 -env MARK -json "$work/$signal.json" ./slow_start safe >"$work/out" 2>&1 &
		pid=$!
		await "$pid" awk 'END { exit NR < 30 }' "$work/$signal.json"
		equal "SIG$signal: there are snapshots" $(($(processes | wc -l) > 8)) 1
		kill -s "$signal" "$pid"
		wait "$pid" 2>/dev/null
		for ((i = 0; i < 100 && $(processes | wc -l); i++)); do sleep 0.1; done
		empty "SIG$signal: no process is left" "$(processes)"
	done
}

echo '{"faults_after_setup": true}' >setup.json
record_failure
if [ "${1-}" != long ]; then
	hunts
	start_up_once
	shrink_and_why
	done_testing
fi
finds
retest_and_explore
memory
"${CC:-cc}" -O1 -o troubled "$top/tests/search/branching/troubled.c"
eviction
abandoned busy ETXTBSY
abandoned seal sealed
if command -v gdb >/dev/null; then debugger; else skip gdb 'no gdb'; fi
setup_phase
late_faults
if command -v pytest-3 >/dev/null; then unit_test; else skip pytest 'no pytest-3'; fi
signals
if [ "$(id -u)" = 0 ]; then
	rm -rf .simrun
	share_with_users
	chmod 777 . "$work"
	as_user=(setpriv --reuid 65534 --regid 65534 --clear-groups)
	both 0 'an ordinary user' hunt OPTIONS -runs 30 ./slow_start safe
	branched 'an ordinary user' 70 60
fi
done_testing
