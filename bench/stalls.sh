#!/usr/bin/env bash
# The stalls that break healthy tests, from which the default of -max-stall is chosen (docs/design/hunt.md).
#   bench/stalls.sh [TEST...]     tests of CPython's own suite; PYTHON and SIMRUN select the programs
# Prints the least stall that a hunt found for each test.
set -u
simrun=${SIMRUN:-$(cd "$(dirname "$0")/.." && pwd)/simrun} python=${PYTHON:-/usr/bin/python3}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1

[ $# -gt 0 ] || set -- \
	test_threading.{LockTests,EventTests}.test_timeout \
	test_threading.{SemaphoreTests.test_acquire_timeout,BarrierTests.test_default_timeout} \
	test_threading.ConditionTests.{test_notify,test_waitfor_timeout} \
	test_threading.TimerTests.test_init_immutable_default_args \
	test_queue.CQueueTest.test_basic \
	test_sched.TestCase.{test_enter,test_priority} \
	test_selectors.EpollSelectorTestCase.test_timeout \
	test_time.TimeTestCase.test_monotonic

for test in "$@"; do
	"$simrun" hunt -q -j 1 -timeout 5m -max-stall 5s -runs 18 -shrink 18 -until-fail -runtime-hooks off \
		"$python" -m unittest "test.$test" >out 2>&1
	status=$?
	stall=$(sed -n 's/.*needs a slow machine: .* is \([^ ]*\) late.*/\1/p' out | head -n 1)
	[ -n "$stall" ] || { [ $status = 0 ] && stall=none; } || stall="fails without a stall (status $status)"
	printf '%s\t%s\n' "$test" "$stall"
done
