#!/usr/bin/env bash
# Failures that need a crash and then a power loss: undone reads, their finds, and the cost of explaining a chain.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/ordered_hunt.bash
. "$top/tests/lib/ordered_hunt.bash"
${CC:-gcc} -g -I"$top/sdk/c" -o store "$top/tests/search/chains/store.c" "$top"/sdk/c/*.c -pthread || exit 1
cat >test.sh <<'SCRIPT'
#!/bin/sh
SIMRUN_NODE=db ./store &
simrun workload kv -targets tcp://db:7001 -clients 1 -keys 1 -write-percent 20 -timeout 50ms -for 3s "$@"
SCRIPT
chmod +x test.sh

undoing=(-fault 'crash:node=db,call=fdatasync,when=4,downtime=1ms'
	-fault 'power:node=db,call=fdatasync,when=5,downtime=1ms,policy=all-lost')
losing=(-env BUGS=no-sync -fault 'power:node=db,at=2s,downtime=1ms,policy=all-lost')
sweep=(simrun -j 1 -seeds 1-12 -until-fail)

answers 1 'an undone read has its own symptom' 'a read was undone: key .*no acknowledged write was lost' \
	"${sweep[@]}" "${undoing[@]}" ./test.sh
says 'the report names the option' 'add -undone-reads accept'
seed=$(sed -nE 's/^FAIL seed ([0-9]+).*/\1/p' "$out_file")
capture simrun shrink -runs 1 "seed-$seed"
equal 'its find names the option once' "$(grep -c 'add -undone-reads accept' "$out_file")" 1
capture simrun pin "seed-$seed" undone.pin.json
cp test.sh whole.sh && sed -i 's/-for 3s/& -min-ops 1000 -undone-reads accept/' test.sh
answers 2 'a retest with too few operations has a next step' '^  hint: .*a lower -min-ops' \
	simrun retest -j 1 -runs 2 undone.pin.json
mv whole.sh test.sh
succeeds 'the option accepts it' "${sweep[@]}" "${undoing[@]}" ./test.sh -undone-reads accept
says 'with a warning' 'a power loss undid a read'
echo '{"checker": {"undone_reads": "accept"}}' >accept.json
succeeds 'so does simrun.json' "${sweep[@]}" -c accept.json "${undoing[@]}" ./test.sh
answers 1 'the option accepts no lost write' '^FAIL .*linearizability' \
	"${sweep[@]}" "${losing[@]}" ./test.sh -undone-reads accept
silent 'which has another symptom' 'a read was undone'
answers 129 'an invalid value is refused' 'expected fail or accept' \
	simrun workload kv -targets tcp://db:7001 -undone-reads yes

wide=(./test.sh -keys 8 -write-percent 40 -undone-reads accept)
rm -rf .simrun
answers 1 'a chain loses acknowledged writes' '^FAIL .*linearizability' "${sweep[@]}" -env BUGS=manifest \
	-fault power-at-sync:event=setup_complete,syncs=4,count=4,crashes=0% \
	-fault power-at-sync:at=1s,syncs=12,crashes=100% "${wide[@]}" -rate 100
seed=$(sed -nE 's/^FAIL seed ([0-9]+).*/\1/p' "$out_file")
holds 'it has many faults' "$(jq '.faults | length' ".simrun/seed-$seed/plan.json") > 4"
capture simrun shrink -runs 20 "seed-$seed"
equal '20 runs leave the crash and the power loss' \
	"$(jq -r '[.faults[].kind] | join(" ")' ".simrun/seed-$seed.shrunk/plan.json")" 'crash power'
says 'they name the recovery' 'fix: +after the restart, fsync .MANIFEST'
says 'and prove the missing sync' 'verified: the run passes'

ordered_hunt 'a failed write, and then a sequence' \
	'{kind: "disk-error", node: "db", call: "write", path: "log-*", at: "1s", for: "1s"},
	 {kind: "crash", node: "db", at: "2s", downtime: "1ms"}' \
	'{kind: "crash", id: "c", node: "db", call: "fdatasync", path: "MANIFEST", when: "2", downtime: "1ms"},
	 {kind: "power", node: "db", "end-of": "c", lag: "120ms", downtime: "1ms", policy: "all-lost"}' \
	-seed 1 -env BUGS=manifest,sync-error "${wide[@]}" -keys 32 -write-percent 80
says 'the sequence does not join the find of the disk error' 'fix: .*fsync .MANIFEST'
says 'which stays a find' '^FAIL +2 distinct failures'
done_testing
