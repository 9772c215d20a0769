# shellcheck shell=bash disable=SC2154
# What a release's `simrun flaky` stored opens in the present build.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"
tests=$work/reports/tests.json

flaky() { # BINARY ARGS...
	rm -f "$tests"
	run "$1" flaky "${budget[@]}" -json "$tests" "${@:2}"
}

# The command selects one flaky test.
flaky_find() { # NAME COMMAND...
	flaky "$old" -corpus "$work/flaky-corpus" "${@:2}"
	equal "$1: the release finds it" "$(jq -r .result "$tests")" flaky
	find=$(jq -r '.finds[0].run_folder' "$tests")
	store_find
	opens "$1"
	accepted "$1" 'known by find.pin.json' flaky -shrink 4 "${budget[@]}" -runs 200 "${@:2}" # most runs avoid the pinned race
	continues "$1" "$work/flaky-corpus" flaky "${@:2}"
	says "$1: its corpus is read" 'corpus .*: [1-9][0-9]* records? read'
}

if [ -n "${EVERY_FIND-}" ]; then
	enter_with flaky-pytest
	cp "$(tests_of search/flaky)/projects/python/test_suite.py" . || exit 1
	budget=(-runs 12 -timeout 5m)
	flaky_find 'a flaky test of pytest' /usr/bin/python3 -m pytest -q test_suite.py::Suite::test_flaky
fi

enter_with flaky-go
cp -r "$(tests_of search/flaky)/projects/go/." . || exit 1
budget=(-runs 30 -timeout 5m)
flaky_find 'a flaky test of Go' go test -run Flaky ./...

merged_tests() { # BINARY
	rm -f "$tests"
	run "$1" merge -json "$tests" .simrun/shards/s
	[ -s "$tests" ] && echo "status $status" && jq -c '[.test, .result, .runs, .failed_runs, [.finds[]?.run_folder]]' "$tests"
}
for k in 1 2; do flaky "$old" -shrink 0 -shard "$k/2" -shard-dir .simrun/shards/s go test -run 'Flaky|Wrong|Skip' ./...; done
alike 'journals of flaky merge' merged_tests
