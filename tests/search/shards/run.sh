#!/usr/bin/env bash
# -shard and simrun merge, on one machine.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/search/shards/common.sh
. "$(dirname "$0")/common.sh"

# ---- a sweep ----
sweep=(-seeds '20-24,1-22' -faults none sh mixed.sh 'a reason')
exits 1 'a local sweep' simrun -json local.json -junit local.xml -html local.html "${sweep[@]}"
mv out local.txt
equal 'it has every kind of result' "$(jq -sc 'map(.class) | unique' local.json)" '["","assert","exit","inconclusive","linearizability"]'
rm -r .simrun
for k in 3 1 2; do simrun -shard "$k/3" -j "$k" -json "$k.json" "${sweep[@]}" >"$k.txt" 2>&1; done
equal 'shards take the seeds in turn' "$(jq -sc 'map(.seed)' 1.json)" '[20,23,2,5,8,11,14,17]'
exits 1 'merge' simrun merge -json merged.json -junit merged.xml -html merged.html
mv out merged.txt
equals_local merge merged
dir=$(echo .simrun/shards/*)
says 'a shard prints the command' "simrun merge $dir\$" 1.txt

mv .simrun elsewhere
exits 1 'the results of another machine' simrun merge elsewhere
says 'have their run directories at the new path' "run folder: $PWD/elsewhere/seed-"
mv elsewhere .simrun

# ---- missing, unfinished and retried shards ----
ok=(-seeds 1-6 -shard-dir d sh -c 'simrun prop sometimes rare 0')
exits 0 'a shard does not fail for a property that it never saw true' simrun -shard 1/3 "${ok[@]}"
exits 2 'missing shards are no pass' simrun merge d -junit m.xml -html m.html
says 'the text names them' '^  missing: shards 2-3$'
silent 'and no property is called never true' '^FAIL'
says 'JUnit has an error for each' 'errors="2"' m.xml
says 'the page names them' 'missing: shards 2-3' m.html
silent 'and does not say passed' 'class="good"' m.html
simrun -shard 2/3 "${ok[@]}" >out 2>&1
simrun -shard 3/3 "${ok[@]}" >out 2>&1
exits 2 'the whole sweep lacks the property' simrun merge d d/shard-1-of-3.1.jsonl
says 'in all seeds' '^INCONCLUSIVE  0 failures in 6 runs .*-accept unreached-property$'

pass=(-seeds 1-6 -shard-dir p true)
for k in 1 2; do simrun -shard "$k/2" "${pass[@]}" >out 2>&1; done
exits 0 'a whole sweep passes' simrun merge p
cp p/shard-2-of-2.1.jsonl whole
head -c -2 whole >p/shard-2-of-2.1.jsonl
exits 2 'a journal that is cut short is no pass' simrun merge p
says 'its shard is named' 'shard 2 is unfinished after 3 seeds: it was killed'
sed 3d whole >p/shard-2-of-2.1.jsonl
exits 2 'nor is one that lacks a line' simrun merge p
says 'the line is named' 'line 3 of p/shard-2-of-2.1.jsonl is damaged'
simrun -shard 2/2 "${pass[@]}" >out 2>&1
simrun -shard 1/2 "${pass[@]}" >out 2>&1
exits 0 'retried shards' simrun merge p
says 'count once' '^6 seeds: 6 passed'
says 'and are named' 'shard 1 has 2 attempts; counted: p/shard-1-of-2.2.jsonl'

for signal in TERM KILL; do
	simrun -shard 1/1 -shard-dir "$signal" -for 1h true >out 2>&1 &
	await $! has_lines "$signal/shard-1-of-1.1.jsonl" 2
	kill "-$signal" $!
	wait $! 2>/dev/null
	exits 2 "a shard that gets SIG$signal is no pass" simrun merge "$signal"
	says 'and is named' '^  shard 1 is unfinished after [0-9]+ seeds?: it was (interrupted|killed)'
done

for k in 1 2 3; do simrun -shard "$k/3" -shard-dir few -seeds 1-2 true >out 2>&1; done
exits 0 'more shards than seeds' simrun merge few
says 'run each seed' '^2 seeds: 2 passed'

# ---- different sweeps ----
simrun -shard 1/2 -seeds 1-4 -shard-dir other true >out 2>&1
exits 129 'shards of other seeds are refused' simrun merge p other
says 'with the difference' 'belong to different sweeps \(they differ in: seeds\)'
for k in 1 2; do
	echo "exit 0 # $k" >edited.sh
	simrun -shard "$k/2" -seeds 1-2 -shard-dir edited sh edited.sh >out 2>&1
	cp /bin/true server && echo "$k" >>server
	simrun -shard "$k/2" -seeds 1-2 -shard-dir rebuilt sh -c 'exec ./server' >out 2>&1
done
exits 129 'shards of an edited script are refused' simrun merge edited
says 'with the difference' 'they differ in: files'
exits 129 'so are shards of a rebuilt server' simrun merge rebuilt
says 'with its name' "another build of 'server'"

# ---- a hunt ----
cat >store.sh <<'EOF'
mkdir data && sync
SIMRUN_NODE=n1 bash -c 'for i in $$-{1..3}; do echo "$i" >>"data/$i"; echo "$i"; sleep 0.5; done' 2>/dev/null | sort -u >acked
while read -r i; do [ -s "data/$i" ] || { echo "record $i is lost"; exit 1; }; done <acked
EOF
hunt=(-shard-dir h -runs 100 -until-fail -shrink 4 -faults power sh store.sh)
exits 1 'a shard of a hunt' simrun hunt -shard 1/2 "${hunt[@]}"
exits 1 'a second one' simrun hunt -shard 2/2 "${hunt[@]}"
says 'reads the corpus of the first' '^corpus h/corpus/[0-9a-f]+: [1-9][0-9]* records? read'
exits 1 'the merged hunt' simrun merge h -json h.json
says 'has one find of both' '^failure 1 of 1, in 2 runs'
says 'with its faults' '^ +((cause|fault): +)?n1 loses power'
equal 'the runs are numbered throughout' "$(jq -s 'length > 0 and [.[].run] == [range(1; length + 1)]' h.json)" true
equal 'each shard has its own seed' "$(jq -s 'group_by(.shard) | map(.[0].seed) | unique | length' h.json)" 2
exits 1 'the find replays' simrun replay "$(sed -n 's/^reproduce: simrun replay //p' out)"
says 'to its hash' '^the same run as recorded'

# The retry of a hunt makes other runs. Here it is the first attempt without its failure.
sed '$d' h/shard-1-of-2.1.jsonl >killed && mkdir retry && mv killed retry/shard-1-of-2.1.jsonl
jq -c 'if .format then .attempt = 2 elif .end then .done -= 1 | .failed = 0 | .end = "all" else select(.failed == 0) end' \
	<(sed -E 's/"res.hash":-?[0-9]+,//' h/shard-1-of-2.1.jsonl) >retry/shard-1-of-2.2.jsonl
exits 1 'the find of a killed attempt' simrun merge retry
says 'outlives the retry' 'shard 1 has 2 attempts; counted: retry/shard-1-of-2.2.jsonl'

# Shard 1 has read the empty corpus before shard 2 starts, so it can only learn while it runs.
cat >safe.sh <<'EOF'
SIMRUN_NODE=n1 bash -c '[ ! -e started ] || echo restarted; : >started; sleep 1.5'
EOF
live=(-j 1 -shard-dir live -for 1h -faults crash sh safe.sh)
simrun hunt -shard 1/2 "${live[@]}" >live.txt 2>&1 &
first=$!
await "$first" has_lines live/shard-1-of-2.1.jsonl 2
kill -STOP "$first"
find live/corpus -type f -delete
simrun hunt -shard 2/2 "${live[@]}" >out 2>&1 &
await $! compgen -G 'live/corpus/*/faults-*' >/dev/null
kill $! && wait $!
sleep 1
lines=$(wc -l <live/shard-1-of-2.1.jsonl)
kill -CONT "$first"
await "$first" has_lines live/shard-1-of-2.1.jsonl $((lines + 3))
kill "$first" && wait "$first"
says 'a running shard reads what another adds' '^corpus .*: [1-9][0-9]* records? read' live.txt

# ---- a directory that machines share ----
mkdir .simrun/.new-99999999-seed-1@00000000 .simrun/.new-99999999-seed-2@00000000
touch -d '2 days ago' .simrun/.new-99999999-seed-2@00000000
simrun false >out 2>&1
equal "another machine's unfinished run directory stays until it is old" "$(echo .simrun/.new-*)" \
	.simrun/.new-99999999-seed-1@00000000

# ---- bad input ----
refused() { # REGEX ARGUMENTS...
	exits 129 "refused: ${*:2}" simrun "${@:2}"
	says 'with the reason' "$1"
}
refused 'expected K/N' -shard 2 -seeds 1-9 true
refused 'numbered from 1 to 4' -shard 0/4 -seeds 1-9 true
refused 'need several seeds' -shard 1/4 true
refused "'-R' does not work with shards" -shard 1/4 -R -seeds 1-9 true
refused 'needs -shard K/N' -shard-dir x true
refused 'it is for run and hunt' mutate -shard 1/2 -seeds 1-9 true
refused 'give at least 8' hunt -shard 1/4 -runs 7 true
refused "cannot read 'nowhere'" merge nowhere
refused 'not the journal of a shard' merge local.json
refused 'give -shards N' slurm run -seeds 1-9 true
refused "expected 'run' or 'hunt'" slurm -shards 2 ./test
refused "unknown option '-sedes'" slurm -shards 2 run -sedes 1-9 true
refused 'give -claim NAME' kubernetes -shards 2 -image i hunt true
refused 'lower-case letters' kubernetes -shards 2 -name My_Job
refused 'only UTF-8' kubernetes -shards 2 -image i -claim c hunt echo $'\377'
equal 'kubernetes prints a Job with one index for each shard' \
	"$(simrun kubernetes -shards 3 -image i -claim c hunt true | jq -r '"\(.kind) \(.spec.completions)"')" 'Job 3'
mkdir empty
exits 2 'a directory without journals is no pass' simrun merge empty
exits 125 'a journal that cannot be created' simrun -shard 1/2 -seeds 1-2 -shard-dir mixed.sh/x true
exits 125 'a host without Slurm' env PATH="$work/bin" simrun slurm -shards 2 run -seeds 1-2 /bin/true
says 'is named as such' 'sbatch is not on the PATH'
equal 'and no directory is left' "$(echo .simrun/shards/*)" "$dir"

mkdir "$work/slurm"
ln -s /bin/true "$work/slurm/squeue"
install "$top/tests/search/shards/sbatch.sh" "$work/slurm/sbatch"
answers 0 'slurm submits the shards, and merges them' '^4 seeds: 4 passed' \
	env PATH="$work/slurm:$PATH" simrun slurm -shards 2 run -seeds 1-4 true

done_testing
