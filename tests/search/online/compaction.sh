#!/usr/bin/env bash
# A default hunt soon tries a failed read in a recovery, and a crash and an error at the rare steps of a compaction.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires 'compaction' jq cc
cc -g -O1 -o compacting "$top/tests/search/online/compacting.c" || exit 1

# test.sh MODE stores twelve keys. In a quiet period it reads them back, and one that the snapshot had from the start.
printf z >snapshot
cat >test.sh <<'END'
SIMRUN_NODE=db ./compacting "$1" &
trap '' PIPE
ask() {
	until { exec 3<>/dev/tcp/127.0.0.1/7000 && printf %s "$1" >&3 && read -r -n 1 -t 1 reply <&3; } 2>/dev/null; do
		sleep 0.1
	done
}
ask '?z'
simrun setup-complete
for key in {a..l}; do ask "+$key"; done
simrun quiet 1h
sleep 1
for key in {a..l} z; do
	ask "?$key"
	[ "$reply" = y ] || simrun fail 'a key is lost'
done
END

# Prints the kind, the syscall and the file of each fault at a syscall that has fired in the run of seed 1.
fired() { jq -r '.faults[] | select(.applied > 0 and .call) | "\(.kind) \(.call) \(.path)"' .simrun/seed-1/plan.json; }
with_pairs() { # SETTINGS MODE
	rm -rf .simrun
	capture simrun -seed 1 -keep -disk ext4 -fault "crash-points:event=setup_complete,checks=1,evict=restart,$1" \
		bash test.sh "$2"
}

# ---- one run ----
with_pairs kinds=power+disk-error+disk-full+fsync-error,only=error,pairs=30,count=90 correct
equal 'the correct server survives the errors' "$? $(jq -r .verdict .simrun/seed-1/result.json)" '0 pass'
chosen=$(hash_line)
equal 'only=error reaches the recovery' "$(fired | grep -c -m 1 '^disk-error \(openat\|pread64\) snapshot$')" 1
capture simrun -seed 1 -disk ext4 -plan .simrun/seed-1/plan.json bash test.sh correct
equal 'its plan gives the same run' "$(hash_line)" "$chosen"
with_pairs kinds=crash+power,only=crash,files=snapshot.new,pairs=1 correct
equal 'no power loss follows the first crash before a change' "$(fired)" 'crash write snapshot.new'

# ---- hunts ----
often_finds 'a failed read in a recovery' -runs 30 -disk ext4 bash test.sh unread
often_finds 'a crash between a removal and a rename' -runs 15 -disk ext4 -faults crash,power bash test.sh removes
often_finds 'a failed write in a compaction' -runs 60 -disk ext4 bash test.sh skips
succeeds 'the correct server passes' simrun hunt -j 1 -runs 30 -disk ext4 bash test.sh correct
done_testing
