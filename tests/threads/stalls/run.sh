#!/usr/bin/env bash
# Failures that need a slow machine or certain random numbers or start times: how a hunt finds, names and ranks them.
# Without an argument it tests stalls within the limit. "more" has the other parts.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out time_limit=600
hunt=(simrun hunt -q -j 1 -timeout 2m -max-stall 500ms)

stored() { grep -o '\.simrun/[a-z]*-[0-9-]*[0-9]' "$out_file" | tail -n 1; }
cause() { jq -r ".[0] | $2" "$1/cause.json"; } # DIRECTORY FILTER

gcc -g -pthread -o late "$top/tests/threads/stalls/late.c"

switches() {
	succeeds 'a signal ends a hold' simrun -sched fifo -switch at=step,thread=4,from=500us,hold=1s ./late signals 250
	answers 1 'but not a stall' 'has not finished' simrun -sched fifo -switch at=step,thread=4,from=500us,stall=1s ./late signals 250
	answers 129 'a stall is not at an exit' 'a stall cannot be at=exit' simrun -switch at=exit,stall=1s true
	answers 1 'a stall that any preemption can replace' 'has not finished' \
		simrun -sched fifo -switch at=start,stall=1s ./late sleep 5
	answers 1 '... is shrunk to a race' 'is preempted for 9ms as it starts' simrun shrink seed-1
	capture simrun -sched fifo -switch at=start,stall=1s ./late sleep 245
	answers 1 'a thread without a frame of the program is named by its creator' \
		'^ +thread 4 was started in main \(late.c:[0-9]+\)' simrun shrink -runs 8 seed-1
	capture simrun -sched fifo -switch at=start,stall=244500us ./late sleep 245
	answers 1 '... and by the next line that it reaches' 'late on its way to work \(late.c:[0-9]+\)$' simrun shrink -runs 8 seed-1
}

within_the_limit() {
	local dir
	answers 1 'a hunt names the least stall' '^  ([a-z]+:)? +needs a slow machine: fails if thread [0-9]+ is 250ms late' \
		"${hunt[@]}" -until-fail -runs 40 ./late sleep 245
	dir=$(stored)
	equal 'cause.json has it' "$(cause "$dir" '"\(.kind) \(.details.stall_ns)"')" 'slow-machine 250000000'
	answers 1 'the find replays' 'needs a slow machine' simrun replay "$dir"
	mkdir known
	capture simrun pin "$dir" known/late.pin.json
	answers 0 'and can be known' '^known, in [0-9]+ run' "${hunt[@]}" -known known -runs 12 ./late sleep 245
	answers 1 'a timeout that is the sum of short sleeps' 'fails if thread [0-9]+ is 3[01]0ms late' \
		"${hunt[@]}" -until-fail -runs 40 ./late poll 300
	answers 0 'a correct test passes' 'a slow machine: a thread was late by up to' \
		simrun hunt -fault-counts -j 1 -timeout 2m -runs 24 ./late join 245
	says '... in every run' '24 passed'
	answers 0 '-max-stall 0 tries none' "$(all_pass 12)" "${hunt[@]}" -max-stall 0 -runs 12 ./late sleep 245
}

beyond_the_limit() {
	answers 0 'a longer stall does not fail the hunt' '^beyond -max-stall, in [0-9]+ run' \
		"${hunt[@]}" -until-fail -runs 18 -json long.json ./late sleep 1950
	says '... but is listed' 'fails if thread [0-9]+ is 2s late'
	says '... and the hunt goes on' '^PASS  0 failures in 18 runs'
	says '... and counts its runs as excused' '; [0-9]+ runs? had an error that simrun excuses'
	says '... and -json marks its runs' '"tolerated_stall_ns":2000000000' long.json
	answers 1 '-max-stall raises the limit' 'is 2s late' "${hunt[@]}" -max-stall 2s -runs 12 ./late sleep 1950
	answers 1 'the least stall counts, and not the one that was tried' 'is 490ms late' \
		"${hunt[@]}" -runs 12 ./late sleep 485
	answers 1 '... also without shrinking' 'also fails with a stall as short as -max-stall' \
		"${hunt[@]}" -shrink 0 -runs 12 ./late sleep 485
	answers 1 'a race with the same symptom still fails' '^failure 1 of 1' "${hunt[@]}" -runs 60 ./late racy 1950
	says '... and is explained' 'is preempted for .* count'
	for k in 1 2; do capture "${hunt[@]}" -shard $k/2 -shard-dir shards -runs 24 ./late sleep 1950; done
	answers 0 'merged shards agree' '^beyond -max-stall' simrun merge shards
}

default_limit() {
	local hunt=(simrun hunt -q -j 1 -timeout 2m)
	answers 1 'by default, a timeout of 200 ms is too short' 'is 2[01]0ms late' "${hunt[@]}" -runs 6 ./late sleep 200
	answers 0 '... and one of 250 ms is only listed' '^beyond -max-stall' "${hunt[@]}" -runs 6 ./late sleep 250
	answers 0 '... as is one that no syscall shows' 'is 3[01]0ms late' "${hunt[@]}" -runs 24 ./late poll 300
	answers 0 '... and one of seconds' 'is 4s late' "${hunt[@]}" -runs 6 ./late sleep 3950
}

process_and_disk() {
	local source=$top/tests/threads/stalls/machine.c dir
	gcc -g -pthread -o machine "$source"
	answers 1 'a hunt stalls a whole process' 'fails if process [0-9]+ is 250ms late in reply' \
		"${hunt[@]}" -until-fail -runs 18 -faults -delay ./machine process 245
	dir=$(stored)
	equal '... and cause.json says so' "$(cause "$dir" .details.late)" process
	answers 1 '... and the find replays' 'no answer' simrun replay "$dir"
	answers 1 '-switch stalls a process' 'no answer' simrun -switch at=step,from=4ms,stall-process=1s ./machine process 245
	succeeds '... where one late thread does no harm' simrun -switch at=step,from=4ms,stall=1s ./machine process 245
	answers 1 'a hunt stalls the disk, and names the syscall' \
		"fails if the disk is 250ms late in save \(machine.c:$(grep -n 'mark: sync' "$source" | cut -d: -f1)\)" \
		"${hunt[@]}" -until-fail -runs 12 ./machine disk 245
	dir=$(stored)
	equal '... and cause.json says so' "$(cause "$dir" '"\(.details.late) \(.details.stall_ns)"')" 'disk 250000000'
	answers 1 '... and the find replays' 'no answer' simrun replay "$dir"
	answers 0 '-max-stall also limits the stall of the disk' 'fails if the disk is 2s late' \
		"${hunt[@]}" -runs 12 ./machine disk 1950
}

first_round() {
	have 'simrun flaky' /usr/bin/python3 || return
	cp "$top/tests/threads/stalls/late_test.py" .
	answers 1 "simrun flaky passes on ulimit -n, and its first round has a stall" 'replay .simrun/hunt-late_test-Late-test_worker-.*-[2-5]$' \
		bash -c 'ulimit -Sn 777 && exec "$@"' - simrun flaky -j 1 -timeout 2m -for 1h -runs 24 -until-fail -shrink 0 /usr/bin/python3 -m unittest late_test
	silent '... and no frame of the adapter is named' '<string>|<frozen simrun>'
	answers 1 '... and the run has recorded the limit' '\[\] is not true' simrun replay .simrun/hunt-late_test-*
}

random_numbers() {
	# shellcheck disable=SC2016
	local coin='[ $(($(od -An -N1 -tu1 /dev/urandom) % 3)) != 0 ]' dir seed
	answers 1 'a hunt names random numbers as the cause' '^  ([a-z]+:)? +depends on random numbers.*passes with -random-seed [1-8]$' \
		"${hunt[@]}" -seed 3 -runs 12 sh -c "$coin" # the first run fails with this seed
	dir=$(stored)
	equal 'cause.json has it' "$(cause "$dir" .kind)" random
	seed=$(simrun -q -seeds 1-20 sh -c "$coin" | sed -n 's/^FAIL seed \([0-9]*\).*/\1/p' | head -n 1)
	capture simrun shrink "seed-$seed"
	succeeds 'and that option does make the run pass' simrun -seed "$seed" -sched fifo \
		-random-seed "$(cause ".simrun/seed-$seed.shrunk" .details.passing_random_seed)" sh -c "$coin"
	capture simrun false
	answers 1 'a permanent failure' 'independent of thread order' simrun shrink seed-1
	silent '... does not depend on them' 'depends on random numbers'
	silent '... or on its start time' 'at which it starts'
}

# Seed 1 starts at 0.503 s past the second.
start_time() {
	local fraction='date +%N | grep -qv ^5' day='date +%m%d | grep -qv 0229' option
	capture simrun sh -c "$fraction"
	answers 1 'a failure in one part of a second' '^  ([a-z]+:)? +depends on the fraction of the second at which it starts' simrun shrink seed-1
	equal '... has a kind in cause.json' "$(cause .simrun/seed-1.shrunk .kind)" start-time
	read -ra option < <(sed -n 's/.*at which it starts: passes with //p' "$out_file")
	succeeds '... and passes with the printed option' simrun "${option[@]}" sh -c "$fraction"
	capture simrun -epoch 2096-02-29 sh -c "$day"
	answers 1 'a failure on one day' '^  ([a-z]+:)? +depends on the date or time at which it starts: passes with -epoch 2096-04-14' \
		simrun shrink seed-1
	answers 1 '... keeps its own date' '^FAIL seed' simrun replay seed-1.shrunk
}

# With one P, Go wakes both goroutines before its next syscall.
late_goroutine() {
	have 'the late goroutine' go || return
	CGO_ENABLED=0 go build -o timers "$top/tests/threads/stalls/timers.go"
	capture simrun -sched fifo -env GOMAXPROCS=1 -switch at=step,from=99ms,stall=60ms ./timers
	answers 1 'a stall names the late goroutine, and not the one that times out' 'goroutine [0-9]+ is [0-9]+ms late in main\.work \(timers.go:13\)' simrun shrink seed-1
}

if [ "${1-}" != more ]; then
	within_the_limit
	done_testing
fi
switches
beyond_the_limit
default_limit
process_and_disk
first_round
random_numbers
start_time
late_goroutine
done_testing
