#!/usr/bin/env bash
# simrun why, on failures whose decisive moment is known. run.sh long: two causes, and the plot in a browser.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out

why() { jq -r "$1" "$dir/why.json"; }
events() { why ".$1.events[].text"; }
dir=.simrun/seed-1

cat >dice.c <<'END'
#include <stdio.h>
#include <sys/random.h>
#include <unistd.h>
static unsigned throw(const char *name)
{
	unsigned char byte = 0;
	for (int i = 0; i < 30; i++) {
		dprintf(1, "step %d\n", i);
		usleep(10000);
	}
	dprintf(1, "%s <b>throw</b>\n", name);
	return getrandom(&byte, 1, 0) == 1 ? byte : 0;
}
int main(int argc, char **argv)
{
	int lost = throw("first") < 32;
	lost &= argc < 2 || throw("second") < 160;
	throw("harmless");
	return lost;
}
END
"${CC:-cc}" -O1 -o dice dice.c

first_failure() { # ARGUMENT...: sets $dir
	simrun -q -faults none -seeds 1-200 -until-fail "$@" >"$work/out" 2>&1
	dir=$(echo .simrun/seed-*)
}

if [ "${1-}" = long ]; then
	first_failure ./dice twice
	exits 0 'two random choices' simrun why -moments 30 -json "$work/one.json" "$dir"
	equal 'the first makes the failure likely' "$(events rise | grep -c '^first')" 1
	equal 'the second makes it inevitable' "$(events inevitable | grep -c '^second')" 1
	exits 0 'two jobs and no snapshots' simrun why -moments 30 -j 2 -snapshots off -json "$work/two.json" "$dir"
	equal 'give the same result' "$(cat "$work/two.json")" "$(cat "$work/one.json")"
	export PYTHONPATH=$top/tests/lib PYTHONDONTWRITEBYTECODE=1
	if python3 -c 'import browser, sys; sys.exit(not browser.find_chromium())'; then
		mkdir -p "$top/build/pages"
		clean 'the plot' "$(python3 "$top/tests/search/why/page_test.py" "$dir/report.html" "$top/build/pages/why.png")"
	else
		skip 'the plot' 'no chromium'
	fi
	done_testing
fi

first_failure ./dice
exits 0 'one random choice' simrun why -samples 10 -json "$work/one.json" "$dir"
says 'the interval is named' '^the failure became inevitable between 0\.30[0-9]+s \([0-4] of 10\) and 0\.30[0-9]+s \(10 of 10\):$'
says 'with the syscall that decided' ' driver \[[0-9]+\]: getrandom\('
says 'and the limit of ten samples' 'may be as low as 72%'
equal 'the interval has few lines' "$(why '.inevitable.events | arrays | length <= 6')" true
equal 'the first moment rarely fails' "$(why '.moments[0] | .time_ns == 0 and (.same_failure | numbers) <= 4 and .passed >= 6')" true
equal '-json is why.json' "$(cat "$work/one.json")" "$(why tojson)"
equal 'the page has the result' "$(grep -c '"why":{"seed"' "$dir/report.html")" 1
exits 0 'few moments' simrun why -samples 4 -moments 2 "$dir"
says 'few moments: the limit is reported' '^stopped at the limit of -moments'
equal 'few moments: so many runs' "$(why '"\(.runs) \(.complete)"')" '8 false'
exits 0 'a late first moment' simrun why -samples 2 -moments 1 -from 0.4s "$dir"
says 'a late first moment: is after the cause' '^the failure was inevitable before the first moment'
exits 125 'a first moment after the failure' simrun why -from 1m "$dir"
exits 1 'the run directory still replays' simrun replay -q "$dir"
rm -r .simrun

# A node updates a file in place, and a crash in between loses it.
# shellcheck source=tests/search/retest/counter.bash
. "$top/tests/search/retest/counter.bash"
buggy
dir=.simrun/seed-1
exits 1 'a fault' simrun -q "${crash[@]}" -fault pause:id=harmless,node=n1,at=0.2s,for=1ms sh test.sh
exits 0 'a fault: why' simrun why -samples 2 seed-1
equal 'a fault: the interval is the fault' "$(why '.inevitable | "\(.from_ns) \(.to_ns)"')" '700000000 700000001'
says 'a fault: which is listed' '^ +0\.700000000s .*crash'
exits 0 'a fault that stays' simrun why -samples 2 -moments 3 -later keep seed-1
says 'a fault that stays: decides from the start' '^the failure was inevitable from the start.*given the faults'

"${CC:-cc}" -O1 -g -pthread -o lock_order "$top/tests/threads/switches/programs/lock_order.c"
exits 1 'a switch' simrun -q -sched fifo -switch at=pthread_mutex_lock,thread=4,pass=2 ./lock_order
exits 0 'a switch: why' simrun why -samples 2 seed-1
equal 'a switch: is in the interval' "$(events inevitable | grep -c 'is preempted for .*pthread_mutex_lock')" 1

cp dice lock_order
exits 125 'a changed program' simrun why seed-1
says 'a changed program: is refused' 'no longer the recorded one'
exits 0 'a passing run' simrun -q -keep true
exits 125 'a passing run: why' simrun why seed-1
says 'a passing run: is refused' 'did not fail, so there is nothing to explain'
exits 125 'a missing run' simrun why seed-99
exits 129 'no samples' simrun why -samples 0 seed-1
exits 129 'an unknown value' simrun why -later never seed-1
exits 129 'an unknown mode of -snapshots' simrun why -snapshots maybe seed-1
done_testing
