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

mkdir -p "$top/build/pages"
python3 "$top/tests/commands/pages/browser_test.py" "$top/build/pages" >browser.out 2>&1
status=$?
while IFS=$'\t' read -r result name why; do
	if [ "$result" = ok ]; then ok "$name"; else not_ok "${name:-browser_test.py}" "$result $why"; fi
done <browser.out
equal 'browser_test.py ends normally' "$status" 0
done_testing
