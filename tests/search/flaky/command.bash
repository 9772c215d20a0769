# shellcheck shell=bash disable=SC2154
# What does not depend on the adapter.
# shellcheck source=tests/search/flaky/stand_in.bash
. "$here/stand_in.bash"

answers 0 'another program' '^1 test: 1 passed' "${flaky[@]}" -runs 2 ./suite healthy
echo '{"duration": "1s"}' >simrun.json
answers 129 'a scenario with its own end' 'the tests are the workload here' simrun flaky -c simrun.json ./ctest
answers 125 'a missing -known' '-known: cannot read' simrun flaky -known nowhere ./ctest healthy
answers 2 'no test' 'the command selects no test' simrun flaky ./ctest
answers 0 'a healthy test' '^1 test: 1 passed, 0 flaky; 6 runs' "${flaky[@]}" -runs 6 ./ctest healthy
answers 0 "a test does not run at New Year's midnight" '^1 test: 1 passed' "${flaky[@]}" -runs 2 ./ctest dated
answers 2 'a test without a program' 'missing: its program does not exist' "${flaky[@]}" -runs 2 ./ctest healthy missing
answers 2 'a command that runs no test' 'unselected: the runner lists it' "${flaky[@]}" -runs 2 ./ctest healthy unselected
answers 2 'a broken test' 'wrong: failed in 14 of 14 runs' "${flaky[@]}" -runs 2 ./ctest wrong

exits 1 'a suite' "${flaky[@]}" -runs 30 -j 2 -junit "$work/junit.xml" -html "$work/page.html" \
	./ctest healthy flaky 'wrong-<b>' missing
equal 'the ranks' "$(results)" 'flaky:flaky wrong-<b>:always-fails missing:cannot-run healthy:passed'
says 'the cause' 'add \(suite\.c:1[24]\)'
says 'JUnit: the counts' 'tests="4" failures="1" errors="2"' "$work/junit.xml"
says 'JUnit: the replay' ';reproduce: simrun replay \.simrun/hunt-flaky-' "$work/junit.xml"
says 'the page names the test' 'wrong-&lt;b&gt; \(always failing\)' "$work/page.html"
equal 'only run directories are left' "$(find .simrun -mindepth 1 -maxdepth 1 ! -name 'hunt-*' ! -name '.inputs-*')" .simrun/.gitignore
rate=$(member flaky '"\(.failed_runs) \(.runs)"')

mkdir pins
answers 0 'pin' 'pins/flaky.json' simrun pin "$(member flaky '.finds[0].run_folder')" pins/flaky.json
answers 1 'retest' '^FAIL pins/flaky.json' simrun retest -runs 2 pins/flaky.json
# Hunts get a third of the runs, and four of five avoid the pinned race.
answers 0 '-known' 'known by flaky.json' "${flaky[@]}" -runs 90 -known pins ./ctest flaky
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
