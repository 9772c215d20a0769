#!/usr/bin/env bash
# Ticks and dates: what they break, what they spare, and how a find names them. The arguments select parts.
# shellcheck disable=SC2317 # the last lines call the parts
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out time_limit=600
source=$top/tests/search/clock/stamps.c
# Ten days after the usual date of simrun flaky, which follows new files.
expires=$(($(printf '%s\n' 1799834400 "$(date +%s)" | sort -n | tail -n 1) + 864000))
gcc -g -pthread -DEXPIRES="$expires" -o stamps "$source"

# Shrinks the first seed that fails.
explains() { # NAME REGEX MODE COMMAND...
	rm -rf .simrun
	capture simrun -q -j 1 -seeds 1-200 -until-fail -ticks "${@:3}"
	answers 1 "$1" "$2" simrun shrink .simrun/seed-*
}

ticks() {
	local seed
	succeeds 'without ticks no second turns' simrun -j 1 -seeds 1-20 ./stamps second
	explains 'a millisecond' 'a new millisecond begins between two reads of the wall clock' on ./stamps millisecond
	says '... has its line' "later read is in .*millisecond \(stamps.c:$(grep -n 'the later read' "$source" | cut -d: -f1)\)"
	answers 1 '... and replays' 'the test has failed' simrun replay .simrun/*.shrunk
	explains 'the monotonic clock' 'two reads of the monotonic clock' on ./stamps monotonic
	explains 'a timer overtakes I/O' 'the I/O is in open_file' on ./stamps io
	explains 'a second' 'a new second begins' seconds ./stamps second
	equal '... is shown without a step of the clock' "$(jq -r .config.ticks .simrun/*.shrunk/run.json)" on
	explains 'a step is no second if a millisecond is enough' 'a new millisecond' seconds ./stamps millisecond
	succeeds 'a loop gets few ticks, and they repeat' simrun -j 1 -seeds 1-20 -check -ticks on ./stamps loop
	explains 'a failure by a step is dismissed' 'only with a wall clock that steps' seconds ./stamps loop
	explains '... and one by many ticks' 'only with more ticks than a healthy machine' on ./stamps logs
	for seed in 1 2 3 4 5 6 7; do simrun -seed "$seed" -ticks on ./stamps suite 2>&1; done >turns
	holds 'seven runs reach nearly all of 300 tests' "$(grep ^turned turns | sort -u | wc -l) >= 290"
}

hunts() {
	answers 1 'a hunt finds a second' 'a new second begins' simrun hunt -q -j 1 -runs 50 -until-fail ./stamps second
	answers 0 'and spares a healthy test' 'a tick before [0-9]+ of' simrun hunt -fault-counts -q -j 1 -runs 50 ./stamps logs
}

suites() {
	local flaky=(simrun flaky -j 1 -runs 24)
	answers 1 'flaky names the hour' 'depends on the time of day: fails on .* at 23:40 UTC' "${flaky[@]}" ./stamps hour
	answers 0 '... but keeps a given date' '1 passed, 0 flaky' "${flaky[@]}" -epoch 2040-05-05 ./stamps hour
	answers 1 'a leap day' 'depends on the date: fails on [A-Za-z]+, 29 February' "${flaky[@]}" ./stamps leap
	answers 1 'midnight is a find' 'needs the instant of midnight' "${flaky[@]}" -runs 60 ./stamps midnight
	answers 0 '... that is only possible' '^PASS .*accepted by -fail-on likely' "${flaky[@]}" -fail-on likely -runs 60 ./stamps midnight
	answers 0 'an expiry is only listed' 'needs a later date' "${flaky[@]}" ./stamps expiry
	answers 1 'flaky finds a millisecond' 'a new millisecond begins' "${flaky[@]}" ./stamps millisecond
	answers 0 '... unless ticks are off' '1 passed, 0 flaky' "${flaky[@]}" -ticks off ./stamps millisecond
	answers 0 'an unusual clock fails no test' '1 passed, 0 flaky' "${flaky[@]}" ./stamps logs
}

languages() {
	if have Python python3; then
		printf 'import time\na = int(time.time())\nassert int(time.time()) == a\n' >s.py
		explains Python 'later read is in .*s.py:3' seconds python3 s.py
	fi
	if have Go go; then
		printf 'package main\nimport "time"\nfunc main() { println(); a := time.Now()\nif time.Now().Unix() != a.Unix() { panic(1) } }\n' >s.go
		go build -o s s.go
		explains Go 'later read is in .*s.go:4' seconds ./s
	fi
	if have Node.js node; then
		explains Node.js 'a new millisecond' on node -e 'console.log(); assert(Date.now() === Date.now())'
		explains 'a timer of Node.js' 'needs a tick' on node -e 'console.log(); let done
			fs.readFile("/etc/passwd", () => done = true); setTimeout(() => assert(done), 1)'
	fi
	if have Java javac; then
		printf 'class S { public static void main(String[] x) { System.out.println(); long a = System.currentTimeMillis();
			if (System.currentTimeMillis() / 1000 != a / 1000) throw new Error(); } }\n' >S.java
		javac S.java
		explains Java 'later read is in .*S.java:2' seconds java S
	fi
}

[ $# -gt 0 ] || set -- ticks hunts suites
for part; do "$part"; done
done_testing
