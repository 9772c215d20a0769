#!/usr/bin/env bash
# ext4 can commit a file's size before its data, which leaves zeros.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
head -c 8192 /dev/zero | tr '\0' x >pages
echo old >old
: >log
# Arguments: a file, and what the node does. It prints the file's size and its zeros, and fails if it has any or is empty.
cat >driver.sh <<'END'
SIMRUN_NODE=db sh -c "[ -e started ] && exit; $2; sleep 9; :" &
sleep 0.5
: >started
wait
zeros=$(tr -cd '\0' <"$1" | wc -c)
echo "left: $(wc -c <"$1") $zeros"
[ "$zeros" = 0 ] && [ -s "$1" ] || simrun fail 'the file is damaged'
END
write='dd if=pages bs=8k status=none'
append="$write >>log" replace="$write >new; mv new old" rewrite="$write of=old"
all=at=1s,policy=all-lost

leaves() { # NAME 'SIZE ZEROS' SETTINGS FILE SCRIPT
	capture simrun -disk "${disk:-ext4}" -fault "power:node=db,$3" sh driver.sh "${@:4}"
	says "$1" "^left: $2\$"
}

# Shrinks the last run, whose cause must then be possible on ext4.
fails_on_ext4() { # NAME [OPTION...]
	exits 1 "$1" simrun shrink -q "${@:2}" seed-1
	cause_has "$1" '.details.possible_on[0] == "ext4"'
}

leaves 'an append keeps its size' '8192 8192' at=1s,lose=data:log log "$append"
leaves 'its last page is zeros' '8192 4096' at=1s,lose=tail-data:log log "$append"
leaves 'its last page is missing' '4096 0' at=1s,lose=tail:log log "$append"
disk=xfs leaves 'xfs has no zeros' '0 0' at=1s,lose=data:log log "$append"
leaves 'a rename survives its data' '8192 8192' at=1s,lose=write:new old "$replace"
leaves 'a rewrite survives its data' '8192 8192' at=1s,lose=data:old old "$rewrite"
leaves 'an fsync before the rename helps' '8192 0' $all old "$write >new; sync new; mv new old; sync ."
for way in replace rewrite; do
	leaves "$way: an fsync of the directory does not help" '8192 8192' $all old "${!way}; sync . ."
	leaves "$way: an fsync of the file does" '8192 0' $all old "${!way}; sync . old"
	leaves "$way: so does the next commit" '8192 0' $all old "${!way}; sync .; : >other; sync ."
	leaves "$way: and time" '8192 0' at=6s,policy=all-lost old "${!way}"
done

answers 1 'a random power loss leaves zeros' 'the file is damaged' \
	simrun -j 1 -seeds 1-60 -until-fail -fault power:node=db,at=1s,policy=ext4-ordered sh driver.sh old "$replace"
disk=posix leaves 'posix leaves an empty file' '0 0' at=1s,lose=write:new old "$replace"
fails_on_ext4 'its explanation includes ext4'
says 'and names the sync' 'fsync .new. before the rename'

# The budget ends before lose= has replaced all three policies. A random state of ext4 seldom has zeros.
touch a b c
cat >three.sh <<'END'
for n in a b c; do SIMRUN_NODE=$n sh -c "[ -e started ] && exit; dd if=pages bs=8k status=none >>$n; sleep 9; :" & done
sleep 0.5
: >started
wait
[ -n "$(grep -LaP '\x00' a b c)" ] || simrun fail 'all logs have zeros'
END
faults=()
for n in a b c; do faults+=(-fault "power:node=$n,at=1s,policy=posix-random"); done
rm -r .simrun
capture simrun -seed 1 -disk posix "${faults[@]}" sh three.sh
fails_on_ext4 'so does that of a shrink with a small budget' -runs 12

# The same loss is harmless on ext4, where the file ends at a page. Zeros in its last page are not.
head -c 2000 pages >record
cat >short.sh <<'END'
SIMRUN_NODE=db sh -c '[ -e started ] && exit; dd if=record bs=8k status=none conv=notrunc of=log; sleep 9; :' &
sleep 0.5
: >started
wait
[ ! -s log ] || eval "$1" || simrun fail 'the record is damaged'
END
torn=(simrun -sched fifo -disk posix -fault 'power:node=db,at=1s,downtime=1ms,lose=tail:log' sh short.sh)
capture "${torn[@]}" 'cmp record log'
fails_on_ext4 'a torn write is tried with zeros'
for runs in 6 10 14 18; do
	exits 1 "a shrink with $runs runs" simrun shrink -q -runs $runs seed-1
	cause_has 'does not rule out ext4 without that' '.needs_posix or any(.details.not_seen_on[]?; . == "ext4") | not'
done
capture "${torn[@]}" 'wc -c <log | grep -qx 2000'
exits 1 'a shrink in which zeros are harmless' simrun shrink -q seed-1
cause_has 'it needs posix' '.needs_posix and .details.not_seen_on[0] == "ext4"'

capture simrun -fault power:node=db,$all sh driver.sh old "$replace; sync ."
drop_behaviours .simrun/seed-1 EXT4_ZEROS
capture simrun replay seed-1
says 'a run without EXT4_ZEROS has the whole file' '^left: 8192 0$'

done_testing
