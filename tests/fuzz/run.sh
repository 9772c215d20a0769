#!/usr/bin/env bash
# make fuzz: every fuzzer in tests/fuzz/ for SECONDS (default 60) each, under the sanitizers. run.sh [SECONDS [NAME...]]
# A file with LLVMFuzzerTestOneInput is a target of libFuzzer (clang) and keeps its corpus in build/fuzz/NAME/; any other
# is a program that draws its own inputs and fails by its status. A comment "fuzz: FILE..." names sources beyond those of
# base, vclock, kernel, netsim and checker. "calls" is the guest fuzzer, under simrun itself: tests/calls/run.sh.
set -u
cd "$(dirname "$0")/../.." || exit 1
seconds=${1:-60}
[ $# -gt 0 ] && shift
out=$PWD/build/fuzz
passed=0 failed=0
mapfile -t pure < <(find base vclock kernel netsim checker -name '*.[cS]' | sort)
flags=(-g -O1 -std=gnu11 -I"$PWD" -D_GNU_SOURCE -DSIMRUN_SAN -fno-omit-frame-pointer -fno-sanitize-recover=undefined -w)
libs=(-lcmocka -ljansson -lxxhash -lZydis -lelf -lm)

report() { # NAME STATUS
	if [ "$2" = 0 ]; then
		passed=$((passed + 1))
		echo "ok - fuzz $1"
	else
		failed=$((failed + 1))
		echo "not ok - fuzz $1"
		tail -n 20 "$out/$1.log" | sed 's/^/# /'
	fi
}

# NULL + 0 stands for an empty list in many places. The next C allows it; clang's sanitizer cannot tell it from others.
exempt=-fno-sanitize=pointer-overflow

# The rooms that know nothing of Linux, once for all fuzzers of a compiler: library CC FLAG...
library() {
	local dir=$out/$1 c
	[ -f "$dir/fresh" ] && return
	rm -rf "$dir" && mkdir -p "$dir" || return
	# Objects are named by their whole path: two folders may have a file of the same name.
	for c in "${pure[@]}"; do "$1" "${flags[@]}" "${@:2}" -c -o "$dir/${c//\//-}.o" "$c" || return; done
	ar rcs "$dir/pure.a" "$dir"/*.o && touch "$dir/fresh"
}
rm -f "$out"/{clang,gcc}/fresh

for src in tests/fuzz/*.c; do
	name=$(basename "$src" .c)
	if [ $# -gt 0 ] && [[ " $* " != *" $name "* ]]; then continue; fi
	grep -q 'no fuzzer' "$src" && continue # but what other tests make histories with
	mkdir -p "$out/$name"
	read -ra more < <(sed -n 's/^.*fuzz: \([a-z_ /.0-9]*\).*$/\1/p' "$src" | tr '\n' ' ')
	if grep -q LLVMFuzzerTestOneInput "$src"; then
		library clang -fsanitize=fuzzer-no-link,address,undefined $exempt >"$out/$name.log" 2>&1 &&
			clang "${flags[@]}" -fsanitize=fuzzer,address,undefined $exempt -o "$out/$name.bin" \
				"$src" "${more[@]}" "$out/clang/pure.a" "${libs[@]}" >>"$out/$name.log" 2>&1 &&
			"$out/$name.bin" -max_total_time="$seconds" -max_len=65536 "$out/$name" >>"$out/$name.log" 2>&1
	else
		library gcc -fsanitize=address,undefined >"$out/$name.log" 2>&1 &&
			gcc "${flags[@]}" -fsanitize=address,undefined -o "$out/$name.bin" \
				"$src" "${more[@]}" "$out/gcc/pure.a" "${libs[@]}" >>"$out/$name.log" 2>&1 &&
			timeout -k 5 "$((seconds * 4))" "$out/$name.bin" >>"$out/$name.log" 2>&1
	fi
	report "$name" $?
done
if [ $# = 0 ] || [[ " $* " = *" calls "* ]]; then
	mkdir -p "$out"
	make -s SAN=1 all >"$out/calls.log" 2>&1 &&
		SIMRUN=build-san/simrun tests/calls/run.sh "$seconds" "$RANDOM" >>"$out/calls.log" 2>&1
	report calls $?
fi
echo "1..$((passed + failed))"
echo "$passed passed, $failed failed, 0 skipped"
[ "$failed" = 0 ] && [ "$passed" != 0 ]
