# shellcheck shell=bash disable=SC2154
# What ends the command early: signals, -until-fail and the budget. Also an ordinary user.
# shellcheck source=tests/search/flaky/stand_in.bash
. "$here/stand_in.bash"

answers 2 'a test that never ends' 'endless: timeout' "${flaky[@]}" -runs 2 -timeout 3s ./ctest endless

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
		"$simrun" flaky -env FROM_CTEST=1 -shrink 0 -runs 13 -until-fail ./ctest done-first flaky
	cd ..
fi

answers 0 '-until-output' 'output matched' "${flaky[@]}" -runs 4 -until-output '^done' ./ctest healthy wrong
equal 'it stops the command' "$(results)" 'wrong:not-reached healthy:passed'
answers 2 '-until-output without a match' 'printed a line that matches' \
	"${flaky[@]}" -runs 2 -until-output never ./ctest healthy
exits 2 '-until-fail' "${flaky[@]}" -runs 2 -until-fail ./ctest wrong-1 wrong-2
equal 'it stops at the first test' "$(results)" 'wrong-1:always-fails wrong-2:not-reached'

for night in 1 2; do
	exits 2 "night $night with a corpus" "${flaky[@]}" -runs 2 -until-fail -corpus "$work/corpus" ./ctest wrong-1 wrong-2
done
equal 'it begins with the test that was not reached' "$(results)" 'wrong-2:always-fails wrong-1:not-reached'

answers 2 'the budget ends' '^tests that were not reached \(1\)' "${flaky[@]}" -j 1 -for 1s -runs 2 -timeout 2s ./ctest endless healthy
says 'the advice' 'raise -for or -j'
answers 2 'a very long test' 'endless: a run was abandoned after 2\.0s' "${flaky[@]}" -for 4s -runs 2 ./ctest endless healthy
