#!/usr/bin/env bash
# Runs the fuzzers of tests/fuzz/ under the sanitizers. They need the build of make SAN=1.
#
#   run.sh [SECONDS [NAME...]]   each for about so long (default 60), with new seeds
#   run.sh sample [NAME...]      each for a fixed number of inputs from the seed $SEED (default 1), for CI
#
# A file with LLVMFuzzerTestOneInput is a target of libFuzzer, and keeps its corpus in build/fuzz/NAME/. Coverage guides
# it in the folders of $guided, and in the files that its comment "fuzz: FILE..." names. Any other file is a program that
# takes a count and a seed, and fails by its status. "calls" is the guest fuzzer, under simrun itself: tests/guest/random_syscalls/run.sh.
# "rings" is a guest too, which fills the rings of io_uring.
# shellcheck disable=SC2317 # the functions are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../lib/command.sh"
cd "$top" || exit 1
seconds=${1:-60} names=${*:2} seed=${SEED:-$((RANDOM + 1))} out=build/fuzz
[ "$seconds" != sample ] || seed=${SEED:-1}
echo "# seed $seed"
guided=(base vclock kernel netsim checker)
flags=(-g -O1 -std=gnu23 -I. -D_GNU_SOURCE -DSIMRUN_SAN '-DSIMRUN_VERSION="fuzz"' -fno-omit-frame-pointer -fno-sanitize-recover=undefined -w)
# NULL + 0 stands for an empty list in many places. The next C allows it; clang's sanitizer cannot tell it from others.
clang=(clang-22 "${flags[@]}" '-fsanitize=fuzzer-no-link,address,undefined' -fno-sanitize=pointer-overflow)
[ "$seconds" != sample ] || clang+=(-O0) # compiling takes longer than the sample
read -ra libs < <(echo build-san/libsimrun.a -lcmocka -lelf "$(make -s --no-print-directory print-LIBS)")
mkdir -p "$out"

wanted() { [[ -z $names || " $names " = *" $1 "* ]]; } # NAME

# Builds the guided folders once. Objects are named by their whole path: two folders may have a file of the same name.
guided_library() {
	local source
	[ ! -e "$work/guided.a" ] || return 0
	for source in $(find "${guided[@]}" -name '*.[cS]' | sort); do
		"${clang[@]}" -c -o "$work/${source//\//-}.o" "$source" || return
	done
	ar rcs "$work/guided.a" "$work"/*.o
}

libfuzzer_target() { # NAME
	local more budget=(-max_total_time="$seconds" -max_len=65536 "$out/$1")
	[ "$seconds" != sample ] || budget=(-runs=3000 -max_len=4096 -max_total_time=30)
	read -ra more < <(sed -n 's/^.*fuzz: \([a-z_ /.0-9]*\).*$/\1/p' "tests/fuzz/$1.c" | tr '\n' ' ')
	mkdir -p "$out/$1"
	guided_library && "${clang[@]}" -fsanitize=fuzzer -o "$out/$1.bin" "tests/fuzz/$1.c" "${more[@]}" "$work/guided.a" "${libs[@]}" &&
		"$out/$1.bin" -seed="$seed" -artifact_prefix="$out/$1-" "${budget[@]}"
}

program() { # NAME
	local count=2000 end=$((SECONDS + ${seconds/sample/0})) round=$seed
	case $1 in disk | checker_plant*) count=2 ;; esac # these count rounds of long histories
	${CC:-$(tools/find-compiler.sh)} "${flags[@]}" -fsanitize=address,undefined -o "$out/$1.bin" "tests/fuzz/$1.c" "${libs[@]}" || return
	while echo "$out/$1.bin $count $round" && timeout -k 5 600 "$out/$1.bin" "$count" $((round++)) || return; do
		((SECONDS < end)) || return 0
	done
}

for source in tests/fuzz/*.c; do
	name=$(basename "$source" .c) kind=program
	wanted "$name" || continue
	! grep -q 'no fuzzer' "$source" || continue
	! grep -q LLVMFuzzerTestOneInput "$source" || kind=libfuzzer_target
	if "$kind" "$name" >"$out/$name.log" 2>&1; then ok "fuzz $name"; else not_ok "fuzz $name" "$(show "$out/$name.log")"; fi
done
if wanted calls; then
	out_file=$out/calls.log time_limit='' SIMRUN=build-san/simrun answers 0 'fuzz calls' '^ok .* seeds of random calls' \
		tests/lib/sanitizers/watch.sh tests/guest/random_syscalls/run.sh "$seconds" "$seed"
fi
fuzz_rings() {
	local last=$((seed + 7)) end=$((SECONDS + ${seconds/sample/0})) sanitized=$PWD/build-san/simrun
	gcc -g -O1 -D_GNU_SOURCE -o "$work/rings" tests/fuzz/rings.c || return
	while env -C "$work" "$top/tests/lib/sanitizers/watch.sh" "$sanitized" -j 1 -check -faults none -seeds "$((last - 7))-$last" ./rings 4000 ||
		return; do
		((last += 8, SECONDS < end)) || return 0
	done
}
if wanted rings; then
	if fuzz_rings >"$out/rings.log" 2>&1; then ok 'fuzz rings'; else not_ok 'fuzz rings' "$(show "$out/rings.log")"; fi
fi
((tap_n > 0)) || not_ok fuzz "there is no fuzzer '$names'"
done_testing
