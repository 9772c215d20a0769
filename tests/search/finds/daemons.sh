#!/usr/bin/env bash
# The finds of a stripped daemon: its stuck threads, its logs, its binary messages and its headings.
# shellcheck disable=SC2016 # guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
gcc -s -rdynamic -pthread -o daemon "$top/tests/search/finds/daemon.c" || exit 1
gcc -s -pthread -o bare "$top/tests/search/finds/daemon.c" || exit 1
sink='SIMRUN_NODE=sink SIMRUN_DEPENDENCY=1 ./daemon serve & sleep 1; simrun setup-complete;'
hunt=(simrun hunt -j 1 -seed 1 -runs 2 -shrink 0 -faults none)
run=(simrun -seed 1 -faults none)

stuck() {
	local leave=(-fault 'silence:data=fine,on=sink,for=5m' sh -c
		"$sink"' (SIMRUN_NODE=sender $0 leave; : >left) & sleep 60; [ -e left ] || simrun fail "it stays"')
	answers 1 'a find shows the stuck worker' '^    sender waits .*, in daemon\+0x[0-9a-f]+, from say_goodbye ' \
		"${hunt[@]}" "${leave[@]}" ./daemon
	silent 'and neither an idle one nor the dependency' 'await_work|sink waits'
	says 'the debugger gets its node' '^  debug:  simrun replay -gdb sender '
	capture "${run[@]}" "${leave[@]}" ./bare
	answers 1 'without any symbol it has offsets' '^    sender waits .*, in bare\+0x[0-9a-f]+, from bare\+' simrun shrink -runs 3 seed-1
	clean 'shrink has the form of a find, and the lines for scripts' \
		"$(said '^  debug: ' '^  keep: ' '^FAIL seed 1 ' '^run folder: ' '^reproduce: ' '^determinism hash ')"
	equal 'and names the failure once' "$(grep -c 'it stays' "$out_file")" 1
	answers 1 'with -v it has the trace' '^trace:' simrun shrink -v -runs 2 seed-1
	answers 1 'a daemon without messages has its worker too' '^    db waits .*, in await_work ' \
		"${hunt[@]}" -runs 1 sh -c 'SIMRUN_NODE=db ./daemon stay & sleep 9; simrun fail "it stays"'

	echo '{"duration": "5s", "liveness": {"within": "5s"}}' >late.json
	local pid late=("${hunt[@]}" -c late.json) db='SIMRUN_NODE=db ./daemon serve & sleep 1; simrun setup-complete;'
	answers 1 "a stuck command has its name and its stack" '^    driver \(bare\) waits for .*, in bare\+0x' \
		"${late[@]}" -fault silence:data=fine,on=db,lasts=beyond-quiet sh -c "$db"' : "$(./bare binary | cat)"'
	silent 'its connection is in use' 'left behind'
	pid=$(sed -n 's/.*driver: process \([0-9]*\), .*(bare).*/\1/p' "$(sed -n 's/^reproduce: .* //p' "$out_file")/result.json")
	says 'the debugger gets its process' "^  debug:  simrun replay -gdb driver:$pid "
	answers 1 'but a server that does not answer' '^  debug:  simrun replay -gdb db ' "${late[@]}" sh -c "$db ./bare ask; :"

	answers 124 "a timeout is named after the driver's wait" '^failure 1 .* while the driver \(daemon\) waits for .* since 1\.00' \
		"${hunt[@]}" -runs 1 -timeout 2s sh -c "$sink ./daemon ask; :"
	says 'it has the last message' 'driver -> sink #1 +\?price'
	silent 'and does not blame the dependency' 'running sink|thread is sink|-gdb sink'
	exits 124 'a node that spins after a fault' "${hunt[@]}" -runs 1 -timeout 2s -fault pause:node=db,at=0.5s,for=1ms sh -c \
		'SIMRUN_NODE=db sh -c "sleep 2; echo looping; while :; do : </dev/null; done" & sleep 1; echo asking; wait'
	equal 'has each line once, in order' "$(sed -n 's/^ *[0-9.]*s  [a-z]* | //p' "$out_file" | xargs)" 'asking looping'
}

logs() {
	local start dir=.simrun/seed-1
	echo 'exec ./daemon serve >log' >exec.sh
	echo './daemon serve >log; :' >wait.sh
	for start in './daemon serve >/dev/null' './daemon serve | cat >log' 'sh wait.sh'; do
		capture "${run[@]}" sh -c "SIMRUN_NODE=db $start & sleep 1; exit 1"
		equal "the page has the log of '$start' once" "$(grep -c '"output".*serves port 7000' $dir/report.html)" 1
	done
	for start in 'nohup ./daemon serve >log 2>&1' 'sh exec.sh' 'setsid -f ./daemon serve >log 2>&1'; do
		answers 0 "'$start' keeps its log at a restart" '^2 starts$' \
			"${run[@]}" -keep -fault crash:at=1s,downtime=1s sh -c "$start"' & sleep 3; echo $(grep -c serves log) starts'
		equal 'and so does its output' "$(cat $dir/output/* | grep -c serves)" 2
	done

	echo '{"forbid_output": ["login"]}' >forbid.json
	echo 'echo "login $API_TOKEN"; echo data >state; : "$(cat state)"; printf unfinished' >login.sh
	local login=(env API_TOKEN=invented-4f9a1c77e2b0 "${run[@]}" -keep -c forbid.json -env API_TOKEN sh -c)
	exits 1 'a forbidden line' "${login[@]}" 'SIMRUN_NODE=db sh login.sh; :'
	succeeds 'is allowed in a log' "${login[@]}" 'SIMRUN_NODE=db sh login.sh >log; :'
	equal "a script's data is no log" "$(xargs <$dir/output/db)" 'login invented-4f9a1c77e2b0 unfinished'
	capture simrun pack -public -o "$work/public.tar.zst" seed-1
	tar -xOf "$work/public.tar.zst" >"$out_file"
	says 'a public archive has the log' 'login \*\*\*'
	silent 'without its secret' 4f9a1c77e2b0
	succeeds 'a long log does not end the run' "${run[@]}" -keep -max-output 1M sh -c 'SIMRUN_NODE=db seq 20000 >log; :'
	says 'but is cut' '^[0-9]{5} \[simrun keeps no further lines' $dir/output/db
}

messages() {
	exits 1 'a hunt with binary messages' "${hunt[@]}" -runs 1 sh -c "$sink ./daemon binary"
	equal 'the last request has its size and its senders, without the wrapper' \
		"$(jq -sc 'map(select(.kind == "data" and .from == "driver")) | last | [.bytes, .callers]' \
			"$(sed -n 's/^reproduce: .* replay //p' "$out_file")/conversation.jsonl")" '[12,"sync_backup < main"]'
	silent_text 'but not its bytes' '\x00'
	says_text 'which are on the page' '\\x00\\x02' "$(sed -n 's/^  page: *//p' "$out_file")"
	succeeds 'a hunt of such messages' simrun hunt -j 1 -seed 1 -runs 1 -html page.html sh -c "$sink ./daemon binary; :"
	says 'says that it does not know them' 'cannot recognise them' page.html
	silent 'and has no table of them' '<th scope="col" title=' page.html
}

heading() { # NAME REGEX ARGUMENT...
	answers 1 "$1" "^failure 1 of 1, in 1 run: db: $2" "${hunt[@]}" -runs 1 -panics fail sh -c 'SIMRUN_NODE=db ./daemon "$@"; :' sh "${@:3}"
}

ending() { # NAME HEADING COMMAND...
	answers 1 "$1" "^failure 1 of 1, in 1 run: $2\$" "${hunt[@]}" -runs 1 "${@:3}"
}

headings() {
	heading 'an abort has the line of its own thread' 'SIGABRT after: bad page in main$' abort $'bad page\n' $'+tick\n'
	heading 'but no fragment' 'SIGABRT in main$' abort $'started\n2027-01-0'
	heading 'and no old line' 'SIGABRT in main$' abort $'started\n' sleep
	heading 'a log line within a panic' 'panic: bad page \(kv.rs:7\)$' \
		exit $'thread \'main\' panicked at kv.rs:7:1:\n' $'+tick\n' $'bad page\n'
	answers 1 "a sweep's list has no fragment" '^ +2  crash .* db: SIGABRT in main \(seeds' \
		simrun -j 1 -seeds 1-2 -faults none sh -c 'SIMRUN_NODE=db ./daemon abort 2027-01-0; :'
	ending "nor has a node's exit" 'db exited with status 101: no space' sh -c 'SIMRUN_NODE=db "$@" || exit 1' sh \
		./daemon exit $'no space\n' +2027-01-01T0
	ending "or the driver's" 'the driver exited with status 101: no space' ./daemon exit $'no space\n' +2027-01-0
	ending 'words need no newline' 'the driver exited with status 101: no space' ./daemon exit $'started\n' 'no space'
	ending "Erlang's last line is no reason" 'db exited with status 101: no space' sh -c 'SIMRUN_NODE=db "$@" || exit 1' sh \
		./daemon exit $'no space\r\n' $'\r\nCrash dump is being written to: erl_crash.dump...done\r\n'
	ending "nor are MySQL's" 'db exited with status 101: no space' sh -c 'SIMRUN_NODE=db "$@" || exit 1' sh \
		./daemon exit $'no space\n' $'[ERROR] [MY-010119] [Server] Aborting\n' \
		$'[System] [MY-015016] [Server] MySQL Server - end.\n'
}

stuck
logs
messages
headings
done_testing
