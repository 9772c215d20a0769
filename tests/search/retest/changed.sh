#!/usr/bin/env bash
# simrun replay after a change of the run's inputs.
# shellcheck disable=SC2016 # guests expand what is in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out

echo 'read -r word <data; [ "$word" = good ] || simrun fail "${word%% *}"' >test.sh
echo bad >data
exits 1 'a failure' simrun sh test.sh

echo good >data
exits 3 'fixed' simrun replay -json "$work/j" seed-1
says 'fixed: names the data file' "^  $PWD/data has changed"
silent 'fixed: names nothing else' 'test.sh'
says 'fixed: passes now' '^  the run passes now; it failed with assert: driver: bad$'
silent 'fixed: is no nondeterminism' 'nondeterminism'
equal 'fixed: JSON' "$(jq -r '[.verdict, .replay_outcome] + .inputs_changed | join(" ")' "$work/j")" "pass passes $PWD/data"

echo worse >data
exits 3 'another failure' simrun replay seed-1
says 'another failure: said' '^  the run fails in another way now; it failed with assert: driver: bad$'

echo bad >data
echo '# a comment' >>test.sh
exits 3 'the same failure' simrun replay seed-1
says 'the same failure: names the script' "^  $PWD/test.sh has changed"
says 'the same failure: said' '^  the run still fails in the same way$'
says 'the same failure: with its own verdict' '^FAIL seed 1 .* assert: driver: bad'

rm .simrun/seed-1/inputs.json
exits 3 'without a list of inputs' simrun replay seed-1
says 'without a list of inputs: names the script' "^  the host has changed $PWD/test.sh "
silent 'without a list of inputs: is no nondeterminism' 'nondeterminism'

exits 0 'a listing' simrun -keep -seed 3 ls
rm .simrun/seed-3/inputs.json
sleep 0.02 # files are stamped by a coarse clock
touch newcomer
exits 3 'a listing without a list of inputs' simrun replay seed-3
[ "$(stat -c %W newcomer)" = 0 ] || says 'a listing without a list of inputs: names the new file' "^  'newcomer' is new"

exits 0 'a leak from the host' simrun -keep -seed 2 -debug-leak 1 bash -c 'echo $SRANDOM'
exits 3 'equal inputs' simrun replay seed-2
says 'equal inputs: nondeterminism' '^FAIL seed 2 .* nondeterminism: the replay differs'
says 'equal inputs: said' '^  no file that the run read has changed$'
done_testing
