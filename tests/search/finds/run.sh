#!/usr/bin/env bash
# The finds of a hunt: one for each cause, avoided once they are known, and accepted with -known.
# "five" hunts a program with five bugs, and again after the fix of one.
# shellcheck disable=SC2016 # the guests expand these
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
# shellcheck source=tests/lib/ordered_hunt.bash
. "$top/tests/lib/ordered_hunt.bash"

listed=(-finds "$work/finds.json")
hunt=(simrun hunt -timeout 2m "${listed[@]}")
# Prints the number of finds that no pin has accepted.
finds() { jq -s 'map(select(.known | not)) | length' <"$work/finds.json"; }
# Prints the run directory of each new find whose cause is a missing sync of this file.
find_dir() { # FILE
	jq -r --arg key "durable write:$1" 'select((.known | not) and .causes[0].key == $key).run_folder' "$work/finds.json"
}

five_bugs() {
	local -A symptom=([ASSERTION]='Assertion .now.tv_sec >= last' [DEADLOCK]='no thread can run'
		[SYNC]='an acknowledged write is lost' [UPDATE]='an update is lost' [RECOVERY]='the checkpoint is empty')
	local fix name seen
	cat >five.sh <<-'EOF'
		SIMRUN_NODE=db ./five_bugs server &
		until entry=$(getent hosts db); do sleep 0.001; done
		exec ./five_bugs client "${entry%% *}"
	EOF
	# The assertion needs a clock that steps back. Random faults mostly find it early, but that is certain only with the
	# last step of the tour, which comes after about 350 runs.
	for fix in NOTHING DEADLOCK; do
		cc -g -pthread "-DFIX_$fix" -o five_bugs "$here/five_bugs.c"
		exits 1 "with $fix fixed: the hunt fails" "${hunt[@]}" -runs 400 sh five.sh
		sed -n '/^failure 1 of/,$p' "$out_file" >finds.txt
		seen=
		for name in "${!symptom[@]}"; do
			grep -qE "^failure .*${symptom[$name]}" finds.txt && seen+="$name "
		done
		equal "with $fix fixed: all other bugs are found" "$seen" "$(printf '%s ' "${!symptom[@]}" | sed "s/$fix //")"
		equal "with $fix fixed: one find for each" "$(finds)" "$(wc -w <<<"$seen")"
		[ "$fix" = NOTHING ] || continue
		says 'the report names the sync' '^  fix: +fsync .data/log.$'
		says 'the report names the lines of the lost update' 'writes total in count \(five_bugs.c:[0-9]+\)'
		says 'the report names the locks' 'locks journal in lock_both'
		says 'the report names the clock' 'clock' finds.txt
		# Only a find that began as a power loss speaks of syncs.
		sed -n '/^failure .*the checkpoint is empty/,/^reproduce/p' finds.txt >recovery.txt
		says 'recovery needs only a crash' '(cause|fault):  db crashes|fsync would not fix' recovery.txt
		silent 'and the report recommends no sync for it' 'never made durable' recovery.txt
	done
}

requires finds cc
mkdir data
if [ "${1:-}" = five ]; then
	five_bugs
	done_testing
fi

cc -g -o store "$here/store.c"
touch data/a data/b
echo 'SIMRUN_NODE=n1 ./store write | ./store check' >store.sh
# Each run but the first loses records of data/a, or with the second array of data/b.
aimed=(-fault 'power:node=n1,at=700ms,policy=all-lost,downtime=1ms' -disk ext4 sh store.sh)
aimed_at_b=("${aimed[@]/700ms/2200ms}")
loss_of_a='{kind: "power", node: "n1", at: "700ms", policy: "all-lost", downtime: "1ms"}'
loss_of_b=${loss_of_a/700ms/2200ms}

# ---- one find for each cause ----

exits 1 'two symptoms of one missing sync' "${hunt[@]}" -json one.json -env EITHER=1 -runs 30 "${aimed[@]}"
equal '... are both seen' "$(jq -r 'select(.class == "exit") | .symptoms[0].key' one.json | sort -u | wc -l)" 2
equal '... and are one find' "$(finds)" 1
says '... which names the other symptom' 'same fix.*(corrupt|lost a record)'
says '... and what was avoided' '[0-9]+ later runs avoided this bug'
equal '... which later fails only in every fifth run' \
	"$(jq -r 'select(.class == "exit") | .run % 5' one.json | tail -n +2 | sort -u)" 0

ordered_hunt 'one symptom of two missing syncs' "$loss_of_a" "$loss_of_b" "${listed[@]}" -env SAME=1 -disk ext4 sh store.sh
equal '... is two finds' "$(finds)" 2
a=$(find_dir data/a) b=$(find_dir data/b)
holds '... one for each file' "${#a} && ${#b}"
mkdir pins both
capture simrun pin "$a" both/a.pin.json
capture simrun pin "$b" both/b.pin.json
answers 1 '... and the pins hold' 'in the same way' simrun retest -runs 2 both/a.pin.json both/b.pin.json
for name in first second; do capture "${hunt[@]}" -json $name.json -env SAME=1 -runs 12 "${aimed[@]}"; done
equal 'a hunt with a find is deterministic' "$(jq -r .determinism_hash second.json)" "$(jq -r .determinism_hash first.json)"

cat >two.sh <<'EOF'
SIMRUN_NODE=n bash -c 'echo >>starts; for i in 1 2 3; do
	before=$EPOCHSECONDS; sleep 1; [ $EPOCHSECONDS -ge $before ] || echo >>starts
done' 2>/dev/null
[ "$(wc -l <starts)" = 1 ] || { echo broken; exit 1; }
EOF
restart='{kind: "crash", node: "n", at: "1500ms", downtime: "1ms"}'
jump='{kind: "clock-jump", node: "n", at: "1500ms", by: "-1h"}'
ordered_hunt 'one symptom of a restart and of a clock jump' "$restart" "$jump" "${listed[@]}" sh two.sh
equal '... is two finds' "$(finds)" 2
ordered_hunt 'one symptom of a clock jump and of a restart' "$jump" "$restart" "${listed[@]}" sh two.sh
equal '... is two finds' "$(finds)" 2

# One run fails two tests, so the order of the finds is fixed. two_tests CHANGES FIRST_CHECK SECOND_CHECK SETTINGS
two_tests() {
	cat >tests.sh <<-EOF
		touch a b c
		SIMRUN_NODE=db sh -c '[ -e done ] || { $1; echo; sleep 2; }' | { read -r line && : >done; cat; }
		[ -e done ] || exit 0
		$2 || { echo '--- FAIL: TestFirst (0.00s)'; status=1; }
		$3 || { echo '--- FAIL: TestSecond (0.00s)'; status=1; }
		exit \${status:-0}
	EOF
	capture "${hunt[@]}" -j 1 -runs 2 -shrink 24 -sched fifo -disk posix -fault "power:node=db,at=1s,downtime=1ms,$4" sh tests.sh
}
# The first two pending writes survive. With a sync of a, that of b is one of them.
two_tests 'echo >>c; echo >>a; echo >>b; echo x >>a' 'grep -q x a' '[ -s b ] || [ ! -s c ]' policy=prefix,state=3
equal 'a remedy that only changes what the policy takes: joins no finds' "$(finds)" 2
two_tests ': >x; sync x; : >y' '[ -e x ]' '[ -e y ]' policy=all-lost
equal 'a failure on ext4 does not join a find that needs posix' "$(finds) $(grep -c 'no more than POSIX' "$out_file")" '2 1'
silent 'that find does not call ext4 untried' 'not yet tried its models of ext4'

# ---- known finds ----

# Only every fifth run can fail, so the fault is aimed.
exits 0 '-known: accepted finds do not fail the hunt' \
	"${hunt[@]}" -fault-counts -known both -json known.json -junit known.xml -env SAME=1 -runs 10 "${aimed[@]}"
says '... they are reported' '^known, in [0-9]+ runs?.*both/[ab].pin.json'
equal '... but not as failures' "$(finds)" 0
known=$(jq -r 'select(.known) | .known' known.json | grep -c '^both/' | grep -vx 0)
says '... the summary counts them' " 0 failed, $known known"
equal '... JSON marks every failed run' "$(jq -r 'select(.class != "") | .run' known.json | wc -l)" "$known"
says '... JUnit skips them' "failures=\"0\" errors=\"0\" skipped=\"$known\"" known.xml
echo '{}' >both/simrun.json
exits 0 '-known: -until-fail goes on, and simrun.json is no pin' "${hunt[@]}" -known both -until-fail -env SAME=1 \
	-json known.json -runs 12 "${aimed[@]}"
equal '... to the last run' "$(jq -sc '[length, (.[:-1] | any(.known))]' known.json)" '[12,true]'

cp both/a.pin.json pins
exits 1 '-known: another cause with the same symptom fails' "${hunt[@]}" -known pins -env SAME=1 -runs 2 "${aimed_at_b[@]}"
equal '... as one find' "$(finds)" 1
b=$(find_dir data/b)
equal '... which is the other file, in a run that avoided the first' "$(jq -c .config.durable "$b/run.json")" '["write:data/a"]'
replays_alike 1 '... and that run replays' "$b"
exits 1 '-known: another symptom with the same cause fails' "${hunt[@]}" -known pins -runs 5 "${aimed[@]}"
says '... and the pin is not seen' '^known, not seen: pins/a.pin.json'

jq 'del(.causes, .failure.symptom)' both/a.pin.json >pins/a.pin.json
exits 0 '-known: a pin without causes or a symptom' "${hunt[@]}" -known pins -env SAME=1 -runs 10 "${aimed[@]}"
says '... is seen' '^known, in [0-9]+ runs'
echo '{' >pins/broken.json
answers 125 '-known: a damaged pin' '-known: pins/broken.json:' "${hunt[@]}" -known pins true
answers 125 '-known: no such directory' "-known: cannot read the directory 'absent'" "${hunt[@]}" -known absent true

# ---- shards ----

for k in 1 2; do
	capture "${hunt[@]}" -shard $k/2 -env EITHER=1 -runs 30 "${aimed[@]}"
	equal "shard $k has the find" "$(finds)" 1
done
exits 1 'merge: fails' simrun merge "${listed[@]}" .simrun/shards
equal '... with one find for the cause' "$(finds)" 1
says '... in all failed runs' "^failure 1 of 1, in $(sed -n 's/^30 runs: .* \([0-9]*\) failed.*/\1/p' "$out_file") runs"
rm -r .simrun/shards
for k in 1 2; do
	capture "${hunt[@]}" -shard $k/2 -known both -env SAME=1 -runs 10 "${aimed[@]}"
done
exits 0 'merge: known finds do not fail' simrun merge .simrun/shards
equal '... and each is reported once' "$(grep -o '^known, [a-z]*' "$out_file" | sort | tr '\n' ' ')" 'known, in known, not '

# ---- what a find shows ----

cat >quoted.json <<'END'
{"nodes": [{"name": "db", "cmd": "[ ! -e started ] || { echo recovering; : >again; }; : >started; sleep 9"}],
 "workload": {"name": "client", "cmd": "sleep 1.0001; echo refused; sleep 3; echo 1; echo 2; echo 3; [ ! -e again ]"}}
END
answers 1 "the first line after the fault is a node's" ' db \| recovering$' \
	"${hunt[@]}" -runs 2 -shrink 2 -fault crash:node=db,at=1s,downtime=1s -c quoted.json
answers 124 'a timeout says where the run stood' '^  the busiest thread is db: ' simrun hunt -runs 1 -timeout 1s \
	sh -c 'echo starting; SIMRUN_NODE=db sh -c "echo looping; while :; do : </dev/null; done"'
says '... debugs the busy node' '^  debug:  simrun replay -gdb db '
says '... shows its last output' '^ +[0-9.]+s  db \| looping$'
says "... and the driver's" '^ +[0-9.]+s  driver \| starting$'

# ---- -until-output ----

until_output=("${hunt[@]}" -until-output 'the second has lost' -faults none -shrink 0 -runs 4 -json until.json)
exits 1 '-until-output: other failures give status 1' "${until_output[@]}" "${aimed[@]}"
equal '... but do not stop the hunt' "$(jq -sc 'map(.verdict)' until.json)" '["pass","fail","fail","fail"]'
capture "${until_output[@]}" "${aimed_at_b[@]}"
equal '... as a match does' "$(jq -sc 'map(.verdict)' until.json)" '["pass","fail"]'
answers 1 '... and the run replays' 'the second has lost' simrun replay "$(sed -n 's/^reproduce: .* //p' "$out_file" | tail -n 1)"
exits 0 '-until-output: a match alone gives status 0' "${hunt[@]}" -until-output again -fault crash:node=n,at=1s -runs 2 \
	sh -c 'SIMRUN_NODE=n sh -c "[ ! -e started ] || echo again; : >started; sleep 3"'
says '... and names the run' '^output matched in run [0-9]+'
exits 2 '-until-output: no match gives status 2' "${hunt[@]}" -until-output never -runs 3 echo other

# ---- a first run that fails ----

coin='[ $(($(od -An -N1 -tu1 /dev/urandom) % 2)) = 0 ]'
seed=$(simrun -q -seeds 1-20 sh -c "$coin" | sed -n 's/^FAIL seed \([0-9]*\).*/\1/p' | head -n 1)
exits 1 'a first run that fails with some seeds' "${hunt[@]}" -seed "$seed" -runs 6 sh -c "$coin"
says '... is said to' '^run 1 fails without faults, but passes with seed'
says '... and the hunt goes on' '^6 runs'
exits 1 'a first run that always fails' "${hunt[@]}" -runs 6 false
says '... ends the hunt' '^1 run: 0 passed'
says '... after other seeds' 'nor does it pass with 8 other seeds'

done_testing
