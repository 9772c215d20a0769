#!/usr/bin/env bash
# simrun hunt on small shell programs: its search, its finds, its options and its corpus.
# "sample" ends after one find and one use of a corpus, and "more" runs only the rest.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

# The node acknowledges each of six records, and of six new ones after each restart, which it logs.
# SYNC names what it syncs first: nothing, the file, or its directory too.
cat >store.sh <<'EOF'
mkdir data && sync
SIMRUN_NODE=n1 bash -c 'set -- data/*; [ ! -e "$1" ] || echo restarted >&3
for i in $$-{1..6}; do
	echo "$i" >>"data/$i"
	[ "$SYNC" = nothing ] || sync "data/$i"
	[ "$SYNC" != directory ] || sync data
	echo "$i"
	sleep 0.5
done' 3>&2 2>/dev/null | sort -u >acked
while read -r i; do [ -s "data/$i" ] || { echo "record $i is lost"; exit 1; }; done <acked
EOF
hashes() { jq -r .determinism_hash "$1" | tr '\n' ' '; }
find_dir() { sed -n 's/^reproduce: simrun replay //p' out | head -n 1; }

# Passes if the lost record is the only find in $work/finds.json.
finds_lost_record() { # NAME
	equal "$1" "$(jq -sc 'map(.message | test("status 1: record [0-9-]+ is lost"))' "$work/finds.json")" '[true]'
}

sample() {
	# The faults are fixed, because the first find of a search differs between hosts. Shrinking must remove the pause.
	seed=3
	unsynced=(-seed "$seed" -until-fail -runs 20 -env SYNC=nothing -fault 'pause:node=n1,at=200ms,for=10ms'
		-fault 'power:node=n1,at=1200ms,policy=all-lost' sh store.sh)
	exits 1 'unsynced data: found' simrun hunt -v -json a.json -finds "$work/finds.json" -junit a.xml -html a.html "${unsynced[@]}"
	finds_lost_record 'unsynced data: the cause'
	json_has 'unsynced data: the fault' 'any(.faults[]; test("^power:.*node=n1"))' "$work/finds.json"
	says 'the summary names what was tested' '^tested:'
	says 'and what was not' '^  I/O errors, failed syncs, corruption'
	says_text 'nor were shortages' '  too many open files, failed allocations (as with -faults +emfile,+enomem)'
	says 'JUnit has the command' "reproduce: simrun replay \.simrun/hunt-$seed-" a.xml
	equal 'the command is under the find, and the hash under the unshrunk run' \
		"$(grep -m1 'not shrunk:' a.xml | grep -oE 'reproduce:|not shrunk:|determinism hash:' | uniq | xargs)" \
		'reproduce: not shrunk: determinism hash:'
	says 'the page has the command' "simrun replay \.simrun/hunt-$seed-" a.html
	dir=$(find_dir)
	equal 'one run directory is kept' "$(echo .simrun/hunt-*)" "$dir"
	equal 'it is shrunk' "$(jq '.faults | length' "$dir/plan.json")" 1
	equal 'one object for each run' "$(jq -s 'length > 0 and [.[].run] == [range(1; length + 1)]' a.json)" true
	replays_alike 1 'the find replays to its hash' "$dir"

	exits 1 'the same hunt again' simrun hunt -shrink 0 "${unsynced[@]}"
	equal 'leaves the first find in place' "$(find_dir) $(jq '.faults | length' "$dir/plan.json")" "$dir-2 1"

	lossy=(-corpus corpus -shrink 0 -env SYNC=nothing sh store.sh)
	exits 1 'corpus: a first hunt' simrun hunt -until-fail -runs 200 -finds "$work/finds.json" "${lossy[@]}"
	finds_lost_record 'corpus: its search finds the unsynced data'
	exits 1 'corpus: the next tries its failure first' simrun hunt -seed 9 -runs 2 "${lossy[@]}"
	says 'corpus: records are read' '^corpus .*: [1-9][0-9]* records? read'
}

[ "${1-}" = more ] || sample
[ "${1-}" != sample ] || done_testing

for delay in pause:for=2s crash:downtime=2s; do
	answers 1 "$delay only delays the node until the power loss, and is removed" '^  (cause|fault):  n1 loses power' \
		simrun hunt -until-fail -runs 20 -env SYNC=nothing -fault "$delay,node=n1,call=openat,path=*-1,when=1" \
		-fault power:node=n1,at=4.2s sh store.sh
done

exits 0 'a short hunt' simrun hunt -j 1 -fault-counts -runs 5 sh -c 'sleep 1 & wait'
says 'one run is singular' ' in 1 run([,;]|$)'

lost_name=(-finds finds.json -fault 'power:node=n1,at=1200ms,policy=all-lost' -env SYNC=file sh store.sh)
exits 1 'unsynced directory: found' simrun hunt -runs 2 -disk posix "${lost_name[@]}"
equal 'it needs posix' "$(jq '.causes[0].needs_posix' finds.json)" true
exits 0 'and passes on ext4' simrun hunt -fault-counts -runs 8 -disk ext4 "${lost_name[@]}"
says 'which is named as tested' 'power [0-9]+ on ext4(,|$)'

safe=(-env SYNC=directory sh store.sh)
exits 0 'a correct program passes' simrun hunt -fault-counts -seed 5 -runs 14 -json a.json "${safe[@]}"
says 'kinds without a target are named' 'network faults.*no target'
exits 0 'a second hunt, with every run checked against an unobserved one' simrun hunt -seed 5 -runs 14 -check -json b.json "${safe[@]}"
equal 'has the same runs' "$(hashes b.json)" "$(hashes a.json)"
exits 0 'a run without faults' simrun -seed 5 -faults none -json b.json "${safe[@]}"
equal 'is the first run of the hunt' "$(hashes b.json)" "$(hashes a.json | cut -d' ' -f1) "
exits 0 '-faults narrows the kinds' simrun hunt -j 2 -runs 8 -faults pause -json a.json "${safe[@]}"
equal 'to those named' "$(jq -r '.faults | keys[]' a.json | sort -u)" pause

exits 1 'a program that fails without faults' simrun hunt -runs 50 sh -c 'exit 3'
says 'is reported as such' '^the run without faults does not pass'
says 'after one run' '^1 run: 0 passed, 1 failed'
exits 2 'a program that is always inconclusive' simrun hunt -runs 50 -inconclusive-exit 3 sh -c 'exit 3'
exits 2 'a program that is inconclusive under every fault' simrun hunt -runs 4 -inconclusive-exit 3 -fault pause:node=n1,at=10ms,for=9s \
	bash -c 'SIMRUN_NODE=n1 sleep 1; [ $SECONDS -lt 5 ] || exit 3'
says 'is not reported as tested' '^INCONCLUSIVE .*; no run with faults reached a verdict'
says 'its runs are named by their numbers' 'inconclusive .*\(runs 2, 3, 4\)'
exits 2 'a hunt with two faults of the user' simrun hunt -fault-counts -runs 3 -feedback all -fault 'crash:node=n1,output=no such line' \
	-fault pause:node=n1,at=10ms,for=2s sh -c 'SIMRUN_NODE=n1 sleep 1'
says 'names only the one that never fired' '^  crash\.1 of -fault or -plan \(no effect in any run'
mv .simrun stored && touch .simrun
exits 1 'a find that cannot be stored' simrun hunt -runs 1 sh -c 'exit 3'
silent 'has no command that would not work' '^reproduce:'
rm .simrun && mv stored .simrun

# One restart of the node is inconclusive; two and more fail in one of two ways.
cat >starts.sh <<'EOF'
SIMRUN_NODE=n1 bash -c 'echo up; for i in 1 2 3 4; do echo "$i" >f; sleep 0.2; done' | grep -c up >n
n=$(cat n)
[ "$n" -gt 1 ] || exit 0
[ "$n" -gt 2 ] || exit 3
if [ $((n % 2)) = 0 ]; then echo "even: $(seq -s ', ' "$n")"; else echo "odd after $n starts"; fi
exit 1
EOF
rm -r .simrun
exits 1 'hunt goes on after a failure' simrun hunt -runs 80 -shrink 0 -faults crash -inconclusive-exit 3 sh starts.sh
says 'inconclusive runs are counted apart' '^80 runs: .* [0-9]+ inconclusive'
equal 'the last line separates groups, and numbers do not' "$(grep -c '^failure [12] of 2,' out) $(find .simrun -maxdepth 1 -name 'hunt-*' | wc -l)" '2 2'

# Only after a restart is there a recovery. The node is vulnerable for 20 ms of a run of 10 s.
cat >recovers.sh <<'EOF'
SIMRUN_NODE=n1 bash -c 'if [ -e started ]; then
	sleep "0.$RANDOM"
	[ ! -e torn ] || : >lost
	: >torn; echo recovery begins; echo reading the journal; sleep 0.02; rm torn
fi
: >started
sleep 10'
[ ! -e lost ]
EOF
rm -r .simrun
often_finds 'a crash during recovery is found' -runs 20 -faults crash sh recovers.sh

simrun hunt -seed 2 -runs 10 -corpus corpus "${safe[@]}" >first.log 2>&1 &
exits 0 'corpus: two writers' simrun hunt -seed 3 -runs 10 -corpus corpus "${safe[@]}"
wait $!
equal 'corpus: both pass: exit status 0' $? 0
simrun hunt -seed 4 -corpus corpus -json killed.json "${safe[@]}" >/dev/null 2>&1 &
until [ "$(wc -l 2>/dev/null <killed.json)" -ge 4 ] 2>/dev/null || ! kill -0 $! 2>/dev/null; do sleep 0.1; done 2>/dev/null
kill -9 $!
wait $! 2>/dev/null
exits 0 'corpus: after kill -9' simrun hunt -runs 3 -corpus corpus "${safe[@]}"
says 'corpus: the records of those hunts are read' '^corpus .*: [1-9][0-9]* records? read'
silent 'corpus: no record is damaged' 'damaged'
for record in corpus/*/*.json; do truncate -s 20 "$record"; done
exits 0 'corpus: truncated records' simrun hunt -runs 3 -corpus corpus "${safe[@]}"
says 'corpus: are counted' '^warning: [0-9]+ files of the corpus are damaged'
exits 125 'corpus: a file in its place' simrun hunt -corpus store.sh true
says 'corpus: is named' "cannot use 'store.sh' as a corpus directory"

set -m # or the shell would make the hunt ignore SIGINT
simrun hunt -json stopped.json "${safe[@]}" >out 2>&1 &
set +m
until [ -s stopped.json ] || ! kill -0 $! 2>/dev/null; do sleep 0.1; done
kill -INT $!
wait $!
equal 'Ctrl-C ends the hunt by its signal' $? 130
says 'with a summary' '^interrupted: [0-9]+ runs?: '
nohup simrun hunt -for 5m -json nohup.json "${safe[@]}" >out 2>&1 &
await $! test -s nohup.json
kill -HUP $!
runs=$(wc -l <nohup.json)
await $! awk "END { exit NR <= $runs + 5 }" nohup.json && kill -TERM $!
wait $!
equal 'under nohup, SIGTERM ends it, and not the SIGHUP before' $? 143
mkfifo lines
env --default-signal simrun hunt -v -for 5m -env SYNC=nothing sh store.sh >lines 2>&1 &
{ sed -u '/failed (.*to see it now\|run folder/q' && kill -INT $! && cat; } <lines >out
wait $!
equal 'Ctrl-C between a find and its shrinking' $? 130
says 'prints the find' '^reproduce: simrun replay'

exits 0 'on a terminal' env TERM=xterm script -qec "simrun hunt -for 2s ${safe[*]}" /dev/null
says 'a line shows the progress' ' left  (profiling a run without faults|[0-9]+ runs  0 failed  last saw new behaviour [0-9]+ s ago)'

answers 0 'a list of former signals keeps the feedback' '^[1-9][0-9]+ behaviours seen' \
	simrun hunt -v -runs 1 -feedback syscalls,code,threads bash -c 'printf "at %s\n" step{a..t}{a,b}'

for bad in '-runs 0' '-seeds 1-5' '-feedback lines,nothing' '-explore crashes' '-R' '-copy-out x'; do
	# shellcheck disable=SC2086 # an option and its value
	exits 129 "hunt $bad is refused" simrun hunt $bad true
	equal "hunt $bad: in one line that names it" "$(wc -l <out) $(grep -c -- "'${bad%% *}" out)" '1 1'
done

exits 0 'a sweep that passes' simrun -seeds 1-3 -faults none true
equal 'says what it did not test' "$(grep '^not tested' out)" \
	'not tested: power loss, thread switches between syscalls, any fault; simrun hunt searches further'
done_testing
