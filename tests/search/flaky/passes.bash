# shellcheck shell=bash disable=SC2154
# Runs of whole suites, and the isolation of the tests that fail there.
flaky=(simrun flaky -timeout 5m -json "$json")
results() {
	jq -r '"\(.test | sub("^Test|.*test_"; "")):\(.result)"' "$json" | sort | paste -sd' '
}

go_tests() { # STATUS PATTERN OPTION...
	exits "$1" "go test -run $2" "${flaky[@]}" "${@:3}" go test -vet=off -run "$2"
}

other_tests() {
	go_tests 1 Order -runs 18
	equal 'only the victim is flaky' "$(results)" 'OrderBystander:passed OrderPolluter:passed OrderVictim:flaky'
	says 'the polluter is named' '^  ([a-z]+:)? +fails after test TestOrderPolluter,'
	answers 1 'the native command' 'prices are in USD' sh -c "$(member victim '.finds[0].causes[0].details.native_command')"
	answers 1 'the replay' '^the same run as recorded$' sh -c "$(member victim '.finds[0].reproduce')"
	equal 'only that run is kept' "$(find .simrun -maxdepth 1 -name 'hunt-*' | wc -l)" 1
	mkdir pins && capture simrun pin "$(member victim '.finds[0].run_folder')" pins/order.json
	go_tests 0 Order -runs 18 -known pins
	says 'its pin accepts it' 'known by order.json'

	go_tests 1 Parallel -runs 3 -shrink 12
	says 'the rival is named' '^  ([a-z]+:)? +fails in parallel with test TestParallel(Left|Right),'

	go_tests 1 Memory -runs 45 -shrink 10 -until-fail
	says 'parallel tests are hunted together' 'found while it ran in parallel'

	go_tests 1 Table -runs 24 -shrink 0 -shard 1/1
	equal 'subtests have their own results' "$(results)" \
		'Table/broken:always-fails Table/coin:flaky Table/sound:passed Table:flaky'
	says 'their parent is not counted' '^3 tests: 1 passed, 1 flaky, 1 always failing'
	answers 1 'nor in a merge' '^3 tests: 1 passed, 1 flaky, 1 always failing' simrun merge
}

# The budget is twice what a build and two passes take on this host. The hunts would take many times as much.
unhunted_tests() {
	local started=$SECONDS
	mkdir many
	echo 'package many; import ("testing"; "time")' >many/many_test.go
	printf 'func Test%d(t *testing.T) { t.Run("a", func(*testing.T) { time.Sleep(time.Second) }) }\n' {1..400} >>many/many_test.go
	capture simrun flaky -j 1 -runs 2 go test -vet=off -timeout 0 ./many
	answers 0 'the summary counts the hunts that were left out' 'before the hunts of [0-9]+ tests' \
		simrun flaky -j 1 -for $((2 * (SECONDS - started) + 2))s go test -vet=off -timeout 0 ./many
}

# The wall-clock limits follow from what a command of several short runs takes on this host.
ended_runs() {
	local started=$SECONDS limit
	go_tests 2 Ends -runs 2
	limit=$((SECONDS - started + 2))
	equal 'a crash loses only its test' "$(results)" \
		'EndsBefore:passed EndsByExit:always-fails EndsByPanic:always-fails EndsLater:passed'
	go_tests 2 Stuck -runs 2 -timeout "${limit}s"
	equal 'so does a hang' "$(results)" 'Stuck:cannot-run StuckLater:passed'
	go_tests 2 Stuck -j 1 -for $((2 * limit))s
	equal 'an abandoned run is no pass' "$(member 'stuck$' .result)" not-reached
	go_tests 2 Leak -runs 2
	equal 'a failure after the last test counts' "$(member 'outside its tests' .result)" always-fails
}

runs_alone() { # TEST
	local pid
	for pid in $(pgrep -f "test.run=.\\(Test$1\\)"); do
		[ "$(readlink "/proc/$pid/cwd")" != "$PWD" ] || return 0
	done
	return 1
}

# Ctrl-C comes while the test is being isolated.
cut_isolation() { # TEST
	local pid
	env --default-signal=INT "${flaky[@]}" -j 1 -runs 60 -max-stall 0 go test -vet=off -run "$1|CutOther" >"$out_file" 2>&1 &
	pid=$!
	await $pid runs_alone "$1"
	kill -INT $pid
	wait $pid
}

no_failure_is_lost() {
	cut_isolation CutStep
	equal 'an undecided failure is no pass' "$(results)" 'CutOther:passed CutStep:undecided'
	says 'it has its own list' '^tests that failed, and were not decided in time'
	says 'its assertion' 'unusual clock.*the clock has stepped'
	cut_isolation CutBurst
	equal 'a failure that one run confirms counts' "$(member burst .result)" flaky
	says 'it has no cause' 'before this test was isolated'

	go_tests 1 TwoFaultsVictim -runs 12 -shrink 0
	mkdir jam && capture simrun pin "$(member victim '.finds[0].run_folder')" jam/jam.json
	go_tests 1 TwoFaults -runs 30 -shrink 0 -known jam
	says 'a known failure hides no other' 'the price has a tax'

	go_tests 1 'OrderBystander|LeakLater' -runs 6 -shrink 0 -env SHAKY_SETUP=1 -epoch 2030-01-01
	equal 'a setup that sometimes fails' "$(results)" '. (outside its tests):flaky LeakLater:passed OrderBystander:passed'
	go_tests 1 Crash -runs 2 -shrink 0
	equal 'a broken test hides no crash' "$(member outside '.finds[0].message' | grep -c 'ended while parallel tests')" 1

	go_tests 1 Siblings -runs 6
	says 'a subtest after its sibling' '^  ([a-z]+:)? +fails with the other subtests of TestSiblings,'
	answers 1 'its native command' 'not empty' sh -c "$(member count '.finds[0].causes[0].details.native_command')"
}

dates() {
	go_tests 1 Date -runs 30 -max-stall 0
	equal 'an expiry is only listed' "$(results)" 'DateExpiry:rare-date DateLeapDay:flaky DateMidnight:flaky'
	says 'the date is named' 'depends on the date: fails on .* 29 February'
}

which_dimension() {
	exits 1 'victims in a pass with an unusual clock' "${flaky[@]}" -j 1 -runs 2 -until-fail python3 -m unittest -k Burst
	says 'the first has its polluter' '^  ([a-z]+:)? +fails after test .*test_c_polluter, and passed 4 runs'
	equal 'the same runs confirm the second' "$(member b_victim '"\(.result) \(.failed_runs) \(.runs)"')" 'flaky 1 2'
	answers 1 'which replays without an isolation' '^the same run as recorded$' sh -c "$(member b_victim '.finds[0].reproduce')"
	equal 'the command never has that order' "$(member a_victim .likelihood)" possible

	exits 1 'other victims' "${flaky[@]}" -j 1 -runs 2 python3 -m unittest -k Month -k Plain
	equal 'a date and a polluter' "$(member a_victim '.finds[0].causes | "\(.[0].kind) \(.[1].details.tests[])"')" \
		'calendar test_victims.Month.test_c_polluter'
	equal 'the order of the command' "$(member b_victim .likelihood)" likely
}

failed_in_ci() {
	cat >ci.xml <<'END'
<testsuite><testcase classname="test_shop.Cart" name="test_fill"/><testcase classname="test_shop.Cart" name="test_other"/>
<testcase classname="test_shop.Cart" name="test_empty"><failure/></testcase>
<testcase classname="test_shop.Cart" name="test_removed"><failure/></testcase></testsuite>
END
	answers 1 '-failed' 'fails after test test_shop.Cart.test_fill,' "${flaky[@]}" -runs 2 -failed ci.xml python3 -m unittest
	equal 'it reports the failed tests' "$(results)" 'empty:flaky removed:cannot-run'
	answers 125 'a missing file' '-failed: .*nowhere.xml' "${flaky[@]}" -failed nowhere.xml python3 -m unittest
}

services() {
	local server
	python3 -c 'import socket, time
s = socket.create_server(("127.0.0.1", 0)); print(s.getsockname()[1], flush=True); time.sleep(600)' >port &
	server=$!
	await $server test -s port
	SHOP_SETTINGS=1 exits 2 'tests that need the host' "${flaky[@]}" -runs 2 python3 -m unittest -k Outside
	kill $server
	equal 'a missing server is no failure' "$(results)" 'database:cannot-run variable:always-fails'
	says 'the port' "connects to port $(<port) of the host"
	says 'the variable' 'pass it with -env SHOP_SETTINGS'
	jq -n --arg port "$(<port)" '{nodes: [{name: "db", healthcheck: {test: "test -e up"}, cmd: ["python3", "-c",
		"import socket, time; time.sleep(2); s = socket.create_server((\"127.0.0.1\", \($port))); open(\"up\", \"w\")\nwhile True: time.sleep(0.25)"]}]}' >db.json
	exits 0 'with a service' "${flaky[@]}" -runs 6 -keep -env SHOP_SETTINGS=1 -c db.json python3 -m unittest -k Outside
	equal 'it gets no fault' "$(cat .simrun/hunt-*/plan.json | jq -s 'length > 6 and all(.[].faults[]; .node != "db")')" true
	answers 1 'a test beside it still gets stalls' 'needs a slow machine' "${flaky[@]}" -runs 24 -until-fail -c db.json \
		python3 -m unittest -k Courier
	jq 'del(.nodes[0].healthcheck)' db.json >hasty.json
	answers 0 'a service without a check' 'may start before db is ready' "${flaky[@]}" -runs 2 -c hasty.json python3 -m unittest -k total
}

known_assertions() {
	local filter
	echo sometimes >mode
	exits 1 'a failure to pin' "${flaky[@]}" -runs 12 -shrink 0 python3 -m unittest -k test_receipt
	mkdir pins && capture simrun pin "$(member receipt '.finds[0].run_folder')" pins/jam.json
	sed -i '1a # This line moves the assertion.' test_shop.py
	for filter in test_receipt Receipt; do
		set -- "${flaky[@]}" -runs 12 -shrink 0 -known pins python3 -m unittest -k $filter
		echo sometimes >mode
		answers 0 "$filter: the known assertion" 'known by jam.json' "$@"
		echo other >mode
		answers 1 "$filter: another one" 'KeyError' "$@"
	done
	echo always >mode
	answers 2 'a known test that never passes' 'it never passed' "$@"
}

case $name in
together) have together go && enter together && for part in other_tests ended_runs dates unhunted_tests; do $part; done ;;
losses) have losses go && enter together && no_failure_is_lost ;;
victims) have victims python3 && enter victims && which_dimension ;;
shop) have shop python3 && enter shop && for part in failed_in_ci services known_assertions; do $part; done ;;
esac
