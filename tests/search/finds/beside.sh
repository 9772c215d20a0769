#!/usr/bin/env bash
# A hunt explains its failures while it searches on, and loses none of them.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

cat >restarts.sh <<'END'
SIMRUN_NODE=a sh -c 'echo >>starts; exec sleep 99' &
sleep 5
[ "$(wc -l <starts)" = 1 ] || { echo started twice; exit 1; }
END
hunt=(simrun hunt -j 3 -for 5m -max-stall 0 -fault 'crash:node=a,at=1s,downtime=1ms' -json "$work/runs.json" sh restarts.sh)
failures() { grep -sc '"verdict":"fail"' "$work/runs.json"; }
# shellcheck disable=SC2317 # await calls it
has_failures() { (($(failures) + 0 >= $1)); }
start() { # FAILURES
	rm -rf .simrun "$work/runs.json"
	env --default-signal "${hunt[@]}" >"$out_file" 2>&1 &
	await $! has_failures "$1"
}

for count in 1 20; do
	start $count
	kill -INT $!
	wait $!
	equal "Ctrl-C after failure $count" $? 130
	says "after failure $count: one find has every failed run" "^failure 1 of 1, in $(failures) runs?: .*started twice"
	equal "after failure $count: one run is stored" "$(find .simrun -maxdepth 1 -name 'hunt-*' | wc -l)" 1
done
says 'the find is explained' '^  (cause|fault):  a crashes'

start 1
kill -KILL $!
wait $! 2>/dev/null
# The hunt may have stored a second failure before the signal arrived.
for run in .simrun/hunt-*[0-9]; do
	answers 1 'a find replays after SIGKILL during its shrinking' 'started twice' simrun replay "$run"
done

echo '{"faults_after_setup": true}' >setup.json
late=(-j 1 -runs 2 -shrink 0 -fault 'start-delay:node=a,for=2s' sh -c
	'SIMRUN_NODE=a sh -c ": >up; exec sleep 99" & sleep 1; simrun setup-complete; test -e up')
answers 1 'a fault during set-up gets advice' 'faults_after_setup' simrun hunt "${late[@]}"
answers 1 'a late start also fails with faults_after_setup' '^  faults: 1 had an effect' simrun hunt -c setup.json "${late[@]}"
silent 'which is not advised again' 'faults_after_setup'
done_testing
