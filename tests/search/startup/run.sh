#!/usr/bin/env bash
# A hunt finds the end of start-up, executes it once, and says what its budget allows.
# run.sh soak: how often a hunt injects a fault before the first request, and a data directory that was prepared before the hunt.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

branches() { sed -n 's/^simrun: snapshots: \([0-9]*\) of .* 0 runs repeated.*/\1/p' "$out_file" | grep -m 1 . || echo 0; }

shares() { # NAME FROM TO SCRIPT: start-up has between FROM and TO syscalls
	local end
	succeeds "$1" simrun hunt -v -j 1 -runs 8 -faults pause,disk-slow -snapshots stats sh -c "$4"
	end=$(sed -n 's/^  start-up (the first \([0-9]*\) of .*/\1/p' "$out_file")
	holds "$1: the end of start-up" "${end:-0} >= $2 && ${end:-0} <= $3"
	holds "$1: is shared" "$(branches) >= 6"
}

ends() {
	local a='SIMRUN_NODE=a ./server serve' b='SIMRUN_NODE=b ./server serve'
	shares 'a late listen' 3000 3500 "$a 7001 3000 & ./server ask 7001 10"
	says 'the cost of a run' '^simrun: a run without faults takes .* skip its start-up \(9[0-9]% .*-runs 8 needs about'
	silent 'start-up was not repeated' 'repeated start-up|little was tested'
	shares 'an unnamed server' 3000 3500 './server serve 7001 3000 & ./server ask 7001 10'
	shares 'a Unix socket' 3000 3500 "$a socket 3000 & ./server ask socket 10"
	shares 'servers in turn' 6000 6600 "$a 7001 3000 & ./server ask 7001 1; $b 7002 3000 & ./server ask 7002 2"
	says 'start-up had few faults' '^  faults during start-up; it ends at'
	shares 'a migration' 3600 4400 "$a 7001 0 & $b 7002 3000 7001 & ./server ask 7002 5"
	shares 'a server that joins late' 3000 3500 "$a 7001 3000 & ./server ask 7001 20; $b 7002 1000 & ./server ask 7002 2"
	shares 'setup-complete' 3000 3500 "$a 7001 3000 & sleep 1; simrun setup-complete; ./server ask 7001 10"
}

# Such a start-up may compute for most of the run.
few_syscalls() {
	local a='SIMRUN_NODE=a ./server serve 7001 0 &'
	shares 'few syscalls before setup-complete' 1 500 "$a sleep 1; simrun setup-complete; ./server ask 7001 150"
	succeeds 'few syscalls before a request' simrun hunt -j 1 -runs 10 -faults pause -snapshots stats sh -c "$a ./server ask 7001 150"
	holds 'few syscalls before a request: are shared' "$(branches) >= 5"
	answers 1 'a bug that needs other random numbers in start-up' '^failure 1' simrun hunt -j 1 -runs 16 -until-fail -shrink 0 \
		-faults pause sh -c "n=\$(simrun random); $a simrun setup-complete; ./server ask 7001 1
		[ \$n = $(simrun -seed 1 simrun random 2>/dev/null | grep -xE '[0-9]+') ]"
	silent 'its first run passes' 'without faults does not pass|fails without faults'
}

# Loading takes many syscalls and almost no virtual time.
late_client() {
	local executed
	succeeds 'a client that loads after the set-up' simrun hunt -j 1 -seed 1 -runs 8 -dependency a -snapshots stats \
		-faults lost-message,late-message sh -c 'SIMRUN_NODE=a ./server serve 7001 0 & sleep 1; simrun setup-complete
		dd if=/dev/zero of=/dev/null bs=1 count=2500 status=none; timeout 20 ./server ask 7001 8; true'
	executed=$(sed -n 's/.*syscalls executed: //p' "$out_file")
	holds 'loads in at most half of the runs' "${executed:-0} > 5000 && ${executed:-0} < 5 * 5000"
}

# The statistics also count the second job's copy of the first run, if that ends before the hunt does.
two_jobs() {
	answers 0 'two jobs' "$(all_pass 6)" simrun hunt -j 2 -runs 6 -faults pause -snapshots stats \
		sh -c 'SIMRUN_NODE=a ./server serve 7001 2100 & ./server ask 7001 10'
	says 'two jobs: every later run is a branch' '^simrun: snapshots: 5 of [67] runs'
}

all_faults() {
	local script='SIMRUN_NODE=a ./server serve 7001 2100 & ./server ask 7001 10' length own
	succeeds 'default faults' simrun hunt -v -j 1 -runs 12 -disk ext4 -check -snapshots stats -json all.json sh -c "$script"
	read -r length own < <(sed -n 's/^  start-up (the first \([0-9]*\) of .* new seeds in \([0-9]*\) of .*/\1 \2/p' "$out_file")
	holds 'default faults: every run that shares a start-up is a branch' "$(branches) >= 12 - ${own:-0} && $(branches) >= 6"
	holds 'default faults: new start-ups after the first take at most a fifth of the syscalls' \
		"${own:-0} > 1 && 5 * (${own:-0} - 1) * ${length:-0} <= $(jq -s 'map(.host_calls) | add' all.json)"
	succeeds 'only restarts' simrun hunt -fault-counts -j 1 -runs 6 -faults crash sh -c "$script"
	says 'only restarts: are named as the cost' '^[0-9]+% of the syscalls repeated start-up, mostly because faults restart'
	succeeds 'no snapshots' simrun hunt -fault-counts -j 1 -runs 5 -faults pause -snapshots off sh -c "$script"
	says 'no snapshots: are named as the cost' 'repeated start-up, mostly because runs did not continue from a snapshot'
}

# The pattern for the file f1 matches first, and the trigger for the later line matches the earlier one.
similar_events() {
	cat >similar.sh <<'END'
SIMRUN_NODE=a bash -c 'for i in {1..9}; do echo >>first; echo the index is ready at last; done; sleep 2
	for i in {1..5}; do echo >>f1; echo the index is ready; sleep 1; done' &
sleep 1
simrun setup-complete
sleep 6
END
	rm -rf .simrun
	succeeds 'similar events' simrun hunt -fault-counts -j 1 -runs 15 -faults pause,crash -keep -keep-inputs off sh similar.sh
	local exposed
	exposed=$(sed -n 's/^  faults during start-up, except in \([0-9]*\) run.*/\1/p' "$out_file")
	holds 'similar events: a few runs test start-up' "${exposed:-0} >= 1 && ${exposed:-0} <= 3"
	holds 'similar events: trigger no fault in start-up in the others' \
		"$(jq -s 'map(select(any(.faults[].first_ns // empty; . <= 1e9))) | length' .simrun/hunt-*/plan.json) <= ${exposed:--1}"
}

# No thread is runnable while simrun ends the killed process, but the clock does not jump to the next timer.
killed_process() {
	exits 1 'a kill during start-up' simrun -q -faults none \
		sh -c 'sleep 99 & sh -c "kill -9 \$\$"; ./server serve 7001 3000 & ./server ask 7001 10; exit 1'
	answers 0 'a kill during start-up: does not advance a snapshot' 'branches, [56][0-9]% of the syscalls skipped' \
		simrun why -j 1 -snapshots stats -samples 3 -moments 1 -from 1s seed-1
}

node="SIMRUN_NODE=a sh -c 'echo >>starts; exec sleep 99' &" check="test \$(wc -l <starts) = 1 || exit 1"

# Only about half of all hunts of 40 runs find this, so three of eight seeds would depend on the host's programs.
work_before_request() {
	often_finds 'work before the only request gets faults' -runs 80 -faults crash:downtime=1ms \
		sh -c "$node SIMRUN_NODE=b ./server serve 7001 6000 & sleep 5; $check; ./server ask 7001 1"
}

early_faults() {
	local hunt=(simrun hunt -j 1 -runs 40 -faults crash:downtime=1ms -json "$work/early.json")
	answers 1 'a fragile setup' '^  ([a-z]+:)? +needs a fault before setup-complete' \
		"${hunt[@]}" sh -c "$node sleep 5; $check; simrun setup-complete; sleep 1"
	holds 'a fragile setup: most runs spare it' "$(jq -s 'map(select(.verdict == "pass")) | length' "$work/early.json") >= 32"
	answers 1 'a short hunt interrupts the first start' '^failure 1 .*empty file' simrun hunt -j 1 -runs 32 -until-fail -shrink 0 sh -c \
		'SIMRUN_NODE=a sh -c "[ -e id ] || echo 1 >id; [ -s id ] || simrun fail \"empty file\"; exec ./server serve 7001 2100" &
		./server ask 7001 10'
	exits 1 'a failure at any time' "${hunt[@]}" -until-fail sh -c "$node sleep 5; simrun setup-complete; sleep 1; $check"
	silent 'a failure at any time: is not shrunk into setup' 'before setup-complete'
}

host_files() { # WHO [PREFIX...]
	local use start='SIMRUN_NODE=a ./server serve 7001 2100 & ./server ask 7001 1'
	for use in 'map linked' 'write large'; do
		succeeds "$1, $use" "${@:2}" simrun hunt -j 1 -runs 4 -faults pause -check -snapshots stats sh -c "$start; ./server $use"
		equal "$1, $use: branches" "$(branches)" 3
	done
}

profiles() { # RUNS: prints the limit of each thread profile
	rm -rf .simrun
	capture simrun hunt -fault-counts -j 1 -runs "$1" -keep -faults none sh -c './server serve 7001 0 & ./server ask 7001 1' &&
		grep -q "^$1 runs: $1 passed" "$out_file" &&
		jq -s -c 'map(.config.thread_profile // empty | .max_traps)' .simrun/hunt-*/run.json
}

budget() {
	# The run prints more than a pipe holds, so it lasts over a second on every host.
	cat >held_up <<'END'
#!/bin/bash
set -o pipefail
"$@" 2>&1 | { grep -qm 1 00000; sleep 1.1; grep -v 00000; }
END
	chmod +x held_up
	answers 2 'too little time' '^INCONCLUSIVE .* -accept no-search$' ./held_up simrun hunt -v -j 1 -for 1s -faults pause \
		sh -c 'seq -f %0999g 400; SIMRUN_NODE=a ./server serve 7001 10 & ./server ask 7001 3'
	sed -n '/^INCONCLUSIVE /{x;p};h' "$out_file" >"$work/alert"
	says 'too little time: is said just before the verdict' \
		'^little was tested: .* after 0 runs with faults; -for [0-9ms]+ should' "$work/alert"
	equal 'a hunt that cannot use a profile takes none' "$(profiles 4)" '[]'
	says 'and says so' 'too short for a thread profile'
	equal 'a short hunt takes a short one' "$(profiles 8)" '[4000]'
}

postgres() {
	local bin as=()
	bin=$(dirname "$(find /usr/lib/postgresql -name initdb | head -n 1)")
	requires PostgreSQL "$bin/initdb"
	rm -rf .simrun # it may belong to root
	[ "$(id -u)" != 0 ] || as=(setpriv --reuid 65534 --regid 65534 --clear-groups)
	"${as[@]}" "$bin/initdb" -A trust -N -U test -D db >/dev/null
	cat >test.sh <<END
SIMRUN_NODE=db $bin/postgres -D db -k '' &
sql() { until $bin/psql -h 127.0.0.1 -U test postgres -c "\$1"; do sleep 1; done; }
sql 'select 1'
simrun setup-complete
sql 'create table if not exists t(i int)'
for i in 1 2 3; do sql 'insert into t values (1)'; sleep 1; done
END
	succeeds PostgreSQL "${as[@]}" simrun hunt -j 1 -runs 7 -faults pause,stop,disk-slow -check -snapshots stats sh test.sh
	holds 'PostgreSQL: branches' "$(branches) >= 5"
}

share_with_users
chmod 777 . "$work"
"${CC:-cc}" -O1 -pthread -o server "$top/tests/search/startup/server.c"
if [ "${1-}" = soak ]; then
	work_before_request
	postgres
	done_testing
fi
yes | head -c 17M >large
echo y >linked
ln linked other_name
touch -d 2020-01-01 large
chmod 666 large linked
ends
few_syscalls
late_client
two_jobs
all_faults
similar_events
killed_process
early_faults
host_files "this user"
for write in 'echo n 1<>linked' 'echo n >linked' 'ln linked new; echo n 1<>new' \
	'chmod 600 linked; mv linked new; echo n 1<>new'; do
	succeeds "a mapped hard link shows: $write" simrun -keep sh -c "(sleep 1.5; $write) & ./server watch linked"
done
succeeds 'and that run replays' simrun replay seed-1
budget
if [ "$(id -u)" = 0 ]; then
	rm -rf .simrun
	chown 65534:65534 large linked
	host_files 'an ordinary user' setpriv --reuid 65534 --regid 65534 --clear-groups
fi
done_testing
