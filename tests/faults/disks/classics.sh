#!/usr/bin/env bash
# The classic missing syncs: one power loss explains each, and adding the sync that the report names removes the failure.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
${CC:-gcc} -O0 -g -o classics "$top/tests/faults/disks/classics.c" || exit 1
# Arguments: the way to save, the syncs, the failure to look for, and what exists at the start.
cat >driver.sh <<'END'
[ "$4" = nothing ] || mkdir data
[ "$4" != file ] || echo 1 >data/state
SYNCS=$2 SIMRUN_NODE=db ./classics "$1" | {
	saved=0
	while read -r what n; do
		[ "$what" = saved ] && saved=$n
		[ "$n" = -1 ] && found=corrupt
		[ "$n" -ge 0 ] && [ "$n" -lt $saved ] && found=lost
	done
	[ "${found:-}" != "$3" ] || { echo "the number is $3"; exit 1; }
}
END
shrunk=.simrun/seed-1.shrunk

explain() { # NAME 'OPTIONS' DRIVER_ARGUMENT...
	name=$1 disk=${2%% *} arguments=("${@:3}")
	# shellcheck disable=SC2086 # words
	exits 1 "$name: fails" simrun -q -sched fifo -disk $2 sh driver.sh "${@:3}"
	capture simrun shrink -q seed-1
	equal "$name: one fault, once" "$(jq -c '[.faults[].applied]' $shrunk/plan.json)" '[1]'
}
cause() { jq -c ".[0] | $1" $shrunk/cause.json; }
# No state at any crash point shows the failure once the program has these syncs.
mended_by() { # SYNCS
	answers 0 "$name: the named sync removes it" '^PASS .* 0 failed' \
		simrun -q -j 1 -sched fifo -disk "$disk" -explore crashes sh driver.sh "${arguments[0]}" "$1" "${arguments[@]:2}"
}
power=power:node=db,downtime=1ms

# With this id, the three power losses leave random states that fail only together.
explain 'rename' "posix -fault $power,id=a,call=rename,when=1..5+2" rename - corrupt directory
cause_says 'rename: the sync' '^the write .* was never made durable: fsync data/state.tmp before the rename$'
equal 'rename: the remedy' "$(cause .remedy.durable)" '["write:data/state.tmp"]'
mended_by f

explain 'rename of a synced file' "ext4 -fault $power,at=1500ms,policy=all-lost" rename f lost directory
cause_says 'rename of a synced file: the sync' '^the rename of data/state.tmp to data/state was never made durable: fsync data/$'
mended_by fd

explain 'rewrite, empty' "posix -fault $power,at=500ms,lose=write:state" rewrite - corrupt file
cause_says 'rewrite, empty: no sync helps' '^needs only the crash and no lost operation, so no sync helps$'

explain 'rewrite, old' "posix -fault $power,at=500ms,policy=all-lost" rewrite - lost file
silent 'rewrite, old: the truncation is not blamed' 'the new size'
equal 'rewrite, old: the remedy' "$(cause '[.remedy.durable, .proved]')" '[["write:data/state"],true]'
mended_by f

explain 'log' "xfs -fault $power,at=1500ms,policy=all-lost" append - lost file
equal 'log: the remedy' "$(cause '[.remedy.durable, .proved]')" '[["write:data/state"],true]'
mended_by f

explain 'new directory' "posix -fault $power,at=500ms,policy=all-lost" append - lost nothing
equal 'new directory: all three syncs' "$(cause .remedy.durable)" '["create:./*","create:data/*","write:data/state"]'
cause_says 'new directory: ext4 needs only one' '^on posix it can also fail because the new directory data .*: fsync \./$'
equal 'new directory: the key is that of ext4' "$(cause .key)" '"durable write:data/state"'
mended_by fdp

capture simrun -q -disk posix -fault "$power,at=500ms,policy=all-lost" sh driver.sh append - lost file
exits 1 'a small budget' simrun shrink -q -runs 3 seed-1
equal 'a small budget: the sync is still proved, by runs of its own' "$(cause '[.remedy.durable, .proved]')" '[["write:data/state"],true]'

cat >both.sh <<'END'
for node in a b; do SIMRUN_NODE=$node sh -c 'echo start; sleep 2' & done | grep -c start | grep -qv 4
END
capture simrun -q -fault power:node=a,at=1s,downtime=1ms -fault crash:node=b,at=1s,downtime=1ms sh both.sh
answers 1 'two faults' '^  scope:  an fsync would not fix it: ' simrun shrink -q -runs 12 seed-1
cause_says 'two faults: the crash is not the only need' '^needs no lost operation, so no sync helps$'

answers 2 'mutate without a power loss' '^UNKNOWN .* without a power loss' \
	simrun mutate -j 1 -seeds 1-2 -faults power:rate=1/h sh driver.sh append f lost file
says 'mutate without a power loss: names the mutation' 'fsync of files +not tested: no seed that called it had a power loss'
answers 2 'nothing to explore' 'no node changes a file' simrun -explore crashes true
answers 1 'exploring a run that fails anyway' 'fails even without power loss' simrun -explore crashes false

done_testing
