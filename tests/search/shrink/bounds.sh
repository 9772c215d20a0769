#!/usr/bin/env bash
# Candidates end soon after their failure, and explaining ends at the deadline or at Ctrl-C. See debug_ends.c for the variables.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/ordered_hunt.bash
. "$top/tests/lib/ordered_hunt.bash"

cat >watched <<END # [VARIABLE=VALUE] ARGUMENT...
#!/bin/sh
case \$1 in *=*) export "SIMRUN_DEBUG_\$1" && shift ;; esac
rm -f ends
SIMRUN_DEBUG_ENDS=\$PWD/ends exec "$simrun-debug" "\$@"
END
chmod +x watched
runs() { [ -s ends ] && jq -s "map(select(${1:-true})) | length" ends; } # prints nothing if no run has ended
long_failures() { runs '.virtual_ns > 30e9 and (.passed | not)'; }
find_dir() { sed -n 's/^reproduce: .* replay //p' "$out_file" | tail -n 1; }
stored_faults() { jq '.faults | map(select(.kind != "reseed")) | length' "$1/plan.json"; }
crashes() { # NODE...: one each second
	local node second=0
	faults=()
	for node; do faults+=(-fault "crash:node=$node,at=$((++second))s,downtime=1ms"); done
}

# ---- early ends ----

cat >dead.sh <<'END'
SIMRUN_NODE=db sh -c '[ -e started ] || { echo 1 >id; : >started; sync . started; }
	[ -s id ] || { echo "the id is lost" >&2; exit 1; }
	exec sleep 99' &
for i in 1 2 3; do sleep 20; done
[ -s id ]
END
power=(-fault 'power:at=500ms,node=db,downtime=100ms,policy=all-lost')
exits 1 'a node dies early' simrun -q -seed 1 "${power[@]}" sh dead.sh
answers 1 'its shrink proves the remedy' '  verified: the run passes' ./watched shrink seed-1
says 'and tries all file systems' 'reproduced on simulated ext4, xfs, btrfs$'
equal 'only the first and the stored run go on after the failure' "$(long_failures)" 2
answers 1 'the result replays' "determinism hash $(last_hash)" simrun replay .simrun/seed-1.shrunk
answers 1 'a hunt stops at ext4' 'reproduced on simulated ext4; simrun has not yet tried its models of xfs, btrfs$' simrun hunt -runs 2 "${power[@]}" sh dead.sh

cat >history.sh <<'END'
SIMRUN_NODE=db sh -c '[ ! -e up ] || : >broken; : >up; exec sleep 99' &
sleep 0.1
simrun workload register -clients 1 -keys 1 -for 2s -rate 5 -min-ops 1 \
	-write 'echo $VALUE >v.$KEY' -read '[ -e broken ] || cat v.$KEY 2>/dev/null || :'
for i in 1 2 3 4 5 6; do sleep 10; done
END
crashes db
exits 1 'a history is wrong early' simrun -q -seed 2 "${faults[@]}" sh history.sh
exits 1 'its shrink' ./watched shrink -runs 8 seed-2
json_has 'keeps the crash' '.faults | any(.kind == "crash" and .node == "db")' .simrun/seed-2.shrunk/plan.json
equal 'has two whole failing runs' "$(long_failures)" 2
holds 'and some short ones' "$(runs '.passed | not') > 2"

cat >majority.sh <<'END'
SIMRUN_NODE=other sleep 99 &
for n in a b; do
	SIMRUN_NODE=$n sh -c "[ ! -e $n ] || { echo $n >>dead; echo $n cannot recover >&2; exit 1; }; : >$n; exec sleep 99" &
done
: >dead
for i in 1 2 3 4 5 6; do sleep 5; done
[ $(wc -l <dead) -lt 2 ] || exit 1
for n in $(cat dead); do SIMRUN_NODE=$n sleep 0; done # a node that stayed down would fail the run
END
crashes a b other
exits 1 'a test tolerates one dead node' simrun -q -seed 3 "${faults[@]}" sh majority.sh
answers 1 'its shrink falls back to whole runs' 'fails with 2 of its 3 faults' simrun shrink -runs 14 -json shrunk.json seed-3
equal 'and reports one run' "$(jq -r '.verdict // empty' shrunk.json)" fail
answers 1 'as does a hunt' 'needs 2 faults' simrun hunt -runs 2 "${faults[@]}" sh majority.sh

# ---- the deadline and Ctrl-C ----

cat >restart.sh <<'END'
SIMRUN_NODE=other sh -c 'echo >>others; exec sleep 99' &
SIMRUN_NODE=db sh -c 'echo >>starts; exec sleep 99' &
sleep 8
[ $(wc -l <starts) = 1 ] || simrun fail 'the server has restarted'
END
crashes other db other other other other
hunt=(hunt -j 1 -runs 2 -for 1h -max-stall 0 -snapshots off)
answers 1 'a failure at the deadline' 'no time was left for shrinking' ./watched LATE=2,4500 "${hunt[@]}" "${faults[@]}" sh restart.sh
equal 'gets no further run' "$(runs '.run == 0')" 0
answers 1 'one after -for is still shrunk' '^  (cause|fault):  [a-z0-9]+ crashes' ./watched LATE=2,3600 "${hunt[@]}" "${faults[@]}" sh restart.sh
mkdir known
exits 0 'and pinned' simrun pin "$(find_dir)" known/restart.json
capture ./watched LATE=2,4500 "${hunt[@]}" -known known "${faults[@]}" sh restart.sh
says 'a failure is known even after the deadline' '^known, in 1 run'
holds 'which takes runs' "$(runs '.run == 0') > 0"

answers 1 'the deadline ends a shrink' 'shrinking ran out of time' ./watched LATE=3,4500 "${hunt[@]}" "${faults[@]}" sh restart.sh
equal 'only the stored run follows' "$(runs)" 4
answers 1 'simrun shrink continues from the best plan' 'fails with 1 of its 3 faults' simrun shrink -runs 8 "$(find_dir)"

SIMRUN_DEBUG_KILL=4 capture ./watched LATE=2,100 "${hunt[@]}" -snapshots on -junit killed.xml "${faults[@]}" sh restart.sh
says 'after kill -9 in a shrink, JUnit has the failure' '<failure.*the server has restarted' killed.xml

answers 130 'Ctrl-C ends a shrink' 'shrinking was interrupted' ./watched INTERRUPT=3 "${hunt[@]}" "${faults[@]}" sh restart.sh
dir=$(find_dir)
equal 'which keeps its best plan' "$(stored_faults "$dir")" 3
exits 1 'a whole hunt' ./watched "${hunt[@]}" "${faults[@]}" sh restart.sh
exits 130 'Ctrl-C in its stored run' ./watched INTERRUPT=$(($(runs) - 1)) "${hunt[@]}" "${faults[@]}" sh restart.sh
equal 'loses nothing' "$(stored_faults "$(find_dir)")" 1
exits 1 'a whole shrink' ./watched shrink -runs 8 "$dir"
rm -r "$dir.shrunk"
answers 1 'Ctrl-C in its stored run' '^interrupted' ./watched INTERRUPT=$(($(runs) - 1)) shrink -runs 8 "$dir"
equal 'loses nothing either' "$(stored_faults "$dir.shrunk")" 1

# The first candidate has three faults, and never ends.
sed -i '$i [ $(wc -l <others) != 3 ] || while :; do :; done' restart.sh
exits 1 'a candidate runs at the deadline' ./watched LATE=2,4498 "${hunt[@]}" -timeout 3600s "${faults[@]}" sh restart.sh
holds 'and is dropped' "$(runs) <= 3"

# ---- the account ----

# A restart of `costly` makes the test fail after much work, and a restart of `cheap` at once.
cat >two.sh <<'END'
for n in costly cheap other; do SIMRUN_NODE=$n sh -c "echo >>$n; exec sleep 99" & done
sleep 7
[ $(wc -l <costly) = 1 ] || { dd if=/dev/zero of=/dev/null bs=1 count=12000; simrun fail 'a long recovery fails'; }
[ $(wc -l <cheap) = 1 ] || simrun fail 'an entry is lost'
END
crash_of() { echo "{kind: \"crash\", id: \"$1\", node: \"$1\", at: \"$2s\", downtime: \"1ms\"}"; }
two_bugs=("$(crash_of other 1), $(crash_of costly 2)" "$(crash_of cheap 1)" -snapshots off -finds "$work/finds.json")
found_runs() { jq -sc 'map(.run_folder | split("-")[2] | tonumber) | sort' "$work/finds.json"; }
SIMRUN_DEBUG_ENDS=$PWD/ends ordered_simrun=$simrun-debug \
	ordered_hunt 'a costly failure, and then a cheap one' "${two_bugs[@]}" -html "$work/two.html" sh two.sh
jq -sc '.[map(.run) | rindex(1):][]' ends >last && mv last ends # those of the hunt that has both
equal 'the search goes on before the first is explained' "$(jq -sc 'map(.run)[:3]' ends)" '[1,2,3]'
equal 'the cheap one is explained first' "$(jq -s '.[3:6] | length == 3 and all(.syscalls < 12000)' ends)" true
equal 'both are explained in the end' "$(jq -sc 'map(.shrunk)' "$work/finds.json")" '[true,true]'
says 'the page says how the cost was divided' '% of the cost went to searching and [0-9]+% to explaining' "$work/two.html"

# Nothing may be lost while one failure waits and the other is shrunk, or while the second is.
for ended in 4 $(($(runs) - 2)); do
	SIMRUN_DEBUG_INTERRUPT=$ended ordered_simrun=$simrun-debug ordered_status=130 \
		ordered_hunt "Ctrl-C after $ended runs" "${two_bugs[@]}" sh two.sh
	equal "... leaves both finds" "$(found_runs)" '[2,3]'
	((ended != 4)) || says '... and says how to finish them' 'interrupted.*; run simrun shrink'
done
SIMRUN_DEBUG_LATE=5,4500 ordered_simrun=$simrun-debug ordered_hunt 'the deadline' "${two_bugs[@]}" -for 1h sh two.sh
equal '... leaves both finds' "$(found_runs)" '[2,3]'
done_testing
