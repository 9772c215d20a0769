#!/usr/bin/env bash
# Edges of programs built with clang's -fsanitize-coverage=trace-pc-guard: the numbers are those that the program finds itself, and
# threads change places between calls after so many of them.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
clang=
for try in clang clang-{19,18,17,16,15,14}; do
	if command -v "$try" >/dev/null; then
		clang=$try
		break
	fi
done
if [ -z "$clang" ]; then
	echo '1..0 # SKIP no clang'
	exit
fi

# "edges: 5 of 12 seen", as the program counts itself, all of these runs together. Each word is one run.
natively() { # "ARGS"...
	rm -f ../edges*
	local args
	for args in "$@"; do
		# shellcheck disable=SC2086
		EDGES=$work/edges ./counting $args >/dev/null
	done
	echo "edges: $(sort -u ../edges | wc -l) of $(cat ../edges.known) seen"
}

sim() { # ARGS...: what it says of edges
	"$simrun" "$@" >../out 2>&1 </dev/null
	grep '^edges: ' ../out || grep -q '^PASS' ../out || echo 'no verdict'
}

flags=(-O1 -fsanitize-coverage=trace-pc-guard)
for c in program part; do "$clang" "${flags[@]}" -fPIC -c "$top/tests/search/edges/$c.c" || exit 1; done
for c in count forward; do gcc -O1 -c "$top/tests/search/edges/$c.c" || exit 1; done
gcc -o counting program.o part.o count.o || exit 1

# ---- the ways to build it ----
if "$clang" "${flags[@]}" -o program program.o part.o 2>../out; then
	for args in 0 1 2 '0 1' '1 -2 0'; do
		# shellcheck disable=SC2086
		equal "program $args" "$(sim ./program $args)" "$(natively "$args")"
	done
	cp program stripped && strip stripped
	equal 'without symbols' "$(sim ./stripped 1)" "$(natively 1)"
	"$clang" -shared "${flags[@]}" -o libpart.so part.o && "$clang" "${flags[@]}" -o with-library program.o -L. -lpart -Wl,-rpath,"$PWD"
	equal 'with an instrumented library' "$(sim ./with-library 1)" "$(natively 1)"
else
	skip 'with the runtime of the sanitizers' "clang has none: $(tail -n 1 ../out)"
fi
gcc -O1 -I"$top/sdk/c" -o with-sdk program.o part.o "$top/sdk/c/simrun.c" -lm || exit 1
equal 'with the C SDK' "$(sim ./with-sdk 1)" "$(natively 1)"
if gcc -O1 -static -I"$top/sdk/c" -o static program.o part.o "$top/sdk/c/simrun.c" -lm 2>../out; then
	equal 'linked statically' "$(sim ./static 1)" "$(natively 1)"
fi
equal 'with the C SDK: natively it runs as well' "$(./with-sdk 1 2)" "$(./counting 1 2)"
gcc -o forwarding program.o part.o forward.o -ldl || exit 1
equal 'by way of libvoidstar.so' "$(sim ./forwarding 1)" "$(natively 1)"
"$clang" -shared "${flags[@]}" -o libalone.so part.o && gcc -o plain "$top/tests/search/edges/program.c" -Wl,--allow-shlib-undefined -L. -lalone -Wl,-rpath,"$PWD"
known=$((0x$(readelf -SW libalone.so | awk '$2 == "__sancov_guards" || $3 == "__sancov_guards" { sub(/.*PROGBITS/, ""); print $3 }') / 4))
equal 'a library whose program has none' "$(sim -env LD_PRELOAD=/usr/lib/libvoidstar.so ./plain 1 | cut -d' ' -f3-)" "of $known seen"
empty 'who counts himself is left alone' "$(sim ./counting 1)"
empty 'who counts himself still does' "$(sim -q sh -c 'EDGES=edges ./counting 1; test -s edges && echo edges: there')"

# ---- many runs, and the same run again ----
program=./with-sdk
sim -json ../json $program 1 >/dev/null
equal 'the JSON object has them' "$(grep -o '"edges":{[^}]*}' ../json)" "$(natively 1 | sed -E 's/edges: (.*) of (.*) seen/"edges":{"seen":\1,"known":\2}/')"
equal 'several processes count together' "$(sim sh -c "$program 0; $program 2")" "$(natively 0 2)"
equal 'seeds count together' "$(sim -seeds 1-30 sh -c "exec $program \$((\$(od -An -N1 -tu1 /dev/urandom) % 4))")" "$(natively 0 1 2 3)"
empty 'a program without guards has none' "$(sim /bin/true)"
succeeds 'twice: the same' simrun -check -keep -seed 3 $program 0 1
equal 'replay: the same' "$(sim replay seed-3)" "$(natively '0 1')"
equal 'replay: the same run' "$(grep -c 'the same run as recorded' ../out)" 1
equal 'the memory is not in /proc/self/maps' "$(sim -seed 1 $program 3 >/dev/null; head -n 1 ../out)" 0

# ---- switches after so many edges ----
switches=(-q -preempt default)
"$clang" -O2 -pthread -fsanitize-coverage=trace-pc-guard -o race "$top/tests/search/edges/race.c" 2>../out &&
	"$clang" -O2 -pthread -fsanitize-coverage=trace-pc-guard -DFIXED -o correct "$top/tests/search/edges/race.c" 2>>../out
if [ -x correct ]; then
	"$simrun" "${switches[@]}" -seeds 1-500 -until-fail ./race >../out 2>&1
	seed=$(sed -n 's/^FAIL seed \([0-9]*\) .*/\1/p' ../out | head -n 1)
	hash=$(sed -n 's/^ *determinism hash \([0-9a-f]*\) .*/\1/p' ../out | tail -n 1)
	equal 'a race far from any call is found' "${seed:+found}" found
	same=0
	for _ in 1 2 3 4 5 6 7 8 9 10; do
		"$simrun" "${switches[@]}" -seed "${seed:-1}" ./race >../out 2>&1
		if grep -q "^determinism hash $hash " ../out && grep -q '^FAIL' ../out; then same=$((same + 1)); fi
	done
	equal 'and found again, ten times' "$same" 10
	succeeds 'the correct program passes, twice the same' simrun "${switches[@]}" -check -seeds 1-20 ./correct
else
	skip 'switches after so many edges' "clang has no runtime: $(tail -n 1 ../out)"
fi
done_testing
