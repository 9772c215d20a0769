#!/usr/bin/env bash
# Differential tests, planted violations, fuzzed readers and long correct histories of the checkers.
#   checker_fuzz.sh        a sample that differs every day
#   checker_fuzz.sh soak   ten million random histories against the oracle, and the rest as long
#   CHECK                  the command (default "simrun check")
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../lib/command.sh"
cd "$top" || exit 99
check=${CHECK:-simrun check} out_file=$work/out time_limit=
out=build/tests/fuzz
lib=${LIB:-build/libsimrun.a}
mkdir -p $out || exit 99

if [ "${1-}" = soak ]; then
	diff=10000000 lease=5000000 txn=5000000 levels=10000000 plant=2000 parse=1000000
else
	diff=100000 lease=20000 txn=40000 levels=20000 plant=15 parse=40000
fi
seed=${SEED:-$(date +%j)} # a different part of the space every day; a failure prints the history

build() {
	${CC:-$(tools/find-compiler.sh)} -std=gnu23 -I. -D_GNU_SOURCE -DFUZZ_MAIN -O2 -g -o "$out/$1" "tests/fuzz/$1.c" "$lib" \
		-ljansson -lxxhash -lm -ldl 2>"$out/$1.err" && return
	cat "$out/$1.err" >&2
	exit 99
}

run() { # program arguments
	p=$1
	shift
	"$out/$p" "$@" >"$out/$p.out" 2>&1
	status=$?
	grep '^#' "$out/$p.out"
	clean "$p $*: $(sed -n 's/^\(not \)*ok - //p' "$out/$p.out" | head -1)" "$([ $status = 0 ] || show "$out/$p.out")"
}

for p in checker_diff checker_lease checker_txn_diff checker_levels checker_plant checker_plant_more checker_parse; do build $p; done
${CC:-$(tools/find-compiler.sh)} -std=gnu23 -I. -D_GNU_SOURCE -O2 -o $out/gen bench/checker_gen.c "$lib" -lxxhash -lm || exit 99
run checker_diff $diff "$seed"
run checker_lease $lease "$seed"
run checker_txn_diff $txn "$seed"
run checker_levels $levels "$seed"
run checker_plant $plant "$seed"
run checker_plant_more $((4 * plant)) "$seed"
run checker_parse $parse "$seed"

# Correct histories of 100,000 operations.
for m in "register 100000 8 0 0" "register 100000 64 20 0" "queue 100000 32" "stack 100000 32" "counter 100000 32" "list-append 100000 100" "contended 100000 5" "rw-register 100000 100"; do
	# shellcheck disable=SC2086
	$out/gen $m "$seed" >"$out/long.jsonl"
	# shellcheck disable=SC2086 # words
	answers 0 "a correct history passes: $m" '^ok ' $check -q -timeline none -history "$out/long.jsonl"
	rm -f "$out/long.jsonl"
done
# The same of every model that generate.h knows: on one key, those whose reads return everything on keys of 200 operations. About
# twenty operations overlap; of the two models that take a search and have much state, ten.
build checker_long
while read -r m segment spread; do
	"$out/checker_long" "$m" 100000 "$segment" 64 "$seed" "$spread" >"$out/long.jsonl"
	# shellcheck disable=SC2086 # words
	answers 0 "a correct history passes: $m" '^ok ' $check -q -timeline none -model "$m" -history "$out/long.jsonl"
	rm -f "$out/long.jsonl"
done <<'X'
kv 100000 8
cas 100000 8
register 100000 8
cas-register 100000 8
queue 100000 8
stack 100000 8
counter 100000 8
priority-queue 100000 8
mutex 100000 8
owner-mutex 100000 8
reentrant-mutex 100000 8
fenced-mutex 100000 8
reentrant-fenced-mutex 100000 8
semaphore 100000 8
append 200 8
set 200 8
kv-append 200 8
deque 100000 3
multi-register 100000 3
X
# And of those that checker_plant_more knows.
for m in lease ids log watch bank long-fork; do
	"$out/checker_plant_more" long $m 100000 "$seed" >"$out/long.jsonl"
	# shellcheck disable=SC2086 # words
	answers 0 "a correct history passes: $m" '^ok ' $check -q -timeline none -model $m -history "$out/long.jsonl"
	rm -f "$out/long.jsonl"
done
done_testing
