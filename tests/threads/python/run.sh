#!/usr/bin/env bash
# Switch points and stacks in CPython (tracer/hooks, tracer/guest/cpython, tracer/debug/cpython.c). TAP; run.sh [long|native].
# PYTHON names the interpreter.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
python=${PYTHON:-/usr/bin/python3}
requires python "$python"
cp "$top"/tests/threads/python/*.py .
switch=(-switch at=account.py:15)
lost='a deposit was lost'

stacks() {
	answers 1 'a deadlock names its line' 'deadlock in transfer \(stuck\.py:11\)$' simrun "$python" stuck.py twice
	says 'it has the frames of the standard library' '^ +#[0-9]+ +Thread\.join in threading\.py:[0-9]+$'
	says 'and those of the main thread' '^ +#[0-9]+ +twice in stuck\.py:39$'
	answers 1 'a crash has Python frames' '^ +#[0-9]+ +größe in stuck\.py:22$' simrun "$python" stuck.py crash
}

switches() {
	local plain
	answers 0 'hooks alone cause no race' '^PASS' simrun -runtime-hooks on "$python" account.py
	plain=$(last_hash)
	capture simrun -runtime-hooks on -thread-profile own -keep "$python" account.py
	equal 'a profile does not change the run' "$(last_hash)" "$plain"
	says 'it has the conflict' '"line":15,[^}]*},"role":"own","sharing":"conflict"' .simrun/seed-1/threads.json
	answers 2 'passes are counted exactly' 'the run had 2$' simrun -switch at=account.py:15,pass=3 "$python" account.py
	equal 'counting does not change the run' "$(last_hash)" "$plain"
	answers 0 '-no-switch cancels a hold' '^PASS' simrun "${switch[@]}" -no-switch account.py:13..15 "$python" account.py
	answers 2 '-runtime-hooks off leaves them out' 'switch 1 had no effect' \
		simrun -runtime-hooks off "${switch[@]}" "$python" account.py
	succeeds 'a switch may name a function' simrun -trace events:trace -switch at=deposit "$python" account.py
	says 'it means the first line' 'before the line in Account\.deposit \(account\.py:13\)' trace
	answers 1 'a hold lets another thread run, twice alike' "$lost" simrun -check "${switch[@]}" "$python" -I -S account.py
	says 'the report has the line' 'preempted for 5ms before the line in Account\.deposit \(account\.py:15\), pass 1'
}

stored() {
	local code=.simrun/seed-1/run.json
	answers 1 'a run with hooks fails' "$lost" simrun "${switch[@]}" "$python" account.py
	exits 0 'it is packed' simrun pack -o run.tar.zst seed-1
	answers 1 'the archive replays' "$lost" simrun replay run.tar.zst
	sed -i 's/"cpython": *"[0-9a-f]*"/"cpython": "00"/' $code
	capture simrun replay seed-1
	says 'a replay injects the stored code' 'their code in run\.json is damaged'
	sed -i 's/"cpython": "00"/"cpython": "0x"/' $code
	answers 125 'other text is refused' 'hook_code.*hexadecimal' simrun replay seed-1
}

edited() {
	local find
	mkdir edited && cp account.py edited/ && cd edited || exit 1
	answers 1 'a hunt finds the race' "$lost" simrun hunt -q -j 1 -until-fail -runs 100 "$python" account.py
	find=$(sed -n 's/^reproduce: .* replay //p' "$out_file" | head -n 1)
	sed -i '1i # The function moves.' account.py
	answers 3 'its switch follows a function that has moved' "$lost" simrun replay "$find"
	silent 'without a warning' 'may miss its statement'
	sed -i '/def deposit/a \        pass\n        pass' account.py
	capture simrun replay "$find"
	says 'an edit inside the function gives one' 'may miss its statement: Account\.deposit has changed'
	cd .. || exit 1
}

invisible() {
	local off
	capture simrun -runtime-hooks off "$python" account.py introspect
	off=$(grep -E '^(None|<class|release)' "$out_file")
	capture simrun -runtime-hooks on "$python" account.py introspect
	equal 'the program sees no hooks' "$(grep -E '^(None|<class|release)' "$out_file")" "$off"
	answers 1 'a forked child has hooks' "$lost" simrun "${switch[@]}" "$python" account.py forked
	answers 1 'they work beside a trace function' "$lost" simrun "${switch[@]}" "$python" account.py traced
	says_text 'which gets every line' 'traced [13, 13, 14, 14, 15, 15]'
}

environments() {
	mkdir custom
	echo 'print("customised")' >custom/sitecustomize.py
	"$python" -m venv --without-pip venv
	answers 1 'hooks work in a venv' "$lost" simrun -env PYTHONPATH=custom "${switch[@]}" venv/bin/python account.py
	says "the user's sitecustomize runs" customised
	if "$python" -c 'import coverage, pytest' 2>/dev/null; then
		answers 1 'they work under coverage' "$lost" simrun "${switch[@]}" \
			sh -c "'$python' -m coverage run --include=account.py account.py; '$python' -m coverage report -m; exit 1"
		says 'which has seen the threads' '^account\.py .*% +29-'
		answers 1 'a hunt finds the race under pytest' 'is preempted .* in Account\.deposit \(account\.py:1[45]\)' \
			simrun hunt -q -j 1 -until-fail -runs 100 -shrink 12 "$python" -m pytest -q -p no:xdist account.py
	else
		skip 'pytest and coverage' 'not installed'
	fi
}

hunts() {
	answers 1 'a hunt finds two deadlocks' '^failure 2 of 2' simrun hunt -q -j 1 -runs 25 -shrink 0 "$python" stuck.py either
	says 'one in transfer' '^failure .*deadlock in transfer \(stuck\.py:11\)'
	says 'one in archive' '^failure .*deadlock in archive \(stuck\.py:17\)'
	answers 0 'a branch of a snapshot equals a whole run' '^simrun: snapshots: [1-9]' \
		simrun hunt -fault-counts -q -j 1 -runs 10 -sched random -cpus 2 -check -snapshots stats "$python" stuck.py busy
	answers 1 '-switch auto has the same sites' "$lost" simrun -seeds 1-40 -until-fail -switch auto "$python" account.py
	answers 1 'a shrink names both sides' 'meanwhile writes self\.balance in Account\.deposit \(account\.py:15\)' \
		simrun shrink "$(sed -n 's/^FAIL seed \([0-9]*\) .*/\1/p' "$out_file" | head -n 1)"
}

native() {
	local packages=lib/python3.11/site-packages profile=.simrun/seed-1/threads.json plain
	local hunt=(simrun hunt -q -j 1 -seed 1 -until-fail -runs 100) observe=(simrun -runtime-hooks on -thread-profile own -keep)
	mkdir -p $packages
	gcc -g -shared -fPIC -o libtable.so "$top/tests/threads/python/table.c" && strip -o $packages/table.so libtable.so || exit 1
	answers 1 'a hunt finds a race in a library, and names its line' 'is preempted for .*\(table\.c:[0-9]+\)' \
		"${hunt[@]}" "$python" table.py free ./libtable.so
	says 'and the other access' 'meanwhile (reads|writes) (values|flags)'
	answers 1 'the find replays' '^FAIL' simrun replay "$(sed -n 's/^reproduce: .* replay //p' "$out_file" | head -n 1)"
	answers 1 'a hunt finds it in a stripped library of a package' 'SIGABRT' \
		"${hunt[@]}" -shrink 0 "$python" table.py free $packages/table.so
	succeeds 'the race needs a switch' simrun -runtime-hooks on "$python" table.py free ./libtable.so
	plain=$(last_hash)
	capture "${observe[@]}" "$python" table.py free ./libtable.so
	equal 'a profile of the library does not change the run' "$(last_hash)" "$plain"
	says 'it has the conflict' '"file":"libtable\.so"[^}]*},"role":"own","sharing":"conflict"' $profile
	silent 'and nothing of the interpreter or its modules' '"file":"[^"]*python' $profile
	capture "${observe[@]}" "$python" table.py locked ./libtable.so
	silent 'code that keeps the global lock has no switch points' '"file":' $profile
	capture "${observe[@]}" "$python" table.py standard
	silent 'neither have the standard modules' '"file":' $profile
}

case ${1-} in
native)
	native
	;;
long)
	environments
	hunts
	edited
	;;
*)
	stacks
	switches
	stored
	invisible
	;;
esac
done_testing
