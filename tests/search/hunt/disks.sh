#!/usr/bin/env bash
# The file systems of a hunt: the real ones in turn, and posix only if -disk, a pin or a stored failure has it.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires 'disks' jq
hunt=(simrun hunt -j 1 -seed 1 -faults power -max-stall 0)

# store.sh MODE: the node saves eight values, and prints each once it takes it for durable. Each mode has one bug.
#   posix  It does not sync the directory of a new file.
#   btrfs  It relies on the sync of another file to commit a rename.
#   empty  It renames an unsynced file, and can repair zeros, but not an empty file. xfs and btrfs leave that.
#   ext4   It cannot read a log that ends in zeros.
cat >node.sh <<'END'
[ ! -e started ] || exit 0
echo 0 >value; : >log; : >started; sync
for i in 1 2 3 4 5 6 7 8; do
	case $1 in
	posix) echo $i >"file$i"; sync "file$i" ;;
	btrfs) mv "job$i" "done$i"; echo $i >>log; sync log ;;
	empty) echo $i >next; mv next value; sync .; sleep 0.1; sync value ;;
	ext4) printf "%8192s" $i >>log; sleep 0.1; sync log ;;
	esac
	echo $i
	sleep 0.1
done
END
cat >store.sh <<'END'
touch job1 job2 job3 job4 job5 job6 job7 job8; sync
for i in $(SIMRUN_NODE=db sh node.sh "$1" | cat); do
	case $1 in
	posix) [ -e "file$i" ] ;;
	btrfs) [ -e "done$i" ] ;;
	empty) [ -s value ] ;;
	ext4) ! grep -qaP '\x00' log ;;
	esac || simrun fail 'a value is lost'
done
END
# Prints the file systems of the stored runs.
disks() { jq -rs 'map(.config.disk) | unique | join(" ")' .simrun/hunt-*/run.json; }

succeeds 'a bug that needs posix passes by default' "${hunt[@]}" -runs 14 -keep -html pass.html sh store.sh posix
equal 'the runs have the real file systems' "$(disks)" 'btrfs ext4 xfs'
says 'and posix is listed as not tested' 'no more than POSIX \(-disk posix\)' pass.html
for mode in ext4 btrfs empty; do
	often_finds "a bug that not every file system shows is found: $mode" -runs 14 -faults power -max-stall 0 sh store.sh $mode
done
rm -rf .simrun
succeeds '-disk gives every run one file system' "${hunt[@]}" -runs 8 -keep -disk xfs sh store.sh btrfs
equal 'which is the given one' "$(disks)" xfs

# ---- what was stored with posix ----
# Copies the records of a hunt with -disk posix to the corpus of a default hunt. Earlier releases have stored such records.
as_by_default() { # POSIX_CORPUS DEFAULT_CORPUS
	local folders=("$2"/*) # the folder of the records is the first, because that of the counts adds to its name
	find "$1" -mindepth 2 -maxdepth 2 -name '*.json' ! -name 'tried-*' -exec cp {} "${folders[0]}" \;
}

rm -rf .simrun
lost=(-fault 'power:node=db,at=450ms,policy=all-lost')
exits 1 '-disk posix finds the bug' "${hunt[@]}" -runs 2 -shrink 0 -disk posix -corpus failed-posix "${lost[@]}" sh store.sh posix
capture simrun pin hunt-1-2 posix.pin.json
succeeds 'a default hunt does not' "${hunt[@]}" -runs 2 -corpus failed "${lost[@]}" sh store.sh posix
as_by_default failed-posix failed
exits 1 'a stored failure keeps posix' "${hunt[@]}" -runs 2 -shrink 0 -corpus failed "${lost[@]}" sh store.sh posix
cp store.sh original.sh
sed -i '1a sleep 5' store.sh
exits 1 'so does the search of a retest, after an edit has moved the bug' simrun retest -j 1 -runs 30 -until-fail posix.pin.json
mv original.sh store.sh

# A hunt keeps the runs in which the node prints a new line.
cat >logs.sh <<'END'
: >log; sync
SIMRUN_NODE=db sh -c '[ ! -s log ] || echo recovering; for i in 1 2 3; do echo >>log; sync log; sleep 1; done' &
sleep 5
END
succeeds 'a hunt on posix keeps its runs' "${hunt[@]}" -runs 6 -disk posix -corpus kept-posix sh logs.sh
capture "${hunt[@]}" -runs 1 -corpus kept sh logs.sh
as_by_default kept-posix kept
rm -rf .simrun
succeeds 'a default hunt extends them' "${hunt[@]}" -seed 2 -runs 14 -keep -corpus kept sh logs.sh
says 'it has read them' '^corpus .*: [1-9][0-9]* records? read'
disks | grep . >"$work/disks"
silent 'and uses no posix' posix "$work/disks"

# ---- shrinking ----
exits 1 'a failure on btrfs needs only a crash' simrun -seed 1 -disk btrfs -fault power:node=db,at=1s,policy=none-lost \
	sh -c 'SIMRUN_NODE=db sh -c "echo >>starts; sleep 2" | cat; [ "$(wc -l <starts)" = 1 ]'
capture simrun shrink seed-1
equal 'so its smallest run has ext4' "$(jq -r .config.disk .simrun/seed-1.shrunk/run.json)" ext4
done_testing
