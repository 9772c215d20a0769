#!/usr/bin/env bash
# -vary in hunts, sweeps, shards, corpora and pins.
# shellcheck disable=SC2016 # guests expand the variables
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
cp "$here/store.sh" .
echo '{"faults_after_setup": true, "faults": "crash"}' >store.json
hunt=(simrun hunt -c store.json)
found() { sed -n 's/^reproduce: .*replay //p' "$out_file" | head -n 1; }

# ---- bad input ----
for bad in A A=1 '=1,2' '1A=1,2' 'A=1,1' $'A=1,\xff' "A=$(seq -s, 251)"; do
	answers 129 "-vary $(printf %q "${bad:0:9}") is refused" '^simrun: .*vary' simrun -vary "$bad" true
done
printf '{"vary": {\n"A": [1, null]}}' >bad.json
answers 129 'a file names the line' 'bad.json:2: vary.A: expected each value' simrun -c bad.json true

# ---- a pass ----
succeeds 'the usual values hide the bug' "${hunt[@]}" -accept untested-value -fault-counts -runs 24 -vary ENGINE=log,tree,none -vary COLOUR=red,blue,green ./store.sh
says 'it says what a value added' '^  ENGINE=tree: [0-9]+ runs; alone in showing 1 behaviour$'
says 'and which added nothing' '^  COLOUR=green: [0-9]+ runs; added nothing$'
says 'a failing set-up is named' '^invalid, because its set-up fails: ENGINE=none COLOUR=.*no such engine'
says 'and hides no other value' '^values not tested: ENGINE=none$'
answers 2 'that value is a gap' 'no run with ENGINE=none reached a verdict' \
	simrun hunt -runs 3 -faults none -vary ENGINE=log,none ./store.sh

# ---- a find ----
varied=(-vary 'SNAPSHOT_EVERY=100,5' -vary 'COLOUR=red,blue')
answers 1 'a find says what it needs' 'fails with SNAPSHOT_EVERY=5, but not' "${hunt[@]}" -runs 30 -until-fail "${varied[@]}" ./store.sh
dir=$(found)
equal 'and not what it merely had' "$(jq -c 'map(.places // empty) | add' "$dir/cause.json")" '["SNAPSHOT_EVERY=5"]'
answers 1 'it replays' '^  values: SNAPSHOT_EVERY=5 COLOUR=red$' simrun replay "$dir"
mkdir known && capture simrun pin "$dir" known/bug.pin.json
equal 'a pin has the values' "$(jq -c '.env | sort' known/bug.pin.json)" '["COLOUR=red","SNAPSHOT_EVERY=5"]'
exits 1 'and fails its retest' simrun retest -runs 3 known/bug.pin.json
answers 0 '-known accepts the find' 'known/bug.pin.json' "${hunt[@]}" -runs 16 -known known "${varied[@]}" ./store.sh
exits 1 'but not if the usual value fails too' \
	"${hunt[@]}" -runs 16 -until-fail -known known -vary SNAPSHOT_EVERY=4,100 ./store.sh

pair=(-vary 'A=1,2,3' -vary 'B=1,2,3' -vary 'C=1,2,3' sh -c '[ $A$B != 23 ]')
answers 1 'a pair that fails without faults is a find' 'fails with A=2, but not' simrun hunt -runs 90 -corpus corpus "${pair[@]}"
says 'with both values' 'fails with B=3, but not'
says 'and the hunt goes on' '^90 runs: '
says 'it is one find' '^failure 1 of 1'
exits 1 'a corpus tries that combination first' simrun hunt -seed 5 -runs 2 -corpus corpus "${pair[@]}"

# ---- cost ----
many=(-vary 'A=1,2,3' -vary 'B=1,2,3' -vary 'C=1,2,3' -vary 'D=1,2,3' -vary 'E=1,2,3')
slow='dd if=/dev/zero of=/dev/null count=3000; exec ./store.sh'
capture "${hunt[@]}" -runs 24 -json on.json "${many[@]}" sh -c "$slow"
silent 'a short hunt tries every value' '^values not tested'
startups=$(jq -c .vary on.json | sort -u | wc -l)
holds 'in few start-ups' "$startups > 0 && $startups <= 4"

# ---- sweeps ----
capture simrun -seeds 1-20 -json sweep.json "${many[@]}" true
equal '20 of 243 combinations have all pairs' \
	"$(jq -s '[.[].vary | to_entries | [., .] | combinations | select(.[0].key < .[1].key)] | unique | length' sweep.json)" 90
echo '{"env": {"A": "0"}, "vary": {"A": [1, "x,y"]}}' >vary.json
answers 1 'simrun.json varies a sweep' '^  A=x,y: 2 runs, 2 failed$' simrun -c vary.json -seeds 1-4 sh -c '[ $A = 1 ]'
exits 1 'a seed keeps its values' sh -c "$(sed -n 's/^reproduce: //p' "$out_file")"
succeeds 'a later -env fixes the variable' simrun -c vary.json -env A=1 -seeds 1-4 sh -c '[ $A = 1 ]'
answers 2 'a sweep names an invalid value' '^invalid, .* ENGINE=none: ' simrun -seeds 1-2 -faults none -vary ENGINE=log,none ./store.sh
answers 1 'and reproduces a failure instead' '^reproduce: .* -seed 3 ' \
	simrun -seeds 2-3 -vary A=1,2 sh -c '[ $A = 1 ] && simrun setup-complete; false'
racy=(sh -c '[ $A = 1 ] || [ $(od -An -N1 -tu1 /dev/urandom) -lt 128 ] && simrun setup-complete')
answers 2 'a set-up that fails only in some seeds is no pass' 'its values work in other seeds; repeat it with -seed [0-9]' \
	simrun -seeds 1-16 -vary A=1,2 "${racy[@]}"
capture simrun hunt -j 1 -runs 150 -shrink 0 -vary "A=$(seq -s, 30)" "${racy[@]}"
says 'a hunt tries a second seed' 'work in other seeds; repeat it with -seed [0-9]+ -env A=[0-9]+$'
read -ra repeat < <(sed -n 's/.*repeat it with //p' "$out_file")
exits 1 'and names the first' simrun "${repeat[@]}" "${racy[@]}"
for shard in 1 2; do
	capture simrun -shard $shard/2 -shard-dir racy -seeds 1-16 -vary A=1,2,3 "${racy[@]}"
	capture simrun -shard $shard/2 -shard-dir sweep -seeds 1-6 -vary A=1,2,3 true
	capture simrun hunt -shard $shard/2 -shard-dir hunt -runs 8 -vary A=1,2 sh -c '[ $A = 1 ]'
done
answers 0 'a merge counts the values of all shards' '^  A=3: 2 runs$' simrun merge sweep
answers 1 'and keeps what a find needs' 'fails with A=2, but not' simrun merge hunt
answers 2 'and doubts such a set-up too' 'its values work in other seeds' simrun merge racy

# ---- secrets ----
capture simrun -seed 2 -vary API_TOKEN=Zq81kfh3Xw0p,Lm29dks8Qy7r,Pp73hsy1Vb5n false
capture simrun pack -public -o public.tar.gz seed-2
tar -xOf public.tar.gz --wildcards '*.json' '*.html' >packed
silent 'a public archive has no value of a secret' 'Zq81kfh3Xw0p|Lm29dks8Qy7r|Pp73hsy1Vb5n' packed

done_testing
