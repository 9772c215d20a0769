#!/usr/bin/env bash
# How long a fault at a message lasts, and what a hunt does with a run that costs too much.
# shellcheck disable=SC2016 # guests expand what is in single quotes
# shellcheck disable=SC2317 # the arguments name the functions
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
for program in search/messages/shop search/messages/till guest/time/naps; do
	${CC:-gcc} -O1 -static -pthread -o "${program##*/}" "$top/tests/$program.c" || exit 1
done
export start='SIMRUN_NODE=db ./${SERVER:-till} & sleep 0.1; simrun setup-complete'
cat >hunt <<'END'
#!/bin/bash
# hunt SCRIPT OPTIONS...
rm -rf .simrun
exec simrun hunt ${CONFIG:+-c "$CONFIG"} -j 1 -seed 1 -runs 12 -until-fail -dependency db -json runs.json "${@:2}" sh -c "$start; $1"
END
chmod +x hunt

plans() {
	local lost=lost-message:data=POST,lasts=retries fault error hash
	local dead=(-env SERVER=shop sh -c "$start; ./shop talk PING & sleep 5; simrun quiet 1h; ./shop talk NEW; wait \$!")

	for fault in lost-message: 'lost-message:which=reply,' 'late-message:which=reply,for=1m,' silence: 'partial-message:which=reply,' \
		error-reply: 'error-reply:error=504,'; do
		answers 0 "each retry meets $fault" 'at attempt 8$' simrun -keep -fault "${fault}data=POST,lasts=retries,times=7" sh -c "$start; ./till 999"
		equal 'as one entry of the plan' "$(jq -c '[.faults[].applied]' .simrun/seed-1/plan.json)" '[7]'
	done
	hash=$(last_hash)
	capture simrun -plan .simrun/seed-1/plan.json sh -c "$start; ./till 999"
	equal 'which repeats the run' "$(last_hash)" "$hash"
	answers 0 'by default a hundred times' 'at attempt 101$' simrun -fault "$lost" sh -c "$start; ./till 999"
	answers 0 'a quiet period ends it for good' 'at attempt 1$' simrun -fault "$lost" sh -c "$start; ./till 3; simrun quiet 1s; sleep 2; ./till 3"
	answers 0 'a quiet period resets a silent connection' 'broken after 5$' simrun -fault silence:data=PING,for=10m "${dead[@]}"
	answers 0 'unless the silence lasts beyond it' 'broken after 600$' simrun -fault silence:data=PING,for=10m,lasts=beyond-quiet "${dead[@]}"
	says 'new connections work meanwhile' 'NEW after 0'
	answers 0 "TCP's timeout applies" 'broken after 924$' simrun -fault silence:data=PING,lasts=beyond-quiet "${dead[@]}"
	while IFS='|' read -r fault error; do
		answers 129 "$fault is refused" "$error" simrun "${fault% *}" "${fault#* }" true
	done <<'END'
-fault lost-message:at=1s,lasts=retries|needs data= or text=
-fault lost-message:data=x,lasts=beyond-quiet|only a silence
-fault lost-message:data=x,times=3|lasts=retries, which is missing
-fault lost-message:data=x,lasts=retries,when=2+|expected when=N
-faults silence:lasts=retries|a setting of -fault
-faults lasts=long|must be once, retries or beyond-quiet
END
}

retries() {
	local bug='./till 40 || [ ! -e charged ] || simrun fail "a failed order was charged"' faults
	local worker='SIMRUN_NODE=worker sh -c'

	answers 1 'a hunt makes the retries run out' 'a failed order was charged' ./hunt "$bug"
	says 'and says how' 'at every retry \(40 times\)'
	says 'and what leaves that out' 'faults lasts=once'
	answers 1 'a retest fails too' 'a failed order was charged' simrun retest -j 1 .simrun/hunt-1-*
	for faults in lasts=once mild lost-message; do
		succeeds "not with -faults $faults" ./hunt "$bug" -faults "$faults"
	done
	exits 1 'the length of another kind changes nothing' ./hunt "$bug" -faults +crash:downtime=1s..90s -shrink 0
	exits 1 'a named kind lasts on request' ./hunt "$bug" -faults lost-message,lasts=retries
	answers 1 'an added kind still lasts' 'a failed order was charged' ./hunt "$bug" -faults +lost-message,+late-message,+error-reply
	answers 0 'a client that only gives up is listed' 'gave up after its retries' ./hunt './till 40' -runs 40 -fault-counts
	says 'and counted apart' ' 0 failed, [0-9]+ gave up in '
	json_has 'also in JSON' .out_of_retries runs.json
	answers 1 'a test that polls a worker in vain is a find' 'add -faults lasts=once' \
		./hunt "$worker './till 999; : >paid; sleep 999' & ./till 70 'GET /paid'"
	answers 0 'one that ends at errors that differ is listed' 'gave up after its retries' ./hunt "$worker './till 999; : >receipt; sleep 999' & ./till 70 'GET /receipt'"
	exits 1 'but not if the worker has dropped the job' ./hunt "$worker './till 40 && : >paid; sleep 999' & ./till 70 'GET /paid'"
	exits 1 'nor a client that has seen a wrong state' ./hunt "./till 40 || ! ./till 1 'GET /till'"
	answers 1 'nor one that runs out of descriptors' 'at every retry' ./hunt 'ulimit -n 50; LEAK=1 ./till 999'
	exits 1 'a failure within 30 attempts' \
		./hunt './till 999 | grep -qE " ([12]?[0-9]|30)$"' -faults lost-message,lasts=retries -finds "$work/finds.json"
	json_has 'shrinking finds how many retries matter' '.faults | any(contains("lasts=retries,times=30,"))' "$work/finds.json"
	exits 1 'a failure that needs only the second of two lost requests' \
		simrun -dependency db -fault lost-message:data=POST,lasts=retries,times=2 \
		sh -c "$start; ./till 1; ./till 9 | grep -q 'attempt 1$' || simrun fail retried"
	exits 1 'is shrunk' simrun shrink seed-1
	json_has 'to that one loss' '.faults == [.faults[0]] and .faults[0].when == "2" and (.faults[0] | has("lasts") | not)' \
		.simrun/seed-1.shrunk/plan.json
	answers 2 "a fault at the test's own check names the exemption" 'add -faults exempt=driver' \
		./hunt "$worker './till 999; sleep 999' & sleep 9; ./till 1 'GET /till'" -faults lost-message
}

# Python writes a body apart from its headers. This one has no words that a trigger may show.
bodies() {
	cat >meter.py <<-'END'
		import http.client, http.server, sys
		class Handler(http.server.BaseHTTPRequestHandler):
		    protocol_version = "HTTP/1.1"
		    def do_GET(self):
		        self.rfile.read(int(self.headers.get("Content-Length", 0)))
		        self.send_response(204)
		        self.end_headers()
		    do_POST = do_GET
		if sys.argv[1:]:
		    http.server.ThreadingHTTPServer(("127.0.0.1", 8086), Handler).serve_forever()
		c = http.client.HTTPConnection("127.0.0.1", 8086, timeout=2)
		def send(*request):
		    for _ in range(40):
		        try:
		            c.request(*request)
		            return c.getresponse().read() is not None
		        except (OSError, http.client.HTTPException):
		            c.close()
		send("GET", "/ping")
		print("stored" if send("POST", "/write", b"usage value=1") else "dropped")
	END
	answers 0 "a retry's body meets the fault on a new connection" '^output matched' \
		simrun hunt -j 1 -seed 1 -runs 5 -dependency db -until-output '^dropped' \
		sh -c 'SIMRUN_NODE=db /usr/bin/python3 meter.py serve & sleep 1; simrun setup-complete; /usr/bin/python3 meter.py'
}

disguises() {
	local only=(-faults 'lost-message,lasts=retries' -shrink 0 -runs 30)
	local https='SIMRUN_NODE=api openssl s_server -quiet -accept 127.0.0.1:7200 -WWW'

	answers 1 'a crash is no giving up' '^failure.*SIGSEGV' ./hunt './till 40 || sh -c "kill -SEGV \$\$"' "${only[@]}"
	answers 1 'nor is a programming error' '^failure.*TypeError' ./hunt './till 40 || python3 -S -c "len(None)"' "${only[@]}"
	exits 1 'nor is a wrong state with the same symptom' \
		./hunt './till 40 "POST /a" >log || exit 1; rm charged; ./till 40 "POST /b" || [ ! -e charged ]' "${only[@]}"
	exits 1 'nor another assertion of the same test' ./hunt './till 40 || { line=9; [ -e charged ] || line=5
		printf "%s\n" "--- FAIL: TestPay (0.00s)" "    pay_test.go:$line: no" FAIL; exit 1; }' "${only[@]}"
	have 'unread TLS' openssl curl || return
	openssl req -x509 -newkey ed25519 -nodes -subj /CN=api -keyout - >server.pem 2>/dev/null
	answers 1 'nor a wrong state behind unread TLS' 'at every retry' ./hunt "$https & echo paid >state
		SIMRUN_NODE=worker sh -c './till 40 || echo lost >state; sleep 999' & sleep 200
		curl -sk https://127.0.0.1:7200/state | grep paid" "${only[@]}" -runs 6 -decrypt off -faults exempt=driver
}

silences() {
	local test='(./shop persist 0; : >ended) & sleep 5; simrun quiet 1h; sleep 300; [ -e ended ] || simrun fail deaf'
	local first_failure='map(select(.run and .verdict == "fail").run) | min' usual seed

	answers 1 'a hunt finds a client without a timeout' 'no timeout ended the wait.*lasts=retries' ./hunt "$test" -env SERVER=shop -runs 40
	usual=$(jq -s "$first_failure" runs.json)
	for seed in 1 2 3; do
		exits 1 "and on request in half as many runs, with seed $seed" \
			./hunt "$test" -env SERVER=shop -faults lasts=beyond-quiet -runs $((usual / 2)) -shrink 0 -seed "$seed"
	done
	succeeds 'the named option leaves the fault out' ./hunt "$test" -env SERVER=shop -faults lasts=retries -runs 40
	succeeds 'a client with a timeout passes' ./hunt "$test" -env SERVER=shop -env FIXED=1 -runs 40
	echo '{"duration": "1h", "liveness": {"within": "20s"}}' >short.json
	sed s/20s/3m/ short.json >long.json
	answers 0 'a short limit for the recovery leaves it untested' 'stay silent during the recovery' env CONFIG=short.json ./hunt "$test" -env SERVER=shop -runs 40 -fault-counts
	answers 1 'a long one does not' 'no timeout ended' env CONFIG=long.json ./hunt "$test" -env SERVER=shop -runs 40 -shrink 0
}

slow='./till 1 || { ./naps ready 0 800' options=(-faults lost-message -shrink 0 -runs 3)

# A run is costly only if the last of six requests is the first to fail, so most runs with faults have a verdict. The
# first costly run is postponed, and those that follow while it waits stay unfinished. The hunt grows until it has one.
costly_passes() {
	local test='for path in a b c d e; do ./till 1 "POST /$path" || exit 0; done; '"$slow; }"
	local runs status unfinished

	for runs in 18 24 30; do
		capture ./hunt "$test" "${options[@]}" -fault-counts -runs "$runs"
		status=$?
		unfinished=$(jq -s 'map(select(.run and has("no_evidence")).run) | min' runs.json)
		[ "$unfinished" = null ] || break
	done
	equal 'a hunt with a few costly runs passes' "$status" 0
	says 'and lists an unfinished one' "the end of run $unfinished, .*simrun replay .simrun/hunt-[0-9]+-$unfinished\\)"
	equal 'it has finished an earlier one last' \
		"$(jq -sc "map(select(.run)) | last | [.run < $unfinished, has(\"no_evidence\")]" runs.json)" '[true,false]'
	says 'which counts in the table' 'POST /charges<.*<td class="pass">1<' .simrun/passed.html
	answers 0 'the command makes the whole run' '^rounds ' simrun replay .simrun/hunt-*-"$unfinished"
}

costly_failures() {
	local option

	for option in -strict '-shard 1/1'; do
		# shellcheck disable=SC2086 # an option and its value
		exits 0 "a hunt with $option" ./hunt "$slow; }" "${options[@]}" $option
		equal 'finishes every costly run' "$(jq -rs 'map(.verdict // empty) | join(" ")' runs.json)" 'pass pass pass'
		equal 'and still postpones one' "$(jq -sc 'map(.run // empty)' runs.json)" '[1,3,2]'
	done
	exits 0 'the merge' simrun merge -json merged.json
	equal 'has them all' "$(jq -rs 'map(.verdict // empty) | join(" ")' merged.json)" 'pass pass pass'
	answers 1 'a postponed run can fail the hunt' '^failure.*livelock' ./hunt "$slow; simrun fail livelock; }" "${options[@]}" -runs 2
	answers 1 'a storm of short sleeps is throttled' 'has -throttle on' \
		./hunt './till 1 || { ./naps futex 50 20000; simrun fail late; }' -faults lost-message -runs 2 -shrink 4
}

[ $# -gt 0 ] || set -- plans retries bodies disguises silences
for part; do "$part"; done
done_testing
