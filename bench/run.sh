#!/usr/bin/env bash
# What simrun costs, as ratios: what is measured and what it is measured against run in turn, in this one run, so that the
# machine and its load drop out. A line each; with a goal, whether it is met. -json FILE writes the figures too.
# bench/run.sh [-json FILE] [NAME...]: only the measurements whose names begin like this.
# CPU_TIME=1 makes this script's own timings CPU time instead of wall-clock time, for a busy machine.
set -eu
cd "$(dirname "$0")/.."
simrun=${SIMRUN:-build/simrun}
CC=${CC:-gcc}
out=build/bench
json=
if [ "${1:-}" = -json ] || [ "${1:-}" = --json ]; then
	json=$2
	shift 2
	: >"$json"
fi
want=("$@")
mkdir -p $out
for p in loops notify share sockets timed; do
	[ $out/$p -nt bench/$p.c ] || $CC -O2 -Wall -Wextra -pthread -Isdk/c -o $out/$p bench/$p.c sdk/c/simrun.c
done

ROUNDS=${ROUNDS:-5}
missed=0

wanted() { # NAME
	[ ${#want[@]} = 0 ] && return
	local w
	for w in "${want[@]}"; do [[ $1 = "$w"* ]] && return; done
	return 1
}

# The fastest of a run, in nanoseconds.
time_of() { $out/timed 1 "$@" | cut -d' ' -f1; }

least() { # A B: the smaller; B alone when A is empty
	if [ -z "$1" ] || [ "$2" -lt "$1" ]; then echo "$2"; else echo "$1"; fi
}

# How many loops of the command, whose last argument is their number, take a good part of a second, without its start-up: at
# least FROM.
loops_for() { # FROM COMMAND...
	local n=$1
	shift
	while [ $(($(time_of "$@" $((3 * n))) - $(time_of "$@" "$n"))) -lt 60000000 ]; do n=$((n * 4)); done
	echo "$n"
}

# Two lengths of each loop are timed, so that what starting costs drops out. Keeps the least of each.
declare -A least_of
sample() { # KEY N COMMAND...
	local key=$1 n=$2
	shift 2
	least_of[$key.1]=$(least "${least_of[$key.1]:-}" "$(time_of "$@" "$n")")
	least_of[$key.3]=$(least "${least_of[$key.3]:-}" "$(time_of "$@" $((3 * n)))")
}

# The nanoseconds of one loop.
per_loop() { # KEY N
	awk -v a="${least_of[$1.1]}" -v b="${least_of[$1.3]}" -v n="$2" 'BEGIN { print (b - a) / (2 * n) }'
}

report() { # NAME VALUE REFERENCE UNIT GOAL WHAT
	local ratio verdict=
	ratio=$(awk -v a="$2" -v b="$3" 'BEGIN { printf "%.2f", a / b }')
	if [ -n "$5" ]; then
		verdict="goal $5: met"
		awk -v r="$ratio" -v g="$5" 'BEGIN { exit !(r > g) }' && { verdict="goal $5: MISSED"; missed=$((missed + 1)); }
		# The differences of a loaded machine can be less than nothing: then nothing was measured.
		awk -v a="$2" -v b="$3" 'BEGIN { exit !(a <= 0 || b <= 0) }' && { verdict="goal $5: NOT MEASURED, too much else runs"; missed=$((missed + 1)); }
	fi
	printf '%-12s %8s   %12.1f %s against %.1f: %s  %s\n' "$1" "x$ratio" "$2" "$4" "$3" "$6" "$verdict"
	[ -z "$json" ] || printf '{"name":"%s","value":%s,"reference":%s,"unit":"%s","ratio":%s,"goal":%s}\n' \
		"$1" "$2" "$3" "$4" "$ratio" "${5:-null}" >>"$json"
}

# With the default date, a file that the benchmarks have just built would make each run restart.
sim=("$simrun" -epoch "@$(($(date +%s) + 86400))" -q -faults none -trace off -seed 1 --)

# compare NAME FROM GOAL WHAT -- SIMULATED... -- REFERENCE...: one loop of each; they take turns.
compare() {
	local name=$1 from=$2 goal=$3 what=$4 n m i
	local -a a=("${sim[@]}") b=()
	shift 5
	while [ "$1" != -- ]; do
		a+=("$1")
		shift
	done
	shift
	b=("$@")
	wanted "$name" || return 0
	n=$(loops_for "$from" "${a[@]}")
	m=$(loops_for "$from" "${b[@]}")
	for ((i = 0; i < ROUNDS; i++)); do
		sample "$name.sim" "$n" "${a[@]}"
		sample "$name.ref" "$m" "${b[@]}"
	done
	report "$name" "$(per_loop "$name.sim" "$n")" "$(per_loop "$name.ref" "$m")" ns "$goal" "$what"
}

compare call 1000 1.25 'an emulated call, against a bare notification' -- $out/loops call -- $out/notify
compare read64 1000 1.6 '64 bytes of a file, against a bare notification' -- $out/loops read64 -- $out/notify
compare clock 1000 1.0 'a read of the clock, against the vDSO of the host' -- $out/loops clock -- $out/loops clock
compare futex 1000 '' 'a thread switch by futex, against native' -- $out/loops futex -- $out/loops futex
compare pipe64 1000 '' '64 bytes through a pipe, against native' -- $out/loops pipe64 -- $out/loops pipe64
compare pipe64k 1000 '' '64 KiB through a pipe, against native' -- $out/loops pipe64k -- $out/loops pipe64k
compare exec 10 '' 'fork, exec and wait, against native' -- $out/loops exec -- $out/loops exec

compare property 100000 '' 'a property that holds (SIMRUN_ALWAYS), against native, where nobody listens' -- $out/loops property -- $out/loops property
compare margin 100000 '' 'the same of a comparison with a margin' -- $out/loops margin -- $out/loops margin
compare op 1000 '' 'an operation recorded, against native, where nobody listens' -- $out/loops op -- $out/loops op

if wanted start; then
	read -r ns kb < <($out/timed $((4 * ROUNDS)) "${sim[@]}" /bin/true)
	# The goal is 20 ms: no ratio, since natively it is next to nothing.
	report start "$(awk -v n="$ns" 'BEGIN { print n / 1e6 }')" 20 ms 1.0 "simrun -seed 1 /bin/true, against 20 ms; $kb kB of memory"
fi

# A script's processes, 20 of them, one after the other: what a seed costs that does little.
if wanted seed; then
	# shellcheck disable=SC2016 # the inner shell expands it
	few=(bash -c 'for i in {1..20}; do /bin/true; done')
	mine='' swept='' native='' natives=''
	for ((i = 0; i < 2 * ROUNDS; i++)); do
		mine=$(least "$mine" "$(time_of "${sim[@]}" "${few[@]}")")
		native=$(least "$native" "$(time_of "${few[@]}")")
		swept=$(least "$swept" "$(time_of "$simrun" -q -faults none -trace off -j 1 -seeds 1-10 -- "${few[@]}")")
		natives=$(least "$natives" "$(time_of sh -c 'for i in 1 2 3 4 5 6 7 8 9 10; do "$@"; done' sh "${few[@]}")")
	done
	report seed "$(awk -v n="$swept" 'BEGIN { print n / 1e7 }')" "$(awk -v n="$natives" 'BEGIN { print n / 1e7 }')" ms 3 \
		'a seed of 21 processes in a sweep of ten, from start-up to tear-down, against native'
	report seed.alone "$(awk -v n="$mine" 'BEGIN { print n / 1e6 }')" "$(awk -v n="$native" 'BEGIN { print n / 1e6 }')" ms '' \
		'the same as the only seed, with all that the command does once'
fi

# Switches between calls: of eight seeds, since each draws its own, and with as much to do as a small test has.
if wanted preempt; then
	mine='' without=''
	few=("$simrun" -q -faults none -trace off -j 1 -seeds 1-8)
	for ((i = 0; i < ROUNDS; i++)); do
		mine=$(least "$mine" "$(time_of "${few[@]}" -preempt default $out/share 30000)")
		without=$(least "$without" "$(time_of "${few[@]}" $out/share 30000)")
	done
	report preempt "$(awk -v n="$mine" 'BEGIN { print n / 1e6 }')" "$(awk -v n="$without" 'BEGIN { print n / 1e6 }')" ms 1.5 \
		'eight seeds of four threads that compute and lock, with -preempt default against without'
fi

# The same with the model of the disk, since a node may lose its power, and without.
disk() { # CONFIG... -- COMMAND...: a command line that runs the command as a node
	local -a cfg=()
	while [ "$1" != -- ]; do
		cfg+=("$1")
		shift
	done
	shift
	# shellcheck disable=SC2016 # the inner shell expands it
	disk=("${sim[@]::${#sim[@]}-1}" "${cfg[@]}" -- sh -c 'SIMRUN_NODE=n "$@"; exit' sh "$@")
}
loses=(-fault 'power:node=n,at=1000h')
if wanted disklog; then
	for ((i = 0; i < ROUNDS; i++)); do
		disk "${loses[@]}" -- $out/loops log
		sample disklog.with 10000 "${disk[@]}"
		disk -- $out/loops log
		sample disklog.without 10000 "${disk[@]}"
	done
	report disklog "$(per_loop disklog.with 10000)" "$(per_loop disklog.without 10000)" ns 2 \
		'a record and its fdatasync in a log of 64 MiB, with the model of the disk against without'
fi
if wanted diskmap; then
	for ((i = 0; i < ROUNDS; i++)); do
		disk "${loses[@]}" -- $out/loops msync
		sample diskmap.watched 2000 "${disk[@]}"
		disk "${loses[@]}" -debug-stores compare -- $out/loops msync
		sample diskmap.compared 30 "${disk[@]}"
	done
	report diskmap "$(per_loop diskmap.watched 2000)" "$(per_loop diskmap.compared 30)" ns '' \
		'a store and its msync in a mapped file of 64 MiB, against comparing all of it, as before Linux 6.7'
fi
if wanted diskmem; then
	disk "${loses[@]}" -- $out/loops dirty 256
	read -r ns kb < <($out/timed 1 "${disk[@]}")
	report diskmem "$kb" $((256 * 1024)) kB 2 "memory that 256 MiB take which are written over what is durable"
fi

if command -v redis-benchmark >/dev/null; then
	for c in 1 50; do
		for p in 1 16; do
			compare "redis$c.$p" $((200 * p)) '' "redis SET and GET, $c clients, $p requests at once, against native" -- bench/redis.sh $c $p \
				-- bench/redis.sh $c $p
		done
	done
	if [ -x examples/redis/cluster.sh ] && wanted cluster; then
		mine='' native=''
		for ((i = 0; i < ROUNDS; i++)); do
			mine=$(least "$mine" "$(time_of "${sim[@]}" examples/redis/cluster.sh)")
			native=$(least "$native" "$(NAP=0 time_of examples/redis/cluster.sh)")
		done
		report cluster "$(awk -v n="$mine" 'BEGIN { print n / 1e6 }')" "$(awk -v n="$native" 'BEGIN { print n / 1e6 }')" ms '' \
			'a seed of examples/redis, against the script natively without its long sleep'
	fi
	# What an hour of idle servers costs: they compute in it, so nobody can run it in no time.
	if wanted idlehour; then
		mine='' native=''
		for ((i = 0; i < (ROUNDS + 1) / 2; i++)); do
			mine=$(least "$mine" "$(time_of "${sim[@]}" bench/idle.sh 3600)")
			native=$(least "$native" "$(($(bench/idle.sh -cpu 10) * 360))")
		done
		report idlehour "$(awk -v n="$mine" 'BEGIN { print n / 1e6 }')" "$(awk -v n="$native" 'BEGIN { print n / 1e6 }')" ms 1.0 \
			'an hour of two idle redis, against the processor time that they take natively in an hour'
	fi
fi

# shellcheck source=bench/network.bash
. bench/network.bash

if wanted jobs; then SIMRUN=$simrun bench/jobs/run.py; fi
if wanted races; then SIMRUN=$simrun bench/scoreboard/run.py --all --family races --beside plain; fi
if wanted hunt; then SIMRUN=$simrun bench/scoreboard/run.py --family shallow --beside plain --beside dense; fi
if wanted checkers; then
	SIMRUN=$simrun bench/checker.sh ${json:+-json "$json"} || missed=$((missed + 1))
fi
[ $missed = 0 ] || echo "$missed goals missed"
