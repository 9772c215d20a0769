#!/usr/bin/env bash
# Makes the pages that browser_test.py clicks through in headless Chromium. Screenshots stay in build/pages.
set -u
# shellcheck source=tests/commands/pages/runs.bash
. "$(dirname "$0")/runs.bash"
export PYTHONPATH=$top/tests/lib PYTHONDONTWRITEBYTECODE=1
if ! python3 -c 'import browser, sys; sys.exit(not browser.find_chromium())'; then
	skip 'pages in a browser' 'no chromium'
	done_testing
fi

exits 1 'a small run' simrun -q -seed 1 "${faults[@]}" ./cluster.sh 1
exits 1 'a run of 100,000 operations' simrun -q -seed 2 -faults none python3 -I -S many_ops.py 10000 5
cat >spin.c <<'END'
#include <pthread.h>
#include <unistd.h>
static volatile int flag;
static void *set(void *arg) { usleep(1000); flag = 1; return arg; }
int main(void) { pthread_t t; pthread_create(&t, 0, set, 0); while (!flag) continue; return 1; }
END
"${CC:-cc}" -O1 -g -pthread -o spin spin.c
exits 1 'a run with a context switch, and no history' simrun -q -seed 3 -faults none ./spin

cat >luck.sh <<'END'
simrun prop sometimes 'the dice are thrown' true
case $(($(od -An -N1 -tu1 /dev/urandom) % 4)) in 0) simrun fail 'a <b>rare</b> failure' ;; 1 | 2) exit 3 ;; esac
END
exits 1 'a sweep' simrun -seeds 11-40 -fault crash:node=a,at=1s -html sweep.html sh -c 'SIMRUN_NODE=a sleep 9 & sleep 3; sh luck.sh'

mkdir job job/reports && cp shop.sh job && cd job || exit 1
exits 1 'a hunt with three finds' "${hunt[@]}" -html reports/hunt.html sh shop.sh 3
exits 0 'a hunt that passes' "${hunt[@]}" -html reports/pass.html sh shop.sh 0
cat >ctest <<'END'
#!/bin/sh
case $* in *--show-only*) ;; *) exit 1 ;; esac
jq -n '{tests: [{name: "healthy", command: ["true"]}, {name: "missing"},
	{name: "</div><img src=x onerror=\"window.injected=1\">", command: ["false"]}]}'
END
chmod +x ctest
exits 2 'a suite' simrun flaky -j 1 -runs 2 -shard 1/1 -html reports/suite.html ./ctest
# The large suite is a merge of that journal, with many copies of the test that passed.
jq -cs '(map(select(.test.name == "healthy")) | last) as $line |
	.[:-1] + [range(24997) as $i | $line | .test += {name: "case \($i)", ms: ($i * 1000), lacks_hunt: ($i < 7)}] + .[-1:] |
	(length - 2) as $states | to_entries[] | .key as $n | .value | if has("done") then .done = ([$n, $states] | min) else . end' \
	.simrun/shards/*/*.jsonl >journal
mv journal .simrun/shards/*/*.jsonl
answers 2 'a suite of 25,000 tests' '^25000 tests: ' simrun merge -html reports/large.html -junit large.xml
equal 'JUnit names those that got no hunt' "$(grep -c '^    <system-out>not tested: it uses threads' large.xml)" 7
cd .. && mv job/reports moved && rm -r job

mkdir -p "$top/build/pages"
python3 "$top/tests/commands/pages/browser_test.py" "$top/build/pages" >browser.out 2>&1
status=$?
while IFS=$'\t' read -r result name why; do
	if [ "$result" = ok ]; then ok "$name"; else not_ok "${name:-browser_test.py}" "$result $why"; fi
done <browser.out
equal 'browser_test.py ends normally' "$status" 0
done_testing
