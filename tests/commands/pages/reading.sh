#!/usr/bin/env bash
# What a find shows a newcomer: its heading, its next steps, its lines of source, and the finds that only lack a retry.
# shellcheck disable=SC2016 # guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/ordered_hunt.bash
. "$top/tests/lib/ordered_hunt.bash"
mkdir src && cp "$top/tests/commands/pages/registers.c" src/
${CC:-gcc} -g -o registers src/registers.c || exit 1
hunt=(simrun hunt -j 1 -runs 2 -shrink 0 -faults none)

violation() {
	cat >load.sh <<'END'
#!/bin/sh
SIMRUN_NODE=db ./registers &
simrun workload register -keys 1 -for 1s -read './registers get $KEY' -write './registers put $KEY $VALUE'
END
	chmod +x load.sh
	local dir=.simrun/hunt-1-2 stale='a read returns a stale value: key 0: .* at db .*, then read at db returned nil'
	answers 1 'the heading of a violation has the key, the server and the values' "^failure 1 of 1, in 1 run: $stale$" \
		"${hunt[@]}" -finds finds.json -fault=crash:node=db,at={3,5,7,9}00ms,downtime=1ms ./load.sh
	says 'the debugger gets the server' "^  debug:  simrun replay -gdb db $dir$"
	holds 'few of the messages are shown' "$(grep -c '^failure 1 ' "$out_file") > 0 && $(grep -c ' -> ' "$out_file") <= 14"
	says "the run's page has the same heading" "\"example\":\"$stale\"" $dir/report.html
	equal 'it marks those operations, and the run fails at their end' \
		"$(jq -c '.symptoms[0].example.operations as $o | [($o | map(.id)) - .violation.operations, $o[-1].return_ns == .violation.at_ns]' $dir/result.json)" '[[],true]'
	says 'JSON keeps its message' '"message":"a read returns a stale value \(model cas-register\): history of' finds.json
	exits 0 'the line keep: is a command' sh -c "$(sed -n 's/^  keep: *//p' "$out_file")"
	exits 1 'which makes a test' simrun retest -runs 1 bug.pin.json
	if have 'its banner' chromium; then
		answers 0 "the banner among the page's messages has that heading too" "^$stale$" env PYTHONPATH="$top/tests/lib" python3 -B -c 'import browser, sys
with browser.Browser() as b:
    b.open(sys.argv[1])
    print(b.value("document.querySelector(\"[data-kind=failure] .band\").textContent"))' "$PWD/$dir/report.html"
	fi
}

sources() {
	local crash=("${hunt[@]}" -html report/hunt.html sh -c 'SIMRUN_NODE=db ./registers & sleep 1; ./registers crash 1')
	local line='<span class="named"><i>[0-9]+</i>.*assert\(strcmp.*&lt;b&gt;named'
	mkdir report
	exits 1 'a failed assertion' "${crash[@]}"
	says 'the page has its line, as text' "$line" report/hunt.html
	exits 0 'pack -mask' simrun pack -mask report
	silent 'removes the source' 'sscanf|class="named"' report/hunt.html
	says 'and keeps the find' '<h3>.*Assertion' report/hunt.html
	mv src vendor
	exits 1 "with the file among another project's" "${crash[@]}"
	silent 'the page has no source' 'sscanf' report/hunt.html
}

retries() {
	cat >once.sh <<'END'
SIMRUN_NODE=db ./registers "$1" &
trap "kill $!; sleep 0.01" EXIT
sleep 1; ./registers put 1 apple || exit 2
sleep 1; ./registers work 1 || exit 3
sleep 1; value=$(./registers get 1) || exit 4
[ "$value" = apple ] || { echo "the apple is lost"; exit 1; }
END
	local slow=(-fault 'pause:node=db,at=2500ms,for=3s')
	reports_json 2 'a 504 after a delay asks for a retry' '.missing_retry and .gave_up == "at_error"' simrun "${slow[@]}" sh once.sh 504
	answers 1 'a 500 after a delay' 'status 3' simrun "${slow[@]}" sh once.sh 500
	silent 'may be a race' 'must retry'
	local busy='SIMRUN_NODE=db ./registers 503 & sleep "$0"; ./registers busy 1'
	reports_json 1 'a 503 just after a fault asks for a retry' '.gave_up == "at_error"' simrun "${slow[@]}" sh -c "$busy" 6
	answers 1 'a 503 a minute later' '^an error' simrun "${slow[@]}" sh -c "$busy" 66
	silent 'is a bug of the server' 'must retry'
	reports_json 2 'a script that kills a node that is down still lacks a retry' '.missing_retry and .gave_up == "unanswered"' \
		simrun -fault stop:node=db,at=500ms,downtime=5s sh once.sh 504

	ordered_hunt 'a missing retry, and then a bug' '{kind: "crash", node: "db", at: "500ms", downtime: "5s"}' \
		'{kind: "crash", node: "db", at: "1500ms", downtime: "1ms"}' -shrink 0 -html hunt.html sh once.sh 504
	equal 'the bug comes first' "$(grep -oE '^failure [12] of 2|apple is lost$|^reproduce' "$out_file" | sed -n '/^failure 1/,$p' | uniq | head -n 5 | xargs)" \
		'failure 1 of 2 apple is lost reproduce failure 2 of 2 reproduce'
	says 'the write is shown with its acknowledgement' 'db -> driver #1 +OK apple'
	tr -d '\n' <hunt.html >line.html
	says 'the page begins with a list' '<nav.*#find-1">[^<]*apple is lost.*#retries">failure 2 of 2.*</nav>.*id="retries"' line.html
	exits 1 'the same without -v' simrun hunt -j 1 -max-stall 0 -corpus "$work/ordered/corpus" \
		-plan "$work/ordered/plan.json" -runs 3 -shrink 0 sh once.sh 504
	says 'folds the missing retry' '^failure 2 of 2, in 1 run: the script gave up at one failed request'
}

violation_before_giving_up() {
	cat >stale.sh <<'END'
SIMRUN_NODE=db ./registers &
sleep 1; simrun op ok "$(simrun op invoke 1 put 1 apple)"; ./registers put 1 apple || exit 2
sleep 1; value=$(./registers get 1) || exit 3
simrun op ok "$(simrun op invoke 1 get 1)" "${value:-nothing}"
sleep 1; ./registers get 1 || exit 4
END
	exits 1 'a lost write, and then an unanswered request' "${hunt[@]}" -finds finds.json \
		-fault crash:node=db,at=1500ms,downtime=1ms -fault crash:node=db,at=2500ms,downtime=5s sh stale.sh
	equal 'the violation is not folded' "$(jq -c '[.symptom.source, .lacks_retry]' finds.json)" '["checker",false]'
	silent 'nor blamed on the script' 'must retry'
	says 'although its run has the hint' 'must retry' "$(jq -r .run_folder finds.json)/result.json"
}

requires 'the finds' python3 jq
violation
sources
retries
violation_before_giving_up
done_testing
