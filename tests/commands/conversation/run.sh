#!/usr/bin/env bash
# The conversation of a find: in reports, replays, JSON, MCP and the page. Also the symptom of a printed stack trace.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
here=$top/tests/commands/conversation
shop="python3 -IS $here/shop.py"
server="SIMRUN_NODE=shop $shop serve & sleep 0.1; SIMRUN_NODE=probe bash -c ': </dev/tcp/127.0.0.1/8000';"
late=(-fault 'clog:from=shop,to=driver,on=shop,output=payment,for=3s')
out_file=$work/out

replays() {
	exits 1 'a late reply' simrun "${late[@]}" sh -c "$server $shop pay"
	empty 'an ordinary run records no conversation' \
		"$(ls .simrun/seed-1/result.json 2>&1 >/dev/null; find .simrun -name conversation.jsonl)"
	answers 1 'the recorder keeps the hash, also with -pcap' '^the same run as recorded' \
		simrun replay -messages all -pcap "$work/pcap" -json "$work/json" seed-1
	says 'the capture still has its packets' 'POST /pay' "$work/pcap/shop.pcap"
	says_text 'a request is escaped and masked' 'POST /pay/<b>x</b>\x1b[2J, Authorization:***'
	says 'a late reply says when it arrives' 'shop -> driver #2 +HTTP/1.1 200 OK; 1  \[arrives at 4\.[0-9]+s, never read\]'
	says 'JSON has the events' '"conversation":\[.*"from":"probe","to":"shop"' "$work/json"
	empty 'no report has the secret' "$(grep -l hunter2 "$out_file" "$work/json" .simrun/seed-1/{conversation.jsonl,report.html} 2>&1)"
	answers 1 'a node filters' 'probe -> shop #1 +\(connects to port 8000\)' simrun replay -messages probe seed-1
	answers 1 'commas join nodes too' 'probe -> shop' simrun replay -messages shoq,probe seed-1
	silent 'and hides the others' 'driver ->'
	answers 1 'an unknown node' "none for 'shoq'; .*probe, shop, driver" simrun replay -messages shoq seed-1
	answers 129 '-messages with -exec' 'cannot be combined' simrun replay -messages all -exec true seed-1

	succeeds 'other sockets' simrun -seed 2 -keep -faults none sh -c "$shop others"
	answers 0 'a secret that is written byte by byte to a Unix socket' 'AUTH \*\*\*  at shop.py:' simrun replay -messages all seed-2
	clean 'a refusal and a datagram' "$(said '\(refuses\)' 'UDP GET /datagram' 2>&1)"
	says 'a half-closed connection keeps its decoder' 'PONG  '
	says 'a write that completes no message has its size' '#[0-9]+ +\(4 bytes\)  at shop.py:'
}

finds() {
	local runs lines
	for runs in 8 0; do
		exits 1 "a hunt with -shrink $runs" simrun hunt -j 1 -runs 2 -shrink "$runs" -faults none \
			-fault pause:node=shop,output=payment,for=3s sh -c "$server $shop pay"
		clean 'its find has messages' "$(said '== fault: pause on shop$' 'driver -> shop .*POST' \
			'== the run fails' 2>&1)"
		equal "its conversation has the server's thread" "$(jq -sr 'map(select(.kind == "wait").node) | unique | join(" ")' \
			"$(sed -n 's/^reproduce: .* replay //p' "$out_file")/conversation.jsonl")" shop
		silent 'which the find omits, because the server has answered' 'shop waits for'
		silent 'but no line like those of the run without faults' 'shop \| payment'
		lines=$(sed -n '/^failure 1/,/^reproduce/p' "$out_file" | wc -l)
		holds 'and is short' "$lines > 0 && $lines <= 40"
	done

	answers 1 "a find has the failed node's hung thread" '^    driver waits for .* in ask \(shop.py:' \
		simrun hunt -j 1 -runs 2 -shrink 0 -dependency shop -fault silence:data=GET sh -c "$server $shop watch"
	silent 'and neither the caller of simrun fail nor a dependency' 'in watch |shop waits for'

	exits 1 'a long conversation' simrun -seed 3 -fault pause:node=shop,at=1.5s,for=1s sh -c "$server $shop chat"
	exits 1 'is shrunk' simrun shrink -runs 2 seed-3
	clean 'it keeps the messages at its early fault and at its end' "$(said 'GET /[0-9]+  \[read at 2\.5' 'GET /5999' 2>&1)"
	says 'and says what it drops' 'events are not kept' .simrun/seed-3.shrunk/conversation.jsonl

	exits 1 'a crash' simrun -seed 4 -fault crash:node=shop,at=1s bash -c "$server cat </dev/tcp/127.0.0.1/8000; : </dev/tcp/127.0.0.1/8000; exit 1"
	capture simrun shrink -runs 2 seed-4
	says 'a refusal comes from the node that had the port' 'shop -> driver .*refuses'
	says 'a crash precedes the close that it causes' 'shop -> driver .*closes' "$(grep -A1 '== fault: crash on shop$' "$out_file" >after; echo after)"

	exits 1 'a lost file' simrun -seed 5 -fault power:node=db,at=3s,policy=all-lost sh -c \
		"$server SIMRUN_NODE=db sh -c '[ -e /tmp/up ] || echo x >data; sleep 99' & $shop pay; : >/tmp/up; sleep 5; test -s data"
	exits 1 'is shrunk' simrun shrink seed-5
	cause_has 'is explained by the disk' '.kind == "missing-sync"' .simrun/seed-5.shrunk
	silent 'and gets no messages' 'driver -> shop|shop -> driver|threads at'

	echo '{"duration": "1s", "liveness": {"within": "1s"}, "workload": [{"name": "w", "cmd": ["python3", "-IS", "'"$here"'/shop.py", "serve"]}]}' >late.json
	answers 1 'the find of a missed deadline has its threads' '^    w waits for .* in serve ' simrun hunt -j 1 -runs 1 -c late.json
}

binary_protocol() {
	local wallet="python3 -IS $here/wallet.py"
	local test=(-dependency db sh -c "SIMRUN_NODE=db $wallet serve & sleep 1; $wallet \$0")
	local held=(simrun hunt -j 1 -runs 2 -shrink 0 -faults none -fault 'late-message:data=alice,for=3s')

	exits 1 'a late binary request' "${held[@]}" "${test[@]}" pay
	equal 'its retry is marked, although a login may hide it' "$(grep 'same request as' "$out_file" | grep -o 'db #[0-9]*')" 'db #3'
	silent 'and stays hidden' '#3 .*alice|carol'
	exits 1 'a late request is hidden itself' "${held[@]}" "${test[@]}" pay_at_once
	equal 'its retry has its strings and its framing' "$(grep 'same request as' "$out_file" | grep -o 'db #[0-9]*')" 'db #4'
	answers 2 'a hint explains a masked upload' 'hint: .*masked, because they may be a login' "${held[@]}" "${test[@]}" upload
	equal 'its later segments are marked, so that no comparison counts them' \
		"$(jq -sc 'map(select(.kind == "data" and .from == "driver") | has("regrouped")) | [first, last]' \
			"$(sed -n 's/^reproduce: .* replay //p' "$out_file")/conversation.jsonl")" '[false,true]'
	answers 0 'a pass admits that it knows no writes' '^warning: writes may be untested .*: driver to db; to test one, ' simrun hunt -j 1 -runs 1 "${test[@]}" pay
	answers 0 'also beside a decoded request to that node' '^writes may be untested' simrun hunt -fault-counts -j 1 -runs 1 "${test[@]}" check_and_pay
	says 'and so does its page' '<p>writes may be untested' .simrun/passed.html
	succeeds 'a decoded link without writes' simrun hunt -fault-counts -j 1 -runs 1 -dependency shop sh -c "$server $shop chat; :"
	silent 'needs no such line' '^writes may be'
}

mcp() { # TOOL ARGUMENTS
	local line
	coproc simrun mcp
	printf '{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"%s","arguments":%s}}\n' "$@" >&"${COPROC[1]}"
	read -rt "$time_limit" line <&"${COPROC[0]}"
	echo "$line" >"$out_file"
	kill "$COPROC_PID"
	wait
}

tools() {
	mcp simrun_replay '{"run":"seed-1","messages":"probe"}'
	says 'MCP has the conversation of a replay' '"conversation":\[\{[^}]*"from":"probe"'
	mcp simrun_hunt '{"runs":1,"jobs":1,"command":["sh","-c","'"$server $shop pay; $shop pay"'"]}'
	says 'and of a find' '"conversation":\[.*"text":"POST /pay'
}

page() {
	export PYTHONPATH=$top/tests/lib PYTHONDONTWRITEBYTECODE=1
	if python3 -c 'import browser, sys; sys.exit(not browser.find_chromium())'; then
		mkdir -p "$top/build/pages"
		clean 'the sequence diagram' "$(python3 "$here/page_test.py" .simrun/seed-1/report.html "$top/build/pages/sequence.png" 2>&1)"
	else
		skip 'the sequence diagram' 'no chromium'
	fi
}

stack_traces() {
	{
		printf 'ERROR java.lang.RuntimeException: wrapped\n\tat App.main(App.java:3)\nCaused by: java.io.IOException: no footer\n'
		printf '\tat com.example.storage.Table.read(Table.java:%d)\n' {7..120}
		printf '\t... 5 more\n'
	} >trace
	answers 1 'a printed trace is the symptom' 'IOException: no footer in com.example.storage.Table.read \(Table.java:7\)' \
		simrun -q -seed 6 -faults none sh -c 'cat trace; exit 1'
	mkdir known
	exits 0 'it is pinned' simrun pin seed-6 known/old.pin.json
	sed -i 's/"symptom": .*"/"symptom": "last_line: exited with status N: ... N more"/' known/old.pin.json
	says 'with the key of release 0.2.0' '"last_line: ' known/old.pin.json
	answers 2 '-known accepts that pin' '^known, in ' simrun hunt -j 1 -runs 1 -known known sh -c 'cat trace; exit 1'
	# shellcheck disable=SC2016 # the inner shell expands it
	answers 1 "a dead node's long trace" 'db exited with status 1: java.io.IOException: no footer' \
		simrun -q -seed 7 -faults none sh -c 'SIMRUN_NODE=db bash -c "echo \"\$(<trace)\"; exit 1" & sleep 1; exit 1'
}

replays
finds
binary_protocol
tools
page
stack_traces
done_testing
