# shellcheck shell=bash disable=SC2154
# -failed, and the walk. tests/unit/flaky/failed_test.c has the formats of logs, and the rule for a match.
flaky=(simrun flaky -j 1 -timeout 5m -json "$json")

line_of() { grep -nF "$1" late.c | cut -d: -f1; }

# Writes the log of a job in which the test "stages" has failed at this assertion.
fails_at() { # ASSERTION [LINE]
	printf '2026-01-02T03:04:05.0000000Z %s\n' '1/1 Test #1: stages ....Subprocess aborted***Exception:   0.10 sec' \
		"late: /home/ci/late.c:${2:-$(line_of "assert($1)")}: stages: Assertion \`$1' failed." >job.log
}

first_command() { sed -n 's/^reproduce: //p' "$out_file" | head -n 1; }

reported() {
	fails_at 'seen != 1'
	answers 1 'the reported failure' "^reproduced: stages: Assertion .seen != 1' failed in stages \(late.c:[0-9]+\)$" \
		"${flaky[@]}" -runs 90 -until-fail -failed job.log ctest
	says 'beside the words of the report' "^  reported: Assertion .seen != 1' failed\. \(late.c:[0-9]+\)$"
	says 'its line is named' "is 1[01]0ms late in advance \(late.c:$(line_of 'between the stages')\)"
	equal 'it is first, and another failure has not ended the search' \
		"$(member stages '"\(.reproduced) \([.finds[].reported])"')" 'true [true,false]'
	says 'that one is marked' '^  ([a-z]+:)? +not the reported failure$'
	says 'it is printed before it is explained' '^reproduced, and not yet explained: stages$'
	answers 1 'with a command that replays' '^the same run as recorded$' sh -c "$(first_command)"

	fails_at 'seen != 1' 3
	answers 1 'an assertion that has moved' '^  ([a-z]+:)? +has the reported message, but another line$' \
		"${flaky[@]}" -runs 60 -shrink 0 -failed job.log ctest

	fails_at 'now_ms() - start_ms < 200'
	answers 2 'a failure beyond -max-stall is a miss' '^  it fails there only beyond -max-stall$' \
		"${flaky[@]}" -runs 60 -shrink 0 -max-stall 50ms -failed job.log ctest
	says 'but it is printed at once' '^failed as reported, in a run with a stall beyond -max-stall: stages$'
	answers 1 'and kept' '^the same run as recorded$' sh -c "$(first_command)"

	fails_at 'stage == 2'
	set -- -max-stall 50ms -failed job.log ctest
	answers 0 'a miss can be accepted' '^not reproduced in 120 runs: stages: Assertion' "${flaky[@]}" -accept not-reproduced -runs 120 -shrink 0 "$@"
	says 'it says what was tried' '^  each of [0-9]+ lines of late.c was late once$'
	exits 2 'otherwise it is a gap' "${flaky[@]}" -runs 4 -shard 1/1 "$@"
	says 'a short search says so' '^  the search has barely begun; a longer -for'
	answers 2 'and its merge' '^not reproduced in 4 runs' simrun merge
	echo '100% tests passed' >job.log
	answers 125 'a log without a failure' "'job.log' names no failed test" "${flaky[@]}" "$@"
}

archives() {
	fails_at 'seen != 1'
	mkdir -p logs/test && echo 'all is well' >logs/0_lint.txt && mv job.log 'logs/test/3_Run ✓.txt'
	answers 0 'a directory of logs' '^stages$' simrun flaky -list -failed logs ctest
	answers 0 'a pattern of logs' '^stages$' simrun flaky -list -failed 'logs/**/*.txt' ctest
	answers 125 'logs without a failure' 'no log with a failed test' simrun flaky -list -failed 'logs/*.txt' ctest
	have 'a zip archive' python3 || return 0
	python3 -m zipfile -c logs.zip logs
	answers 0 'a zip archive' '^stages$' simrun flaky -list -failed logs.zip ctest
	silent 'its assertion is read' 'any failure'
	answers 125 'a cut one' "cannot read '/dev/fd" simrun flaky -list -failed <(head -c 80 logs.zip) ctest
	echo '<testsuite><testcase name="writes"><failure/></testcase></testsuite>' >logs/report.xml
	python3 -m zipfile -c logs.zip logs
	answers 0 'a report without an assertion' 'assertion of writes, so any failure of that test will count' \
		simrun flaky -list -failed logs.zip ctest
	silent 'it is preferred to the logs' stages
}

odd_fails() { # TEST TEXT
	printf '%s\n' "1/1 Test #1: $1 ....***Failed" "odd.c:$(grep -n "$2" odd.c | cut -d: -f1): no" >job.log
}

odd_runs() {
	capture cc -g -pthread odd.c -o odd
	for test in spin livelock midnight; do echo "add_test($test ./odd $test)"; done >CTestTestfile.cmake
	odd_fails spin 'done = 1'
	answers 2 'a spin during a hold is no pass' 'wall-clock limit' "${flaky[@]}" -runs 60 -timeout 2s -failed job.log ctest
	odd_fails livelock 'done = 1'
	answers 2 'a spin after the hold is reported' 'wall-clock limit' "${flaky[@]}" -runs 60 -timeout 2s -failed job.log ctest

	odd_fails midnight '== day'
	capture "${flaky[@]}" -runs 120 -shrink 0 -failed job.log ctest
	says 'a suite run with an unusual clock' '^failed as reported, in a run with an unusual clock or date: midnight$'
	answers 1 'is kept' '^the same run as recorded$' sh -c "$(first_command)"
}

late_error() {
	echo "require('node:test')('closes #1', () => { setTimeout(() => { throw new Error('closed twice') }, 5) })" >late.test.js
	node --test late.test.js >job.log
	answers 1 'an error after its test' '^reproduced: .*closes #1: after the test ended: Error: closed twice$' \
		"${flaky[@]}" -runs 2 -failed job.log node --test late.test.js
	equal 'it also fails in its suite' "$(member . .result)" always-fails
}

without_a_log() {
	answers 1 'one write is late' 'fails if the disk is 1[01]0ms late' "${flaky[@]}" -until-fail -runs 60 ctest -R writes
	answers 1 'a thread is slow through a loop' 'batches <' simrun hunt -j 1 -runs 20 -until-fail -shrink 0 ./late loop
}

declared_dependencies() {
	cat >CTestTestfile.cmake <<'END'
add_test(first touch /tmp/first)
add_test(second cp /tmp/first /tmp/second)
add_test(third cat /tmp/second)
set_tests_properties(second PROPERTIES DEPENDS first)
set_tests_properties(third PROPERTIES DEPENDS second)
END
	answers 0 'a test runs after those that it DEPENDS on' '^3 tests: 3 passed' "${flaky[@]}" -runs 2 ctest
	cat >CTestTestfile.cmake <<'END'
add_test(first false)
add_test(second true)
add_test(third false)
set_tests_properties(second third PROPERTIES DEPENDS first)
END
	answers 2 'and has its own result if they fail' '^2 tests: 1 passed, 0 flaky, 1 always failing' \
		"${flaky[@]}" -runs 2 -shrink 0 ctest -E first
}

goroutines() {
	capture go test -vet=off -c -o late.test
	answers 1 'a stall at a line whose call is inlined outlasts the signals of Go' 'it was late' \
		simrun -switch "at=late_test.go:$(grep -n os.Create late_test.go | cut -d: -f1),stall=150ms" ./late.test -test.run Inlined
	answers 1 'a goroutine ends late' 'is preempted for 5ms as it ends' "${flaky[@]}" -runs 30 -until-fail go test -vet=off -run Leak
}

python_lines() {
	echo '<testsuite><testcase name="test_stages"><failure>test_late.py:15: AssertionError</failure></testcase></testsuite>' >ci.xml
	answers 1 'a line of Python is late' '^reproduced: ' "${flaky[@]}" -runs 60 -shrink 0 -failed ci.xml python3 -m unittest
	have 'tracebacks of pytest' pytest || return 0
	answers 1 'pytest prints a native traceback' '^reproduced: ' "${flaky[@]}" -runs 60 -shrink 0 -failed ci.xml pytest --tb=native
	says 'the heading has its line' '^  test_late.py::Stages::test_stages: AssertionError: 1 == 1 \(test_late.py:15\)$'
}

enter late
if have failed ctest; then
	capture cc -g -pthread late.c -o late
	for test in stages writes; do echo "add_test($test ./late $test)"; done >CTestTestfile.cmake
	reported
	archives
	without_a_log
	odd_runs
	declared_dependencies
fi
have 'a late error' node && late_error
have 'lines of Python' python3 && cd python && python_lines && cd ..
have goroutines go && cd go && goroutines
