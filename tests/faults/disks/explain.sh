#!/usr/bin/env bash
# simrun shrink explains a power loss: the operation that matters, its stack, the missing sync, and the file systems.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/ordered_hunt.bash
. "$top/tests/lib/ordered_hunt.bash"
out_file=$work/out
${CC:-gcc} -O0 -g -o store "$top/tests/faults/disks/store.c" || exit 1
cat >driver.sh <<'END'
mkdir data
SIMRUN_NODE=db ./store "$1" | { read -r line && : >acknowledged; cat; }
[ ! -e wrong ]
END
shrunk=.simrun/seed-1.shrunk

explain() { # BUG FILE_SYSTEM SETTINGS [OPTION...]
	capture simrun -q -sched fifo -disk "$2" -fault "power:node=db,at=1ms,downtime=1ms,$3" "${@:4}" sh driver.sh "$1"
	exits 1 "$1: shrink" simrun shrink -q seed-1
}
cause() { jq -c ".[0] | $1" $shrunk/cause.json; }

# Shrinks the run of a seed, whose cause must be a torn write. Its fix has two lines, or three with the caveat that a
# sync of another write may help. The transcript find-lost-write has their words.
is_torn() { # NAME SEED RUNS LINES
	exits 1 "$1: shrink" simrun shrink -q -runs "$3" "seed-$2"
	cause_has "$1" ".kind == \"torn-operation\" and (.shown | map(select(.part == \"fix\")) | length) == $4" \
		".simrun/seed-$2.shrunk"
}

explain name posix policy=all-lost
says 'a name: only it is lost' 'lose=create:data/\*@2,' $shrunk/trace.jsonl
silent 'a name: it is the smallest loss' 'not all of these'
cause_says 'a name: the sync' '^the name data/00002.mem was never made durable: fsync data/$'
says 'a name: the stack' '^ +created at open_file \(store.c:[0-9]+\), from new_name \(store.c:[0-9]+\), from main '
cause_says 'a name: the proof' "^passes with -durable 'create:data/\*'$"
cause_says 'a name: the file systems' '^needs -disk posix: .* ext4, xfs or btrfs$'
equal 'a name: cause.json' "$(cause '[.kind, .key, .remedy, .proved, .needs_posix]')" \
	'["missing-sync","durable create:data/*",{"durable":["create:data/*"]},true,true]'
equal 'a name: the stored run has no remedy' "$(jq -c '.config | [has("disk"), has("durable")]' $shrunk/run.json)" '[true,false]'
answers 1 'a name: replay shows the cause' 'data/00002.mem. was never made durable' simrun replay $shrunk
says_text 'a name: so does the page' 'was never made durable: fsync data/' $shrunk/report.html
exits 0 'a name: pin' simrun pin $shrunk name.json
equal 'a name: the pin has the cause' "$(jq -r '.causes[0].key' name.json)" 'durable create:data/*'
answers 1 'a name: shrinking again finds the same' 'entry of .data/00002.mem. was never' simrun shrink -q $shrunk

explain mkdir posix policy=all-lost
cause_says 'mkdir' '^the new directory data/7 was never made durable: fsync data/$'
cause_says 'mkdir: on all file systems' '^possible on ext4, xfs, btrfs and posix$'
equal 'mkdir: is stored with ext4' "$(jq -r .config.disk $shrunk/run.json) $(cause .needs_posix)" 'ext4 false'

explain append ext4 policy=all-lost
cause_says 'appends: the one that matters' \
	'^the write of 2000 bytes at offset 6000 of data/000001.vlog was never made durable: fsync data/000001.vlog$'
cause_has 'appends: the class has no file number' '.proved and .remedy.durable == ["write:data/*.vlog"]'

explain no-sync ext4 policy=all-lost
equal 'no sync at all: ext4 needs only that of the file' "$(cause .remedy)" '{"durable":["write:data/log"]}'

explain size xfs policy=all-lost
cause_says 'a size' '^the new size of data/table \(2000 bytes, from 0\) was never made durable: fsync data/table$'

explain rename btrfs policy=all-lost
cause_says 'a rename' '^the rename of data/state.new to data/state was never made durable: fsync data/$'
cause_has 'a rename: the proof' '.proved and .remedy.durable == ["rename:data/*"]'

explain unlink ext4 policy=all-lost
cause_says 'an unlink' '^the removal of data/lock was never made durable: fsync data/$'

explain mapped ext4 policy=all-lost
cause_says 'a mapped file' 'of the mapped file data/map was never made durable: msync data/map$'
says 'a mapped file: the stack of mmap' '^ +mapped at mapped \(store.c:[0-9]+\)'
cause_has 'a mapped file: the proof' '.proved and .remedy.durable == ["write:data/map"]'

explain torn posix lose=tail:wal
cause_says 'a torn write' '^the write of 2000 bytes at offset 0 of data/wal was torn \(only its start survived\)$'
cause_says 'a torn write: no sync helps' '^no sync helps: the power can fail before the sync'
cause_says 'a torn write: why -durable does' '^passes with -durable write:data/wal \(unlike a sync, that also prevents tearing\)$'
equal 'a torn write: cause.json' "$(cause '[.kind, .remedy]')" '["torn-operation",{"durable":["write:data/wal"]}]'

explain empty ext4 policy=all-lost
cause_says 'a state that a crash leaves too' '^needs only the crash and no lost operation, so no sync helps$'
equal 'a state that a crash leaves too: has no remedy' "$(cause '[.kind, .remedy]')" '["crash",null]'

# Losing everything would fail in another way.
cat >kept.sh <<'END'
SIMRUN_NODE=db sh -c '[ -e started ] || { : >name; echo x >other; sleep 2; exit; }; [ -e name ] && : >restarted' &
sleep 0.5
touch started
wait
[ ! -e restarted ]
END
capture simrun -q -disk posix -fault power:node=db,at=1s,lose=write:other sh kept.sh
exits 1 'a loss that does not matter: shrink' simrun shrink -q seed-1
cause_has 'a loss that does not matter: needs only the crash' '.kind == "crash"'
cause_has 'a loss that does not matter: does not need posix' '.needs_posix | not'

explain name ext4 policy=all-lost -fault fsync-lie:node=db
cause_says 'a lying disk: no sync helps' '^no sync helps while fsync-lie'

# Replicas in a temporary directory. An acknowledged file is lost only if both lose it.
cat >replicas.sh <<'END'
d=$(mktemp -d)
for node in primary backup; do
	mkdir "$d/$node"
	SIMRUN_NODE=$node sh -c '[ -e started ] || { : >"$0/$$.log"; sync "$0"; echo x >"$0/$$.log"; sleep 2; }; :' "$d/$node" &
done
sleep 0.5
touch started
wait
grep -q x "$d"/*/*.log
END
for seed in 1 2; do
	capture simrun -q -seed $seed -fault power:spec=all,at=1s,policy=all-lost sh replicas.sh
	exits 1 "replicas, seed $seed: shrink" simrun shrink -q seed-$seed
	equal "replicas, seed $seed: one key" "$(jq -c '.[0] | [.key, .proved]' .simrun/seed-$seed.shrunk/cause.json)" \
		'["durable write:/tmp/tmp*/*/*.log",true]'
done

# Two files lack a sync, and the loss of either gives the same failure.
cat >two.sh <<'END'
: >index
: >table
SIMRUN_NODE=db sh -c '[ -e started ] || { echo x >>index; echo x >>table; sleep 2; }; :' &
sleep 0.5
touch started
wait
[ -s index ] && [ -s table ]
END
capture simrun -q -disk btrfs -fault power:node=db,at=1s,policy=all-lost sh two.sh
exits 1 'two syncs: shrink' simrun shrink -q seed-1
cause_says 'two syncs: the second is named too' '^it can also fail because the write .* fsync (index|table)$'
equal 'two syncs: the remedy has both' "$(cause .remedy.durable)" '["write:./index","write:./table"]'

# No budget may make the report blame a file whose loss is harmless.
touch harmless
sed 's/echo x >>index;/echo x >>harmless; &/' two.sh >three.sh
capture simrun -q -sched fifo -disk btrfs -fault power:node=db,at=1s,downtime=1ms,lose=write:table sh three.sh
for runs in 12 16 20 24; do simrun shrink -q -runs $runs seed-1; done >"$work/budgets" 2>&1
silent 'a harmless file: is never a cause' 'can also fail because .*harmless' "$work/budgets"

# A temporary file has the class of the directory beside it.
cat >beside.sh <<'END'
SIMRUN_NODE=db sh -c '[ -e started ] || { : >probe; mkdir store.d; sleep 2; }; :' &
sleep 0.5
touch started
wait
[ -d store.d ]
END
capture simrun -q -disk posix -fault power:node=db,at=1s,policy=all-lost sh beside.sh
answers 1 'a directory stands for its class' 'the new directory .store.d. and 1 more like it' simrun shrink -q -runs 2 seed-1

sed -i 's/: >probe;/echo x | tee one two three four;/' beside.sh
capture simrun -q -disk posix -fault power:node=db,at=1s,policy=all-lost sh beside.sh
answers 1 'many classes and no budget' '^  cause: +5 kinds of operation were lost' simrun shrink -q -runs 2 seed-1
says 'many classes and no budget: the advice' 'is not known; shrink the run again'
silent 'many classes and no budget: none is blamed' 'never made durable'

# Only garbage in one file fails. A sync of the other file would change the random choices, and so seem to help.
cat >garbage.sh <<'END'
: >other
: >table
SIMRUN_NODE=db sh -c '[ -e started ] || { echo x >>other; echo xxxxxxxx >>table; sleep 2; }; :' &
sleep 0.5
touch started
wait
[ -z "$(tr -d 'x\n\0' <table)" ]
END
exits 1 'garbage' simrun -q -seed 19 -disk posix -fault power:node=db,at=1s,policy=posix-random sh garbage.sh
exits 1 'garbage: shrink' simrun shrink -q seed-19
cause_has 'garbage: the remedy has the file that matters' 'any(.remedy.durable[]; . == "write:./table")' .simrun/seed-19.shrunk
says 'garbage: the operations are not called the fewest' '^  note: +not all of these operations may matter: lose='

capture simrun -q -disk posix -fault power:node=db,at=1ms,policy=all-lost sh driver.sh name
exits 1 'a small budget: shrink' simrun shrink -q -runs 2 seed-1
says 'a small budget: says that the loss is not the smallest' '^  note: +not all of these operations may matter'
says 'a small budget: claims no proof' '^  fix: +not verified: '
equal 'a small budget: nor does cause.json' "$(cause '[.proved, .remedy]')" '[false,null]'

# ---- several power losses ----

# shrink_of NAME OPTION...
shrink_of() {
	capture simrun -q -sched fifo -disk posix "${@:2}"
	exits 1 "$1: shrink" simrun shrink -q -runs "${runs:-24}" seed-1
}
at_nice=power:node=db,downtime=1ms,call=getpriority # which nice calls

# Each start appends to the log, and only the record of the second is checked.
cat >rounds.sh <<'END'
: >starts
: >log
SIMRUN_NODE=db sh -c 'echo >>starts; sync starts; n=$(wc -l <starts); seq $n $((n * n)) >>log; echo "done $n"; nice' | cat >said
! grep -q 'done 2' said || grep -q 2 log
END
shrink_of 'a series' -fault $at_nice,when=1..2,policy=all-lost sh rounds.sh
says 'a series: only one round loses a write' 'lose=write:./log@1#2' $shrunk/trace.jsonl
cause_says 'a series: that write is named' '^the write of 6 bytes at offset 2 of log was never made durable'

cat >nodes.sh <<'END'
mkdir n1 n2
touch n1/log n2/log
for node in n1 n2; do
	SIMRUN_NODE=$node sh -c 'if [ -e started ]; then : >$0/restarted; else echo x >>$0/log; sleep 2; fi' $node &
done
sleep 0.5
touch started
wait
[ ! -e n1/restarted ] || [ -s n2/log ]
END
shrink_of 'two nodes' -fault power:node=n1,with=n2,at=1s,downtime=1ms,policy=all-lost sh nodes.sh
cause_says 'two nodes: the one that matters is named' '^the write of 2 bytes at offset 0 of n2/log was never made durable'

sed '$s/.*|| //' nodes.sh >second.sh
shrink_of 'only the second node matters' -fault power:node=n1,with=n2,at=1s,downtime=1ms,policy=all-lost sh second.sh
equal 'only the second node matters: it alone loses power' "$(jq -c '[.power_losses[].node]' $shrunk/result.json)" '["n2"]'

# On ext4, the sync of an earlier find's remedy would make the name durable too.
echo 'SIMRUN_NODE=db sh -c "[ -e done ] || { echo x >file; echo; sleep 2; }" | { read -r line && : >done; cat; }
[ ! -e done ] || [ -e file ]' >remedied.sh
shrink_of 'a run with a remedy' -durable write:./file -fault power:node=db,at=1s,downtime=1ms,policy=all-lost sh remedied.sh
cause_has 'a run with a remedy: the file systems are compared without it' '.details.possible_on == ["ext4", "xfs", "btrfs", "posix"]'

# Without the remedy, the earlier find ends the run. Ten runs are too few to try each file system with it too.
cat >earlier.sh <<'END'
: >log1; : >log2
SIMRUN_NODE=db sh -c '[ -e done ] || { echo x >>log1; echo x >>log2; echo; sleep 2; }' | { read -r l && : >done; cat; }
[ -e done ] || exit 0
[ -s log2 ] || kill -ABRT $$
[ -s log1 ]
END
capture simrun -q -sched fifo -disk posix -durable write:./log2 -fault power:node=db,at=1s,downtime=1ms,policy=all-lost sh earlier.sh
exits 1 'a small budget: shrink' simrun shrink -q -runs 10 seed-1
cause_has 'a small budget: the tried file systems are named' '.details.possible_on[0] == "ext4"'
cause_has 'a small budget: nothing is claimed of the others' '.details.not_seen_on == []'

cat >other.sh <<'END'
SIMRUN_NODE=web sh -c 'echo up; sleep 3; nice' >web.out &
SIMRUN_NODE=db sh -c '[ -e done ] || { echo x >file; sync file; echo; sleep 2; }' | { read -r l && : >done; cat; }
wait
[ ! -e done ] || [ -e file ] || [ $(grep -c up web.out) -lt 2 ]
END
shrink_of 'another node crashes at a syscall' -fault power:node=db,at=1s,downtime=1ms,policy=all-lost \
	-fault crash:call=getpriority,when=1,downtime=1ms sh other.sh
cause_has 'another node crashes at a syscall: that is no restart after the loss' .needs_posix

# shellcheck disable=SC2016 # the guest expands it
sed -i 's/: >$0\/restarted/[ $0 = n1 ] || [ -s n2\/log ] || kill -ABRT $$/' nodes.sh
capture simrun -q -sched fifo -fault power:node=n1,with=n2,at=1s,downtime=1ms,policy=all-lost sh nodes.sh
answers 1 'two nodes and no budget: the one that failed is named' ' of .n2/log. and 1 more like it' simrun shrink -q -runs 2 seed-1

# The first power loss only makes the node create its file again, and the second interrupts that.
cat >again.sh <<'END'
SIMRUN_NODE=db sh -c 'if [ -e file ]; then [ -s file ] || echo empty; else : >file; nice; echo x >>file; sync file; sleep 2; fi' |
	{ ! grep empty; }
END
shrink_of 'a repeated creation' -fault power:node=db,at=1s,downtime=1ms,policy=all-lost -fault $at_nice,when=2,policy=none-lost sh again.sh
cause_has 'a repeated creation: needs only a crash' '.kind == "crash"'
cause_has 'a repeated creation: needs neither a sync nor posix' '.remedy or .needs_posix | not'

# Here the crash must come after a further operation, where a short shrink does not try one.
sed -i 's/: >file;/echo >file;/; s/\[ -s file \]/[ ! -s file ] || grep -q x file/' again.sh
runs=12 shrink_of 'a longer creation' -fault power:node=db,at=1s,downtime=1ms,policy=all-lost -fault $at_nice,when=2,policy=none-lost sh again.sh
says 'a longer creation: a crash may be enough' '  a restart follows this loss, so a crash'
equal 'a longer creation: is not said to need posix' "$(cause .needs_posix)" false

# A crash can leave the file empty too, but only the third start notices that.
cat >third.sh <<'END'
: >starts
SIMRUN_NODE=db sh -c 'echo >>starts; sync starts; [ -e file ] || { : >file; sync .; echo x >>file; }
	nice; [ "$(wc -l <starts)" -lt 3 ] || [ -s file ] || echo empty' | { ! grep empty; }
END
shrink_of 'further restarts' -fault $at_nice,when=1..2,policy=all-lost sh third.sh
cause_says 'further restarts: no sync helps' '^needs no lost operation'

# The failure needs the very points at which a first run was interrupted. Another policy would move the second.
cat >points.sh <<'END'
: >log
points=$(SIMRUN_NODE=db sh -c 'echo start >&2; for i in 1 2 3 4 5 6 7 8; do echo >>log; printf $i; done')
echo "points $points"
[ "$points" != "$1" ]
END
series=(-fault 'power:node=db,downtime=1ms,moment=at-change,output=start,when=1..2' sh points.sh)
capture simrun -v -sched fifo -disk posix "${series[@]}" none
capture simrun -q -sched fifo -disk posix "${series[@]}" "$(sed -n 's/.*| points //p' "$out_file" | head -n 1)"
answers 1 'random points: no sync helps' '^  scope:  an fsync would not fix it: ' simrun shrink -q -runs 40 seed-1
cause_says 'random points: one crash is not enough' '^needs no lost operation'
json_has 'random points: they become times' '.faults | length > 0 and all(has("at") and (has("moment") | not))' $shrunk/plan.json

# Garbage, which lose= cannot describe, just before the program's own sync.
cat >synced.sh <<'END'
: >other
: >table
SIMRUN_NODE=db sh -c '[ ! -s table ] || exit 0; rm -f other; echo xxxxxxxx >>table; sync table'
[ -z "$(tr -d 'x\n\0' <table)" ]
END
capture simrun -q -seed 14 -sched fifo -disk posix -fault power:node=db,downtime=1ms,call=fsync,when=1,policy=posix-random sh synced.sh
is_torn 'garbage before a sync: no sync helps' 14 24 2
sed -i '$s/$/ || [ ! -e other ]/' synced.sh
capture simrun -q -seed 19 -sched fifo -disk posix -fault power:node=db,downtime=1ms,call=fsync,when=1,policy=posix-random sh synced.sh
is_torn 'garbage and another loss: a sync of that may help' 19 24 3
cat >segments.sh <<'END'
: >t1
: >t2
SIMRUN_NODE=db sh -c '[ ! -s t2 ] || exit 0; echo y >>t1; echo xxxxxxxx >>t2; sync t2'
[ -z "$(tr -d 'x\n\0' <t2)" ] || [ -s t1 ]
END
capture simrun -q -seed 19 -sched fifo -disk posix -fault power:node=db,downtime=1ms,call=fsync,when=1,policy=posix-random sh segments.sh
is_torn 'garbage and a loss of the same class: likewise' 19 24 3

# Like LevelDB with its manifest, the program syncs the directory first. On ext4, that makes the file's new size durable.
cat >sized.sh <<'END'
SIMRUN_NODE=db sh -c '[ ! -e manifest ] || exit 0; echo first >manifest; sync manifest .
	echo second >>manifest; : >table; sync .; sync -d manifest'
[ ! -e manifest ] || tr -d '\0' <manifest | cmp -s - manifest
END
capture simrun -q -sched fifo -disk ext4 -fault power:node=db,downtime=1ms,call=fdatasync,when=1,policy=all-lost sh sized.sh
is_torn 'zeros before a sync: no sync helps' 1 24 2

# Two overwrites are torn. The one that matters lacks a middle page, and has not changed its last.
printf '%4096s' 1 1 '' '' | tee spare live >old-block
printf '%4096s' 2 2 '' '' >new-block
cat >blocks.sh <<'END'
SIMRUN_NODE=db sh -c 'cmp -s old-block spare || exit 0
	for file in spare live; do dd if=new-block of=$file bs=16k conv=notrunc status=none; done; sync live'
cmp -s old-block live || cmp -s new-block live
END
for seed in 6 12; do
	capture simrun -q -seed $seed -sched fifo -disk posix -fault power:node=db,downtime=1ms,call=fsync,when=1,policy=posix-random sh blocks.sh
	is_torn "torn overwrites, seed $seed: no sync helps" $seed 30 2
	cause_has "torn overwrites, seed $seed: the harmless write is not named" \
		'.details.operations | map(.name) | unique == ["live"]' .simrun/seed-$seed.shrunk
done

# A node that does not restart needs no load, and the run with the remedy then has too few operations for a pass.
cat >idle.sh <<'END'
SIMRUN_NODE=db sh -c '[ ! -e running ] || [ -e manifest ] || : >broken; : >manifest; exec sleep 100' &
sleep 0.01; : >running
simrun workload register -model register -clients 1 -keys 1 -rate 10 -for 1s -min-ops 5 -within 1s \
	-read '[ ! -e broken ] && touch v$KEY && cat v$KEY' -write '[ ! -e broken ] && echo $VALUE >v$KEY'
END
capture simrun -q -sched fifo -disk posix -fault power:node=db,at=20ms,downtime=1ms,policy=all-lost sh idle.sh
exits 1 'a shrunk load' simrun shrink -q -runs 40 seed-1
cause_has 'a shrunk load: a directory lacks a sync' '.kind == "missing-sync" and .details.operations[0].what == "names"'
says 'a shrunk load: no pass is claimed' 'partly verified: the run does not fail .*, but has too few operations to pass'
equal 'a shrunk load: a hunt can avoid the find' "$(cause '[(.remedy.durable | length), .proved]')" '[1,false]'

# Every restart fails: in one way if the name was lost, and otherwise in another.
cat >both.sh <<'END'
SIMRUN_NODE=db sh -c '[ -e started ] || { echo x >name; sync name; echo start; sleep 2; exit; }; echo start' |
	{ read -r line && : >started && cat; } | grep -q start || exit 0
[ -e name ] && echo 'restarted' || echo 'the name is lost'
exit 1
END
power='kind: "power", node: "db", at: "1s", downtime: "1ms"'
ordered_hunt 'two finds' "{$power, policy: \"all-lost\"}" "{$power, policy: \"none-lost\"}" -disk posix sh both.sh
first_runs=$(sed -n 's/^failure . of 2, .* first in run \([0-9]*\).*/\1/p' "$out_file" | paste -sd '>')
holds 'two finds: the earlier one is listed last' "${first_runs:-0}"
equal 'two finds: it needs posix' "$(sed -n '/^failure 2 of 2/,$p' "$out_file" | grep -c 'no more than POSIX')" 1

done_testing
