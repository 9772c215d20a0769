#!/usr/bin/env bash
# Runs the cmocka programs of tests/unit and prints one TAP result for each of their tests.
# BUILD names the build directory (default: build).
set -u
cd "$(dirname "$0")/../.." || exit 1
# shellcheck source=tests/lib/tap.sh
. tests/lib/tap.sh

for source in tests/unit/*/*_test.c; do
	name=$(basename "$source" .c)
	if reason=$(grep -soP "^unit\t$name\t\K.*" "tests/skip-$(uname -m).tsv"); then
		skip "$name" "$reason"
		continue
	fi
	log=$(timeout -k 10 300 "${BUILD:-build}/${source%.c}" 2>&1)
	status=$?
	before=$tap_n
	while read -r result test; do
		if [ "$result" = OK ]; then ok "$name: $test"; else skip "$name: $test" 'skipped by the test'; fi
	done < <(sed -nE '/ test\(s\) run\.$/,/^\[=+\] .*Running/d; s/^\[ +(OK|SKIPPED) +\] (.*)/\1 \2/p' <<<"$log")
	if [ "$status" != 0 ] || grep -q '^\[  FAILED  \]' <<<"$log"; then
		not_ok "$name: status $status" "$(grep -vE '^\[ +(OK|RUN) +\]' <<<"$log" | head -n 40)"
	elif [ "$tap_n" = "$before" ]; then
		not_ok "$name: runs a test" "$log"
	fi
done
done_testing
