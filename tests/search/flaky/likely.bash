# shellcheck shell=bash disable=SC2154
# Likely and possible finds, and -fail-on. tests/unit/hunt/likelihood_test.c has the rule itself.
flaky=(simrun flaky -j 1 -timeout 5m -json "$json")
likely=("${flaky[@]}" -fail-on likely -junit "$work/junit.xml")
ratings() {
	jq -r 'select(.result == "flaky") | "\(.test):\(.likelihood)"' "$json" | paste -sd' '
}

stalls() {
	capture cc -g margins.c -o margins
	for test in ample crash hidden short third tight; do echo "add_test($test ./margins $test)"; done >CTestTestfile.cmake
	answers 1 'a possible find fails by default' '^  ([a-z]+:)? +only possible: .* 100ms, and not with 30ms, the limit for a likely find$' \
		"${flaky[@]}" -runs 30 ctest -R ample
	silent 'it is short' 'page:|debug:'
	says 'it keeps the line for scripts' '^reproduce: simrun replay '
	equal 'its test gets all runs, and has the find once' "$(member ample '"\(.runs) \(.finds | length)"')" '30 1'
	answers 1 'it replays' '^the same run as recorded$' sh -c "$(member ample '.finds[0].reproduce')"

	capture "${flaky[@]}" -seed 1 -runs 30 -for 10m -max-stall 50ms -shrink 0 ctest -R ample
	equal "a test's only hunt tries long stalls" "$(member ample .result)" beyond-max-stall

	exits 1 'likely finds fail -fail-on likely' "${likely[@]}" -runs 5 ctest -R 'ample|crash|tight'
	equal 'they come first' "$(ratings)" 'tight:likely crash:likely ample:possible'
	says 'the others have a heading' '^not likely, only possible:$'
	says 'JUnit fails only those' 'tests="3" failures="2" errors="0" skipped="1"' "$work/junit.xml"
	exits 1 'without shrinking' "${likely[@]}" -runs 5 -shrink 0 -until-fail ctest -R 'ample|tight'
	equal 'one run decides, and -until-fail waits for a likely find' "$(ratings)" 'tight:likely ample:possible'

	exits 1 'a stall hides no crash' "${likely[@]}" -runs 60 ctest -R hidden
	equal 'the crash is first' "$(member hidden '[.finds[] | .message[:7], .likelihood] | join(" ")')" 'SIGSEGV likely Asserti possible'
	answers 1 'nor a shorter stall at the same assertion' 'is 2[01]ms late in oversleep_ms' "${likely[@]}" -runs 150 ctest -R third
	says 'the call is named' 'the delay begins after 3 clock_nanosleep syscalls at that location'
	answers 1 'a short stall comes first' 'short: failed in 1 of [2-5] runs' "${likely[@]}" -runs 13 ctest -R short
	says 'likely tests alone are counted too' '^of the flaky tests: 1 likely, 0 undecided, 0 only possible$'

	answers 0 'a shard accepts a possible find' '0 likely, 0 undecided, 1 only possible$' "${likely[@]}" -runs 5 -shard 1/1 ctest -R ample
	answers 0 'so does the merge' '^1 test: 0 passed, 1 flaky' simrun merge -junit "$work/merged.xml"
	says 'and its JUnit file' '<skipped type="possible"' "$work/merged.xml"
	rm -r .simrun/shards
	echo '<testsuite><testcase name="ample"><failure/></testcase></testsuite>' >ci.xml
	exits 1 'a test that failed in CI is likely' "${likely[@]}" -runs 5 -shard 1/1 -failed ci.xml ctest
	exits 1 'also in the merge' simrun merge
	answers 129 'an invalid value' 'any.*likely' simrun flaky -fail-on never ctest
}

outages() {
	set -- -runs 6 -fault errno:errno=EIO,call=write,node=driver,when=1 sh -c 'echo a >file'
	answers 0 'an outage is only possible' 'only possible: it fails with an injected outage' "${likely[@]}" "$@"
	answers 2 'unless it is not shrunk' '^  ([a-z]+:)? +undecided: ' "${likely[@]}" -shrink 0 "$@"
	says 'that is an error in JUnit' '<error type="undecided"' "$work/junit.xml"
}

orders() {
	answers 0 'a shuffle is only possible' 'an order of tests that your command does not use$' \
		"${likely[@]}" -runs 12 go test -vet=off -run Order
	says 'the polluter is still named' 'fails after test TestOrderPolluter'
	exits 1 'unless the command shuffles' "${likely[@]}" -runs 12 -until-fail go test -vet=off -shuffle=on -run Order
	exits 1 'a panic after a long stall' "${likely[@]}" -runs 60 go test -vet=off -run Panic
	equal 'it is likely' "$(member panic '.finds[0] | "\(.likelihood) \(.delay_ns > 30000000)"')" 'likely true'
}

events() {
	printf 'wrong\nsimrun-test: {"failed":"a"}\nhalf simrun-test: {"passed":"b"}\nlast\n' >printed
	answers 2 "an excerpt keeps the text before a runner's event" 'driver \| half $' "${flaky[@]}" -runs 2 -shrink 0 sh -c 'cat printed; exit 1'
	silent 'and has no event' 'simrun-test'
}

enter margins
events
have stalls ctest && stalls
outages
have orders go && cd go && orders
