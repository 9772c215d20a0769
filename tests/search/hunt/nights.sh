#!/usr/bin/env bash
# Each search continues the last: new seeds, earlier failures, the classes that were tried, and the total of runs.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
runs=$work/runs.json
hunt=(simrun hunt -fault-counts -j 1 -shrink 0 -max-stall 0 -json "$runs")
night=("${hunt[@]}" -corpus .simrun/corpus)

# The node sends its mail again after a restart, which alone reads recover.sh.
project() { # NAME
	mkdir -p "$work/$1" && cd "$work/$1" || exit 1
	echo 'echo mail' >recover.sh
	cat >test.sh <<-'END'
		. ./settings.sh
		mails=$(SIMRUN_NODE=mailer sh -c 'if mkdir sent; then echo mail; else . ./recover.sh; fi; exec sleep 5' | wc -l)
		[ "$mails" -le 1 ] || [ "${MODE-}" = safe ] || simrun fail 'a mail is sent twice'
	END
	echo : >settings.sh
}
seed() { sed -n 's/^simrun: this search has seed \([0-9]*\).*/\1/p' "$@"; }
failed() { jq -r "select(.verdict == \"fail\") | $1" "$runs" | head -n 1; }
failures() { [ -d .simrun/corpus ] && find .simrun/corpus -name 'failure-*' | wc -l; }
total() { sed -n 's/^total since the programs last changed: //p' "$out_file"; }

seeds_and_failures() {
	local hash mail=(-faults crash sh test.sh)
	project failures
	exits 1 '-seed' "${hunt[@]}" -seed 1 -for 1h -until-fail "${mail[@]}"
	exits 1 '-runs' "${hunt[@]}" -runs 20 -until-fail "${mail[@]}"
	empty 'neither keeps a corpus' "$(find .simrun -name corpus 2>&1)"
	exits 1 'a first hunt' "${hunt[@]}" -for 1h -until-fail "${mail[@]}"
	equal 'it has seed 1' "$(seed "$out_file")" 1
	hash=$(failed .determinism_hash)
	for n in 2 3; do
		exits 1 "hunt $n" "${hunt[@]}" -for 1h -until-fail "${mail[@]}"
		equal "hunt $n has a new seed, and begins with the failed run" \
			"$(seed "$out_file") $(failed .run) $(failed .determinism_hash) $(failures)" "$n 2 $hash 1"
	done
	answers 2 'a hunt that cannot repeat it is no pass' '^no pass: .* 1 failed run of' "${night[@]}" -runs 1 "${mail[@]}"
	echo : >recover.sh
	answers 0 'the fix passes' '^  1 failed run of earlier hunts, again' "${night[@]}" -runs 4 "${mail[@]}"
	echo 'echo mail' >recover.sh
	exits 1 'the bug is put back' "${night[@]}" -runs 2 "${mail[@]}"
	equal 'and fails in the same run' "$(failed .determinism_hash)" "$hash"
	echo 'export SIMRUN_DEPENDENCY=1' >settings.sh
	capture "${night[@]}" -runs 2 "${mail[@]}"
	says 'a fault that the script now excludes is not repeated' '^  1 failed run .*allowed other faults'
	echo : | tee settings.sh >recover.sh
	for n in 1 2 3; do capture "${night[@]}" -runs 2 "${mail[@]}"; done
	equal 'a failure that keeps passing is forgotten' "$(failures)" 0
}

scenario() {
	local again=("${night[@]}" -c s.json -runs 2 sh test.sh)
	project scenario
	echo '[ "$(nproc)" = 1 ] || echo mail' >recover.sh
	echo '{"faults": {"crash": {}}}' >s.json
	exits 1 'a failure under a scenario' "${night[@]}" -c s.json -runs 20 -until-fail sh test.sh
	echo '{"faults": {"crash": {}, "pause": {}, "leap": false, "power": false}}' >s.json
	answers 2 'other kinds do not drop it' '^no pass' "${night[@]}" -c s.json -runs 1 sh test.sh
	echo '{"faults": {"crash": {}, "pause": {}}, "cpus": 1}' >s.json
	answers 0 'it is repeated with the options of today' '^  1 failed run of earlier hunts, again' "${again[@]}"
	equal 'which end the total' "$(total)" '2 runs in 1 hunt'
}

# A repetition has the generator too, and may get further than the failed run.
idle_generator() {
	local idle=(-c s.json -fault 'moving-outage:outage=clog,at=1h' -fault 'crash:node=mailer,at=1s' sh test.sh)
	project generator
	echo '{"faults": {"crash": {}, "clog": {}}}' >s.json
	exits 1 'a failure before a generator has added a fault' "${night[@]}" -runs 20 -until-fail "${idle[@]}"
	echo '{"faults": {"crash": {}, "clog": false}}' >s.json
	capture "${night[@]}" -runs 1 "${idle[@]}"
	says "excluding the generator's kind excludes it" '^  1 failed run .*allowed other faults'
}

implied_kinds() {
	project implied
	cat >test.sh <<-'END'
		SIMRUN_NODE=db sh -c 'while sleep 0.3; do echo >>log && sync log || simrun fail "a disk error"; done' &
		sleep 3; simrun quiet 1h; sleep 1
	END
	echo '{}' >s.json
	answers 1 'a default hunt has disk errors' 'a disk error' "${night[@]}" -c s.json -runs 40 -until-fail sh test.sh
	sed -i 's/ && sync log//' test.sh
	answers 2 'a first run without syncs does not drop it' '^no pass' "${night[@]}" -c s.json -runs 1 sh test.sh
	echo '{"faults": {"crash": false}}' >s.json
	answers 0 'excluding crashes excludes that failure too' 'whose test allowed other faults' "${night[@]}" -c s.json -runs 3 sh test.sh
}

first_run() {
	project first
	for n in 1 2; do exits 1 'a broken test' "${night[@]}" -runs 20 -env "API_TOKEN=Zq81secretValue$n" false; done
	equal 'it leaves nothing to repeat, and a new secret is no new command' "$(failures) $(seed "$out_file")" '0 2'
	echo '[ "$(od -An -N8 -tx8 /dev/urandom)" != "$(cat unlucky)" ]' >test.sh
	simrun -seed 1 -faults none od -An -N8 -tx8 /dev/urandom 2>&1 | grep -E '^ [0-9a-f]{16}$' >unlucky
	exits 1 'the first run fails only with seed 1' "${hunt[@]}" -for 1h -until-fail sh test.sh
	exits 1 'the next hunt fails too' "${night[@]}" -runs 2 sh test.sh
	equal 'with that seed' "$(failed '"\(.run) \(.seed)"')" '2 1'
}

values_and_secrets() {
	local secret=Zq81secretValue42
	local varied=(-faults crash -vary 'MODE=safe,fast' -vary "API_TOKEN=$secret,${secret}b" sh test.sh)
	project values
	exits 1 'a failure that needs another value' "${night[@]}" -runs 100 -until-fail "${varied[@]}"
	exits 1 'it is the first that the next hunt tries' "${night[@]}" -runs 2 "${varied[@]}"
	empty 'the corpus has no secret' "$(grep -rl "$secret" .simrun/corpus 2>&1)"
}

totals() {
	local safe=(-runs 4 -fault 'crash:node=mailer,at=1s' sh test.sh) pids=()
	project totals
	echo : >recover.sh
	for n in 1 2; do capture "${night[@]}" "${safe[@]}"; done
	equal 'a pass gives the total' "$(total)" '8 runs in 2 hunts'
	touch test.sh
	for n in 1 2 3; do
		simrun hunt -corpus .simrun/corpus "${safe[@]}" >"$work/$n.log" 2>&1 &
		pids+=($!)
	done
	wait "${pids[@]}"
	equal 'hunts at once have different seeds' "$(seed "$work"/[123].log | sort | xargs)" '3 4 5'
	capture "${night[@]}" "${safe[@]}"
	equal 'their runs add up, and a new time is no change' "$(total)" '24 runs in 6 hunts'
	for file in test.sh recover.sh; do
		echo : >>"$file"
		capture "${night[@]}" "${safe[@]}"
		equal "an edit of $file ends the total" "$(total)" '4 runs in 1 hunt'
	done
	find .simrun/corpus -type f -exec truncate -s 9 {} +
	succeeds 'a damaged corpus' "${night[@]}" "${safe[@]}"
	equal 'it is no evidence, and the seed is still new' "$(seed "$out_file") $(total)" '9 4 runs in 1 hunt'
	rm "$runs"
	"${hunt[@]}" -for 1h "${safe[@]:2}" >"$out_file" 2>&1 &
	await $! test -s "$runs"
	echo : >>settings.sh
	kill $!
	wait $!
	says 'an edit during a hunt is named' '^warning: settings.sh changed during the hunt'
	silent 'and there is no total' '^total since the programs last changed: '
}

# The counts of one hunt, which must grow with each night. An edit then resets them.
classes() { # NAME SED_SCRIPT ARGUMENTS...
	local counts=()
	for n in 1 2 3 4; do
		[ $n != 4 ] || echo : >>test.sh
		succeeds "$1: night $n" "${night[@]}" "${@:3}" bash test.sh
		counts+=("$(sed -n "$2" "$out_file")")
	done
	holds "$1: each night tries others" "${counts[0]} < ${counts[1]} && ${counts[1]} < ${counts[2]}"
	holds "$1: those of other programs do not count" "${counts[3]} < ${counts[1]}"
}

messages() {
	have messages redis-server || return
	project messages
	cat >test.sh <<-'END'
		SIMRUN_NODE=db redis-server --hz 1 --save '' --dir "$(mktemp -d)" >/dev/null &
		sleep 1
		for request in 'set a 1' 'incr a' 'get a' 'del a'; do timeout 1 redis-cli $request; done
		true
	END
	classes messages 's/.* classes, and \([0-9]*\) of .* pairs.*/\1/p' -runs 5 -dependency db \
		-faults lost-message,partial-message,late-message,lasts=once
}

crash_states() {
	project states
	echo "SIMRUN_NODE=db bash -c 'for f in {g..p}x; do echo 1 >\$f; sync \$f; sleep 0.1; done'; true" >test.sh
	classes 'crash states' 's/^  pairs of a crash point and a fault: \([0-9]*\) of .*/\1/p' -runs 6 -faults power
}

short_nights() {
	project short
	echo "SIMRUN_NODE=db bash -c 'echo 1 >a; sync a; sleep 1'; true" >test.sh
	for n in {1..10}; do "${night[@]}" -runs 2 -faults power bash test.sh >"$work/short-$n" 2>&1; done
	silent 'a short hunt tries no crash state' 'pairs of a crash point' "$work/short-1"
	cat "$work"/short-* >"$out_file"
	says 'a series of them does' 'pairs of a crash point'
}

size() {
	local old=.simrun/corpus/0123456789abcdef
	project size
	mkdir -p "$old"
	truncate -s 40M "$old"/{failure,faults}-0123456789abcdef.json "$old/notes.json"
	touch -d 2020-01-01 "$old"/*
	exits 1 'a large corpus' "${night[@]}" -runs 20 -until-fail -faults crash sh test.sh
	equal 'it loses old records, but no failure or foreign file' "$(cd "$old" && echo *)" \
		'failure-0123456789abcdef.json notes.json'
	rm -r .simrun/corpus && touch .simrun/corpus
	for n in 1 2; do
		answers 1 'an unusable corpus' 'the next cannot continue it' "${hunt[@]}" -for 1h -until-fail false
		seed "$out_file" >>"$work/seeds"
	done
	equal 'its hunts have different seeds' "$(sort -u "$work/seeds" | wc -l)" 2
}

suite() {
	local values=()
	project suite
	echo 'simrun fail "number $(od -An -N4 -tu4 /dev/urandom | tr -d " " | tr 0-9 g-p)"' >test.sh
	for n in 1 2; do
		exits 2 "flaky, search $n" simrun flaky -j 1 -for 1h -until-fail sh test.sh
		equal "it has seed $n" "$(seed "$out_file")" $n
		values+=("$(grep -om1 'number [g-p]*' "$out_file")")
	done
	equal 'a failed test keeps its seed' "${values[1]}" "${values[0]}"
	rm .simrun/corpus/tests.json
	answers 2 'another test' 'number [g-p]' simrun flaky -j 1 -for 1h -until-fail sh test.sh
	silent_text 'gets the new one' "${values[0]}"
	echo true >test.sh
	capture simrun flaky -j 1 -for 1s sh test.sh
	says 'a test that now passes is named' 'warning: .* failed in an earlier search'
}

seeds_and_failures
scenario
idle_generator
implied_kinds
first_run
values_and_secrets
totals
messages
crash_states
short_nights
size
suite
done_testing
