#!/usr/bin/env bash
# A hunt with no options finds each race of tests/threads/python/races/ within 100 runs, and its correct twin passes. TAP;
# races.sh TWIN_RUNS [NAME...]. PYTHON names the interpreter. Comments give the runs until the find, also for the C twin.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out time_limit=
python=${PYTHON:-/usr/bin/python3}
requires python "$python"
twin_runs=$1
shift
cp "$top"/tests/threads/python/races/*.py .
[ $# -gt 0 ] || set -- aba check_act counter double_checked drained_queue lock_order lost_wakeup refcount ring seqlock torn_pair

runs_to_find() {
	sed -n 's/^reproduce: .*hunt-[0-9]*-\([0-9]*\).*/\1/p' "$out_file" | head -n 1
}

for name; do
	rm -rf .simrun
	answers 1 "$name: a hunt finds the race, and names its line" "is preempted for .*\($name\.py:[0-9]+\)" \
		simrun hunt -q -j 1 -until-fail -runs 100 "$python" "$name.py"
	echo "# $name: run $(runs_to_find)"
	answers 1 "$name: the find replays" '^FAIL' simrun replay "$(sed -n 's/^reproduce: .* replay //p' "$out_file" | head -n 1)"
	[ "$twin_runs" -gt 0 ] || continue
	answers 0 "$name: the correct twin passes $twin_runs runs" "$(all_pass "$twin_runs")" \
		simrun hunt -q -j 1 -runs "$twin_runs" "$python" "$name.py" fixed
	if [ "$twin_runs" -ge 100 ] && [ -f "$top/tests/threads/races/$name.c" ]; then
		gcc -O2 -g -pthread -o "$name" "$top/tests/threads/races/$name.c" || exit 1
		capture simrun hunt -q -j 1 -until-fail -runs 300 "./$name"
		echo "# $name.c: run $(runs_to_find)"
	fi
done
done_testing
