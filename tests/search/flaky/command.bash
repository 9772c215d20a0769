# shellcheck shell=bash disable=SC2154
# What does not depend on the adapter. A script stands in for ctest, and lists the tests that its arguments name.
enter ctest
capture cc -g -pthread suite.c -o suite
cat >ctest <<'END'
#!/bin/sh
case " $* " in *' --show-only=json-v1 '*) ;; *) exit 1 ;; esac
for name; do
	case $name in
	-*) ;;
	missing) jq -n '{name: "missing"}' ;;
	unselected) jq -n '{name: "unselected", command: ["echo", "1..0"]}' ;;
	done-first) jq -n '{name: "done-first", command: ["./suite", "healthy"]}' ;;
	dated) jq -n '{name: "dated", command: ["sh", "-c", "date +%m%d%H | grep -v 010100"]}' ;;
	endless) jq -n '{name: "endless", command: ["sh", "-c", "while :; do echo >/dev/null; done"]}' ;;
	*) jq -n --arg name "$name" '{name: $name, command: ["./suite", ($name | sub("-.*"; ""))]}' ;;
	esac
done | jq -s '{tests: .}'
END
chmod +x ctest
flaky=(simrun flaky -env FROM_CTEST=1 -shrink 6 -json "$json")
results() {
	jq -r '"\(.test):\(.result)"' "$json" | paste -sd' '
}

answers 0 'another program' '^1 test: 1 passed' "${flaky[@]}" -runs 2 ./suite healthy
echo '{"duration": "1s"}' >simrun.json
answers 129 'a scenario with its own end' 'the tests are the workload here' simrun flaky -c simrun.json ./ctest
answers 125 'a missing -known' '-known: cannot read' simrun flaky -known nowhere ./ctest healthy
answers 2 'no test' 'the command selects no test' simrun flaky ./ctest
answers 0 'a healthy test' '^1 test: 1 passed, 0 flaky; 6 runs' "${flaky[@]}" -runs 6 ./ctest healthy
answers 0 "a test does not run at New Year's midnight" '^1 test: 1 passed' "${flaky[@]}" -runs 2 ./ctest dated
answers 2 'a test without a program' 'missing: its program does not exist' "${flaky[@]}" -runs 2 ./ctest healthy missing
answers 2 'a command that runs no test' 'unselected: the runner lists it' "${flaky[@]}" -runs 2 ./ctest healthy unselected
answers 2 'a test that never ends' 'endless: timeout' "${flaky[@]}" -runs 2 -timeout 3s ./ctest endless
answers 1 'a broken test' 'wrong: failed in 9 of 9 runs' "${flaky[@]}" -runs 2 ./ctest wrong

exits 1 'a suite' "${flaky[@]}" -runs 30 -j 2 -junit "$work/junit.xml" -html "$work/page.html" \
	./ctest healthy flaky 'wrong-<b>' missing
equal 'the ranks' "$(results)" 'flaky:flaky wrong-<b>:always-fails missing:cannot-run healthy:passed'
says 'the cause' 'add \(suite\.c:1[24]\)'
says 'JUnit: the counts' 'tests="4" failures="2" errors="1"' "$work/junit.xml"
says 'JUnit: the replay' ';reproduce: simrun replay \.simrun/hunt-flaky-' "$work/junit.xml"
says 'the page names the test' 'wrong-&lt;b&gt; \(always failing\)' "$work/page.html"
equal 'only run directories are left' "$(find .simrun -mindepth 1 -maxdepth 1 ! -name 'hunt-*' ! -name '.inputs-*')" .simrun/.gitignore
rate=$(member flaky '"\(.failed_runs) \(.runs)"')

mkdir pins
answers 0 'pin' 'pins/flaky.json' simrun pin "$(member flaky '.finds[0].run_folder')" pins/flaky.json
answers 1 'retest' '^FAIL pins/flaky.json' simrun retest -runs 2 pins/flaky.json
answers 0 '-known' 'known by flaky.json' "${flaky[@]}" -runs 30 -known pins ./ctest flaky
exits 1 'a pin accepts only its own test' "${flaky[@]}" -runs 30 -known pins ./ctest flaky-too
equal 'the other test' "$(results)" flaky-too:flaky

exits 1 'the first shard' "${flaky[@]}" -runs 30 -shard 1/2 ./ctest healthy flaky
equal 'it has the same runs of its test' "$(member . '"\(.failed_runs) \(.runs)"')" "$rate"
exits 0 'the second shard' "${flaky[@]}" -runs 2 -shard 2/2 ./ctest healthy flaky
equal 'it has the other test' "$(results)" healthy:passed
answers 129 'shards of different commands' 'belong to different sweeps .*: tests' simrun merge
rm -r .simrun/shards/*/shard-2-of-2.1.jsonl
answers 1 'a merge without a shard' '^INCOMPLETE 1 of 2 shards did not finish: 2' simrun merge
exits 0 'the second shard, with the options of the first' "${flaky[@]}" -runs 30 -shard 2/2 ./ctest healthy flaky
answers 1 'a merge' '^2 tests: 1 passed, 1 flaky' simrun merge -json "$json" -junit "$work/junit.xml"
equal 'it ranks the tests of both' "$(results) $(member flaky '"\(.failed_runs) \(.runs)"')" "flaky:flaky healthy:passed $rate"
says 'it has their cause' 'add \(suite\.c:1[24]\)'
says 'and JUnit cases' 'tests="2" failures="1"' "$work/junit.xml"
answers 1 'its replay' '^the same run as recorded$' sh -c "$(member flaky '.finds[0].reproduce')"

# The signal comes once the first test has its result, and the second never ends.
stop_with() { # SIGNAL
	local pid
	rm -rf .simrun/shards "$json"
	env --default-signal=INT "${flaky[@]}" -runs 2 -shard 1/1 ./ctest done-first endless >"$out_file" 2>&1 &
	pid=$!
	await $pid grep -rqs '"result":"passed"' .simrun/shards
	await $pid pgrep -P $pid >"$work/hunt"
	kill "-$1" $pid
	wait $pid 2>/dev/null
}
has_ended() { [ ! -e "/proc/$1" ] || grep -qs '^State:.Z' "/proc/$1/status"; }
stop_with INT
equal 'Ctrl-C ends the command' $? 130
says 'it still reports' '^interrupted: 2 tests: 1 passed, 0 flaky, 1 not reached'
equal 'also as JSON' "$(results)" 'endless:not-reached done-first:passed'
stop_with KILL
equal 'kill -9 ends the hunt too' \
	"$? $([ -s "$work/hunt" ] && await $$ has_ended "$(<"$work/hunt")" && echo ended)" '137 ended'
answers 2 'a merge of the killed shard' 'shard 1 is unfinished: it was killed' simrun merge -json "$json"
equal 'it has what was finished' "$(results)" 'endless:not-reached done-first:passed'
left=$(find .simrun -name '.new-*' | wc -l)
exits 0 'the next command' "${flaky[@]}" -runs 2 ./ctest healthy
equal 'it removes the scratch directory' "$left $(find .simrun -name '.new-*' | wc -l)" '1 0'

if [ "$(id -u)" = 0 ]; then
	share_with_users
	mkdir -m 777 user && cp ctest suite user && chmod 755 . && cd user || exit 1
	answers 1 'an ordinary user' '^2 tests: 1 passed, 1 flaky' setpriv --reuid 65534 --regid 65534 --clear-groups \
		"$simrun" flaky -env FROM_CTEST=1 -shrink 0 -runs 30 -until-fail ./ctest done-first flaky
	cd ..
fi

answers 0 '-until-output' 'output matched' "${flaky[@]}" -runs 4 -until-output '^done' ./ctest healthy wrong
equal 'it stops the command' "$(results)" 'wrong:not-reached healthy:passed'
answers 2 '-until-output without a match' 'printed a line that matches' \
	"${flaky[@]}" -runs 2 -until-output never ./ctest healthy
exits 1 '-until-fail' "${flaky[@]}" -runs 2 -until-fail ./ctest wrong-1 wrong-2
equal 'it stops at the first test' "$(results)" 'wrong-1:always-fails wrong-2:not-reached'

for night in 1 2; do
	exits 1 "night $night with a corpus" "${flaky[@]}" -runs 2 -until-fail -corpus "$work/corpus" ./ctest wrong-1 wrong-2
done
equal 'it begins with the test that was not reached' "$(results)" 'wrong-2:always-fails wrong-1:not-reached'

answers 2 'the budget ends' '^tests that were not reached \(1\)' "${flaky[@]}" -j 1 -for 1s -timeout 2s ./ctest endless healthy
says 'the advice' 'raise -for or -j'
answers 2 'a very long test' 'endless: a run was abandoned after 2\.0s' "${flaky[@]}" -for 4s -runs 2 ./ctest endless healthy
