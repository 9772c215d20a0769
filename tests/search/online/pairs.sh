#!/usr/bin/env bash
# The orphan rule, the pairs of a crash point and a variant, and the failed fsync as a default fault of stores.
#
#   pairs.sh      servers in C
#   pairs.sh go   the failed fsync in Go
# shellcheck disable=SC2016 # jq expands its own variables
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires 'pairs' jq cc
sources=$top/tests/search/online

# test.sh SERVER MODE stores twelve keys, and reads them back after a quiet period has begun.
cat >test.sh <<'END'
SIMRUN_NODE=db "./$1" "$2" &
trap '' PIPE
ask() {
	until { exec 3<>/dev/tcp/127.0.0.1/7000 && printf %s "$1" >&3 && read -r -n 1 -t 1 reply <&3; } 2>/dev/null; do
		sleep 0.1
	done
}
ask '?a'
simrun setup-complete
for key in {a..l}; do ask "+$key"; done
simrun quiet 1h
sleep 1
for key in {a..l}; do
	ask "?$key"
	[ "$reply" = y ] || simrun fail 'a key is lost'
done
END
hunt=(simrun hunt -j 1 -until-fail)
# Prints the filter's results for the faults that have fired in the stored run, without repetitions.
fired() { jq -c "[.faults[] | select(.applied > 0) | $2] | unique" "$1/plan.json"; } # RUN FILTER
last_find() { sed -n 's/^reproduce: simrun replay //p' "$out_file" | head -n 1; }

syncs_again() { # SERVER
	answers 1 "$1: a default hunt finds a second fsync after a failed one" 'a key is lost' \
		"${hunt[@]}" -runs 60 bash test.sh "$1" again
	find=$(last_find)
	# The restart may be a fault, or the one with which simrun follows a disk error.
	equal "$1: it needs the failed fsync" "$(fired "$find" '.kind | select(. == "fsync-error")')" '["fsync-error"]'
	equal "$1: the restart evicts the failed page" "$(fired "$find" '.evict // empty')" '["restart"]'
	succeeds "$1: -disk-error leaves out the failed fsync too" "${hunt[@]}" -runs 40 -faults -disk-error bash test.sh "$1" again
	succeeds "$1: a store that exits instead passes" "${hunt[@]}" -runs 40 bash test.sh "$1" exits
}

if [ "${1-}" = go ]; then
	requires 'pairs in Go' go
	go build -o slots_go "$sources/slots.go" || exit 1
	syncs_again slots_go
	done_testing
fi
for program in slots segments; do cc -g -O1 -o $program "$sources/$program.c" || exit 1; done
mkdir data index

# ---- the orphan rule ----
sweep=(simrun -j 1 -seeds 1-12 -until-fail -disk posix -fault 'power-at-sync:event=setup_complete,syncs=4,crashes=100%,count=12')
answers 1 'a sequence outlasts the syncs of other files' 'a key is lost' "${sweep[@]}" bash test.sh segments cached
succeeds 'and ends when the recovery has synced the directory' "${sweep[@]}" bash test.sh segments correct

# ---- one run ----
# Runs the correct server with these settings of crash-points, and stores the run as .simrun/seed-1.
with_pairs() {
	rm -rf .simrun
	capture simrun -seed 1 -keep -disk posix -fault "crash-points:event=setup_complete,evict=restart,$1" bash test.sh segments correct
}
with_pairs kinds=crash+power+stop+disk-error+disk-full+fsync-error,pairs=30,count=60
equal 'the correct server survives pairs of all kinds' "$? $(jq -r .verdict .simrun/seed-1/result.json)" '0 pass'
chosen=$(hash_line)
capture simrun -seed 1 -disk posix -plan .simrun/seed-1/plan.json bash test.sh segments correct
equal 'its plan gives the same run' "$(hash_line)" "$chosen"
with_pairs kinds=crash+stop,only=stop,pairs=3
equal 'only= limits the variants' "$(fired .simrun/seed-1 .kind)" '["stop"]'
equal 'each untried pair is taken once' "$(fired .simrun/seed-1 '[.call, .path]' | jq length)" 3
with_pairs kinds=crash,files=data
equal 'kinds= limits the faults' "$(fired .simrun/seed-1 .kind)" '["crash"]'
with_pairs kinds=disk-error+disk-full+fsync-error,files=data
equal 'files= limits the points' "$(fired .simrun/seed-1 '[.kind, .path]')" '[["fsync-error","data"]]'
answers 129 'an unknown kind is refused' "invalid kind 'pause'" simrun -fault crash-points:at=1s,kinds=crash+pause true
answers 129 'so are damaged counts' 'hexadecimal digits' simrun -fault crash-points:at=1s,tried=12 true

# ---- hunts ----
answers 1 'a hunt finds the sequence' 'a key is lost' "${hunt[@]}" -runs 30 -disk posix -faults -fsync-error bash test.sh segments cached
capture simrun pin "$(last_find)" cached.pin.json
# The edit moves every later event, so the stored times no longer select the crash point.
sed -i 's/^for key in {a..l}; do ask "+/sleep 0.37; for key in {m..p} {a..l}; do sleep 0.05; ask "+/' test.sh
answers 1 'its retest finds it after an edit' 'a key is lost' simrun retest -j 1 -runs 24 -until-fail cached.pin.json
sed -i.cached '1s/"$2"/correct/' test.sh
succeeds 'and passes after the fix' simrun retest -j 1 -runs 24 cached.pin.json
mv test.sh.cached test.sh
# Only the fault of this pin asks for a restart, and not its configuration. All pins of 0.8.0 with a disk error are so.
printf '%s\n' 'bash test.sh slots exits' '[ -e fixed ] || simrun fail bug' >unfixed.sh
rm -rf .simrun
exits 1 'a run with a disk error fails' simrun -seed 1 -fail-stop off \
	-fault disk-error:node=db,call=pwrite64,path=pages,when=2,scope=data,then=restart bash unfixed.sh
capture simrun pin .simrun/seed-1 error.pin.json
touch fixed
succeeds 'its retest restarts the store after each disk error' simrun retest -j 1 -runs 12 -until-fail error.pin.json
syncs_again slots
# This script stores twelve more keys after its only quiet period. Nothing would check a store that stops then.
sed 's/^simrun quiet 1h/simrun quiet 2s; sleep 3; for key in {m..x}; do ask "+$key"; done/' test.sh >late.sh
succeeds 'no disk error follows the last quiet period' "${hunt[@]}" -runs 40 bash late.sh slots exits
silent 'so every run has a verdict' inconclusive
answers 1 'with +fsync-error, its recovery sees the failed page' 'a key is lost' \
	"${hunt[@]}" -runs 60 -faults +fsync-error bash test.sh slots exits
says 'and the find says so' 'the pages of the failed sync stay in the cache'
done_testing
