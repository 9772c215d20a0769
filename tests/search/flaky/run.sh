#!/usr/bin/env bash
# simrun flaky.
#
#   run.sh           the command's options, reports and statuses
#   run.sh NAME...   the adapters go, cargo, pytest, unittest, node, ctest, googletest and maven; `loading` is a
#                    short test of the snapshot that pytest's tests share; `together`, `victims`, `losses` and
#                    `shop` are in passes.bash; `likely` tests likely and possible finds
#   run.sh endings   signals, budgets and what else ends the command early
#   run.sh failed    the search for a reported failure, and the walk that is late once at each place
#   run.sh sharing   passes that share a loading, and the order of the hunts
#   run.sh noise     timing noise, late wake-ups, the random numbers of branches, and the first runs of a reported test
#   run.sh causes    Go's random choices, bisected schedules, and unknown causes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/maven.bash
. "$top/tests/lib/maven.bash"
here=$top/tests/search/flaky
out_file=$work/out json=$work/tests.json time_limit=1200

enter() { # PROJECT
	local copy
	copy=$(mktemp -d "$work/a project-XXX")
	cp -r "$here/projects/$1/." "$copy" && cd "$copy" || exit 1
}

# Prints a member of the JSON object of the test whose name matches, in any case.
member() { # REGEX FILTER
	jq -r --arg name "$1" "select(.test | test(\$name; \"i\")) | $2" "$json"
}

# The project has a healthy, a flaky, a broken and a dependent test.
suite() { # NAME RUNS COMMAND...
	local name=$1 replay
	exits 1 "$name" simrun flaky -runs "$2" -shrink "${shrink:-6}" -timeout 5m -json "$json" "${@:3}"
	says "$name: says what runs natively" 'listing the tests natively'
	equal "$name: the healthy test" "$(member healthy '"\(.result) \(.runs)"')" "passed $2"
	equal "$name: the flaky test" "$(member flaky .result)" flaky
	says "$name: it is ranked, with its rate" '^1\. .*[Ff]laky: failed in [0-9]+ of [0-9]+ runs$'
	says "$name: its assertion" 'lost an update'
	equal "$name: the broken test" "$(member wrong .result)" always-fails
	equal "$name: the dependent test" "$(member 'needs.?other' .result)" depends-on-others
	[ "$name" = ctest ] || equal "$name: the skipped test" "$(member skipped '"\(.result) \(.runs)"')" 'skipped 1'
	replay=$(member flaky '.finds[0].reproduce')
	answers 1 "$name: the replay" '^the same run as recorded$' sh -c "$replay"
}

# The runner's own filter leaves the healthy test.
filtered() { # NAME COMMAND...
	exits 0 "$1: with a filter" simrun flaky -list -json "$json" "${@:2}"
	equal "$1: the filter leaves one test" "$(jq -r '.test | test("healthy"; "i")' "$json")" true
}

# Prints the name and hash of each kept run.
kept_hashes() {
	jq -r '"\(input_filename) \(.determinism_hash // empty)"' .simrun/hunt-*/result.json
}

# After two passes, the first test's first run loads the file. All other runs of both hunts continue from there.
shared_loading() {
	cat >test_two.py <<'END'
import threading
import time


def test_first():
    print("the first runs")
    time.sleep(0.001)


def test_second():
    thread = threading.Thread(target=print, args=["the second runs"])
    thread.start()
    thread.join()
END
	exits 0 'two tests of a file' simrun flaky -runs 7 -timeout 5m -keep -v -snapshots stats pytest -s test_two.py
	equal 'they share a snapshot' "$(grep -o '[0-9]* of [1-9] runs were branches' "$out_file" | paste -sd,)" \
		'3 of 4 runs were branches,4 of 4 runs were branches'
	equal 'each run has its own test, and no summary' \
		"$(cat .simrun/hunt-*second*/output/* | grep -oE 'the [a-z]+ runs|passed' | uniq -c | xargs)" '4 the second runs'
	answers 0 'such a run replays by itself' '^the same run as recorded$' simrun replay .simrun/hunt-*second*-2
}

# With the default date, a newer module would restart runs, and the attempts would be counted.
# Each run of the first test loads the module, with its own seed.
shared_module() {
	printf '\n\nclass Second(unittest.TestCase):\n    def test_second(self):\n        pass\n' >>tests/test_suite.py
	exits 0 'unittest: two tests of a module' simrun flaky -runs 4 -timeout 5m -epoch 2027-01-13 -v -snapshots stats \
		python3 -m unittest discover -s tests -k healthy -k second
	equal 'unittest: they share a snapshot' "$(grep -o '[0-9]* of [1-9] runs were branches' "$out_file" | paste -sd,)" \
		'0 of 2 runs were branches,2 of 2 runs were branches'
}

made_by_load_tests() {
	mkdir made
	printf 'import unittest\nraise unittest.SkipTest("not here")\n' >made/test_absent.py
	cat >made/test_made.py <<'END'
import doctest
import unittest


def documented():
    """
    >>> 1
    1
    """
    open("called", "w").close()


class Made(unittest.IsolatedAsyncioTestCase):
    size = 0

    def __init__(self, name, sizes=()):
        super().__init__(name)
        self.settings = {"sizes": list(sizes)}
        self.cycle = []
        self.cycle.append(self.cycle)

    def test_size(self):
        self.assertEqual(self.size, 0)


def load_tests(loader, tests, pattern):
    large = Made("test_size")
    large.size = 1
    tests.addTests([large, Made("test_size", [1]), doctest.DocTestSuite(__name__)])
    return tests
END
	exits 2 'unittest: load_tests' simrun flaky -runs 2 -timeout 5m -json "$json" python3 -m unittest discover -s made
	# Python 3.15 also reports each example of a doctest, as a subtest.
	equal 'unittest: a doctest and tests with parameters run as they were made; no function is called natively' \
		"$(jq -r 'select(.test != "test_made.documented [0]").result' "$json" | sort | xargs) $(find . -name called | wc -l)" \
		'always-fails passed passed passed 0'
}

short_summary() {
	printf 'def test_sum():\n    assert 1 + 1 == 3\n' >test_sum.py
	printf '%s\n' '___ test_sum ___' 'E   assert (1 + 1) == 3' 'test_sum.py:2: AssertionError' 'FAILED test_sum.py::test_sum' >sum.log
	capture simrun flaky -runs 3 -shrink 0 -timeout 5m -failed sum.log pytest -rs test_sum.py
	says 'pytest -rs: a hunt reads the assertion' '^  test_sum.py::test_sum: .*== 3'
	silent 'pytest -rs: and not only the exit status' 'the driver exited'
}

# The run collects another name than the listing did. With -qq, pytest does not say that it ran no test.
changing_name() {
	cat >test_name.py <<'END'
import os

import pytest


@pytest.mark.parametrize("word", [os.urandom(8).hex()])
def test_wrong(word):
    assert not word
END
	answers 2 'a test whose name changes' 'collected no test of this name' \
		simrun flaky -runs 2 -timeout 5m pytest -qq test_name.py
}

# A find from a shared snapshot stands by itself, and the search makes the same runs without snapshots.
shared_finds() {
	local hashes
	mkdir pins
	answers 0 'pytest: pin' 'pins/flaky.json' simrun pin "$(member flaky '.finds[0].run_folder')" pins/flaky.json
	answers 1 'pytest: retest' '^FAIL pins/flaky.json' simrun retest -runs 2 pins/flaky.json
	says 'pytest: retest quotes the assertion' '^    symptom: .*lost an update'
	silent 'pytest: retest leaves out the summary' '1 failed, [0-9]+ deselected'
	says 'pytest: retest names the test' '^  test: .*test_flaky, listed natively by pytest$'
	rm -r .simrun
	set -- -runs 8 -shrink 0 -timeout 5m -keep -known pins pytest -q -k 'healthy or flaky'
	answers 0 'pytest: -known' 'known by flaky.json' simrun flaky "$@"
	hashes=$(kept_hashes)
	rm -r .simrun
	exits 0 'pytest: without snapshots' simrun flaky -snapshots off "$@"
	equal 'pytest: the runs are the same' "$(kept_hashes)" "$hashes"
}

late_java_line() {
	cp "$here/projects/late/LateTest.java" src/test/java
	printf '%s\n' '[ERROR] stages(LateTest)  Time elapsed: 0.1 s  <<< FAILURE!' \
		'java.lang.AssertionError: Values should be different. Actual: 1' $'\tat LateTest.stages(LateTest.java:17)' >job.log
	answers 1 'maven: the reported failure' '^reproduced: ' simrun flaky -j 1 -runs 60 -timeout 5m -failed job.log mvn -o test
	says 'maven: it needs a delay at a line' 'late in .*LateTest.java:(9|10)\)'
}

build_ctest() {
	enter ctest
	capture cmake -S . -B build -DCMAKE_BUILD_TYPE=Debug && capture cmake --build build
}

adapter() { # NAME
	case $1 in
	go)
		have go go && enter go || return
		suite go 30 go test ./...
		equal 'go: a later log line is not the assertion' "$(member wrong '.finds[0].message' | cut -d'(' -f1)" \
			'TestWrong: wrong answer '
		filtered go go test -run 'Heal/sub' ./counter
		exits 0 'go: alternatives' simrun flaky -list -json "$json" go test -run 'Heal/sub|Wrong' ./counter
		equal 'go: each selects its test' "$(jq -r .test "$json" | paste -sd,)" 'counter TestHealthy,counter TestWrong'
		mkdir bad
		printf 'package bad\nimport "testing"\nfunc TestBad(t *testing.T) { missing() }\n' >bad/bad_test.go
		answers 2 'go: a package does not build' 'undefined: missing' simrun flaky -runs 2 go test -run 'Healthy|Bad' ./...
		says 'go: the others are hunted' '^2 tests: 1 passed, 0 flaky, 1 not runnable'
		;;
	cargo)
		have cargo cargo && enter cargo || return
		suite cargo 30 cargo test --offline
		filtered cargo cargo test --offline heal
		;;
	pytest)
		have pytest pytest && enter python || return
		suite pytest 12 pytest -q test_suite.py
		shared_finds
		filtered pytest python3 -m pytest -k healthy
		short_summary
		;;
	loading)
		have loading pytest && enter python || return
		shared_loading
		changing_name
		;;
	unittest)
		have unittest python3 && enter python && mkdir tests && mv test_suite.py tests || return
		suite unittest 12 python3 -m unittest discover -s tests
		shared_module
		made_by_load_tests
		filtered unittest python3 -m unittest discover -s tests -k healthy
		;;
	node)
		have node node && enter node || return
		suite node 12 node --test
		filtered node node --test --test-name-pattern=heal
		;;
	ctest)
		have ctest cmake && build_ctest || return
		suite ctest 30 ctest --test-dir build
		equal 'ctest: WILL_FAIL' "$(member inverted .result)" passed
		filtered ctest ctest --test-dir build -R heal
		;;
	googletest)
		have googletest g++ && enter googletest || return
		capture g++ -std=c++23 -g suite.cc -lgtest -lgtest_main -pthread -o suite
		suite googletest 30 ./suite
		filtered googletest ./suite '--gtest_filter=*Heal*'
		;;
	maven)
		have_maven maven && enter maven && use_maven_repository || return
		suite maven 60 mvn -o test
		filtered maven mvn -o test '-Dtest=SuiteTest#heal*'
		late_java_line
		;;
	sharing)
		# shellcheck source=tests/search/flaky/sharing.bash
		. "$here/sharing.bash"
		;;
	together | victims | losses | shop)
		# shellcheck source=tests/search/flaky/passes.bash
		. "$here/passes.bash"
		;;
	endings)
		# shellcheck source=tests/search/flaky/endings.bash
		. "$here/endings.bash"
		;;
	failed)
		# shellcheck source=tests/search/flaky/failed.bash
		. "$here/failed.bash"
		;;
	noise)
		# shellcheck source=tests/search/flaky/noise.bash
		. "$here/noise.bash"
		;;
	causes)
		# shellcheck source=tests/search/flaky/causes.bash
		. "$here/causes.bash"
		;;
	likely)
		# shellcheck source=tests/search/flaky/likely.bash
		. "$here/likely.bash"
		;;
	*) not_ok "$1" 'no such adapter' ;;
	esac
}

requires flaky jq
# shellcheck source=tests/search/flaky/command.bash
[ $# -gt 0 ] || . "$here/command.bash"
for name; do
	adapter "$name"
done
done_testing
