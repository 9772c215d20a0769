#!/usr/bin/env bash
# simrun retest: it tells a fix from a change that only shifts the timing.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
# shellcheck source=tests/search/retest/counter.bash
. "$top/tests/search/retest/counter.bash"

buggy
exits 1 'the bug' simrun "${crash[@]}" sh test.sh
exits 1 'unchanged' simrun retest -runs 1 seed-1
says 'unchanged: the stored plan fails' '^  1 fails in the same way \(the stored plan\): assert: driver: the value is lost$'

fake_fix
exits 0 'a fake fix: the stored plan alone' simrun retest -runs 1 seed-1
exits 1 'a fake fix' simrun retest -runs 24 -json "$work/one.json" -junit "$work/x" seed-1
says 'a fake fix: is called one' '^  the stored plan passes now, but the failure has only moved$'
kept=$(sed -n 's/^reproduce: .*simrun replay //p' "$work/out")
equal 'a fake fix: JSON has each run, in order' "$(jq .neighbour "$work/one.json")" "$(seq 0 23)"
equal 'a fake fix: JSON names the first failure' "$(jq -sr 'map(select(.same_failure))[0].run_folder' "$work/one.json")" \
	"$kept"
equal 'a fake fix: JUnit has one failed case' "$(grep -c 'tests="1" failures="1"' "$work/x")" 1
exits 1 'a fake fix: the kept run replays' simrun replay "$kept"
exits 1 'two jobs' simrun retest -runs 24 -j 2 -json "$work/two.json" seed-1
equal 'two jobs: the same runs' "$(jq .determinism_hash "$work/two.json")" "$(jq .determinism_hash "$work/one.json")"
exits 1 '-until-fail' simrun retest -until-fail seed-1
says '-until-fail: stops' ' passed, 1 failed in '

real_fix
exits 0 'a real fix' simrun retest -runs 24 seed-1
says 'a real fix: passes' '^PASS \.simrun/seed-1  24 runs: 24 passed, 0 failed in '
silent 'a real fix: no warning' '^warning'

sed -i s/n1/renamed/ test.sh
exits 2 'a renamed node' simrun retest -runs 4 -junit "$work/x" seed-1
says 'a renamed node: JUnit has the gap' 'not tested: [^ ]*seed-1: the stored fault c rarely or never fires' "$work/x"
says 'a renamed node: the fault hits nothing' '^warning: fault c had an effect in the recorded run, but now never fires'
echo 'exit 3' >test.sh
exits 1 'another failure' simrun retest -runs 2 seed-1
says 'another failure: is told apart' '^  2 fail in another way'
echo 'simrun inconclusive' >test.sh
exits 2 'no verdict' simrun retest -runs 2 seed-1

# The bug moves from the second write to the fifth.
writes() { echo "[ -e value ] && exit; for i in $1; do echo \$i >>log; done; echo 1 >value; sleep 0.1" >server.sh; }
cat >test.sh <<'END'
SIMRUN_NODE=n1 sh ./server.sh
! grep -q 'bad.*bad' <<EOT || simrun fail twice
$(tr -d '\n' <log)
EOT
END
writes 'a bad'
exits 1 'a fault at a syscall' simrun -seed 2 -fault crash:node=n1,call=write,path=log,when=2,after sh test.sh
writes 'a b c d bad'
exits 1 'a fault at a syscall: other occurrences are tried' simrun retest -until-fail seed-2
says 'a fault at a syscall: the failure has moved' 'has only moved'

exits 125 'a missing run among others' simrun retest -runs 1 -junit "$work/x" nothing seed-2
says 'a missing run among others: they are tested' '^PASS \.simrun/seed-2 '
equal 'a missing run among others: JUnit has an error' "$(grep -c 'tests="2" failures="0" errors="1"' "$work/x")" 1
exits 129 'no run' simrun retest
exits 129 'no runs' simrun retest -runs 0 seed-1
done_testing
