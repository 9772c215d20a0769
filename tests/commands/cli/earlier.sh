#!/usr/bin/env bash
# A stored failure is kept when another run needs its name, and a hunt does not begin unless it can store one.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out

stored() { (cd .simrun && echo *); }

echo 'simrun fail "a write is lost"' >t.sh
capture simrun sh t.sh
capture simrun sh t.sh
capture simrun -keep sh t.sh
equal 'the same run replaces its failure' "$(stored)" seed-1
echo 'simrun fail "a read is stale"' >t.sh
answers 1 'a run of other files gets the name' 'run folder: .simrun/seed-1$' simrun sh t.sh
answers 1 'the earlier failure still replays' 'a write is lost' simrun replay -inputs recorded earlier-1-seed-1
exits 0 'a run of another command passes' simrun -keep true
answers 1 'it keeps the failure too' 'a read is stale' simrun replay earlier-2-seed-1
capture simrun -seeds 1-2 -j 2 false
equal 'a pass is replaced' "$(stored)" 'earlier-1-seed-1 earlier-2-seed-1 seed-1 seed-2'
for i in 1 2 3 4; do simrun -seed 7 sh -c "exit $i" >/dev/null 2>&1 & done
wait
equal 'simultaneous commands lose no failure' "$(jq -r '.argv[2]' .simrun/*seed-7/run.json | sort | xargs)" 'exit 1 exit 2 exit 3 exit 4'
answers 0 'simrun runs removes them all' '^removed 8 run directories' simrun runs -remove -all
for i in 1 2 3 4; do simrun hunt -j 1 -seed 1 -runs 1 sh -c "exit $i" >/dev/null 2>&1 & done
wait
equal 'nor do simultaneous hunts of one seed' "$(jq -r '.argv[2]' .simrun/hunt-*/run.json | sort | xargs)" 'exit 1 exit 2 exit 3 exit 4'

share_with_users
user=()
[ "$(id -u)" != 0 ] || user=(setpriv --reuid 65534 --regid 65534 --clear-groups)
mkdir -p "$work/closed" "$work/taken/.simrun" && chmod 555 "$work/closed" "$work/taken/.simrun" && chmod 777 "$work/taken"
for directory in closed taken; do
	exits 125 "a hunt that could not store a find is refused: $directory" env -C "$work/$directory" "${user[@]}" simrun hunt -runs 2 true
done
chmod 777 "$work/taken/.simrun"
exits 0 'once it can, it runs' env -C "$work/taken" "${user[@]}" simrun hunt -runs 2 true
done_testing
