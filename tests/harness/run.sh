#!/usr/bin/env bash
# Tests of the test harness: tests/tap.sh, tests/private_net.sh, the suite runner and the scripts in tools/.
# The checks here use ok and not_ok only, because clean is under test.
# shellcheck disable=SC2016 # the scripts under test expand the quoted text
set -u
top=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/tap.sh
. "$top/tests/tap.sh"
work=$(mktemp -d /tmp/simrun-harness-XXXXXX)
trap 'cd /; rm -rf "$work"' EXIT
cd "$work" || exit 1

# Passes if the command ends with STATUS and its output matches the glob PATTERN.
expect() { # NAME STATUS PATTERN COMMAND...
	local text status
	text=$("${@:4}" 2>&1)
	status=$?
	# shellcheck disable=SC2053 # PATTERN is a glob
	if [[ $status = "$2" && $text = $3 ]]; then ok "$1"; else not_ok "$1" "status $status"$'\n'"$text"; fi
}

tap_script() { # CODE
	printf 'set -u\n. %q\n%s\ndone_testing\n' "$top/tests/tap.sh" "$1" >script.sh
}
passes() { tap_script "$1" && expect "passes: $1" 0 $'ok 1 - x\n1..1' bash script.sh; }
fails() { tap_script "$1" && expect "fails: $1" 1 '*not ok 1 - x*1..1' bash script.sh; }

echo text >file
passes 'clean x ""'
passes 'clean x "$(true)"'
passes 'clean x "$(grep other file)"'
passes 'clean x "$(cat file | LC_ALL=C grep other)"'
passes 'clean x "$(grep -q other file && cat file)"'
passes 'clean x "$(grep "$(echo other)" file)"'
passes 'clean x "$( (cd . && grep other file))"'
passes 'clean x "$(cat file | while read -r l; do [ "$l" = other ] && echo "$l"; done)"'
passes 'clean x "$(diff file file)"'
passes 'f() { grep other file; }; clean x "$(f)"'
passes 'why=; (exit 3); clean x "$why"'
passes '(exit 3); clean x "$([ $? = 3 ] || echo lost)"'
passes 'false | true; clean x "$([ "${PIPESTATUS[0]}" = 1 ] || echo lost)"'
passes '[[ ab =~ a(b) ]]; clean x "$([ "${BASH_REMATCH[1]}" = b ] || echo lost)"'
passes 'clean x "$(sh -c "exit 3"; [ $? = 3 ] || echo wrong)"'
fails 'clean x complaint'
fails 'clean x'
fails 'clean x "$(grep text file)"'
fails 'clean x "$(false)"'
fails 'clean x "$(exit 3)"'
fails 'clean x "$( (exit 1))"'
fails 'clean x "$(sh -c "exit 1" grep x)"'
fails 'clean x "$(sh -c "kill -9 \$\$")"'
fails 'clean x "$(no-such-command 2>/dev/null)"'
fails 'clean x "$(grep -s text missing)"'
fails 'clean x "$(grep text missing | head)"'
fails 'clean x "$(cat missing | grep text)"'
fails 'clean x "$(cat missing; true)"'
fails 'clean x "$(diff <(cat missing) <(cat missing))"'
fails 'clean x "$(echo "$unset_variable")"'
fails 'clean x "$(grep other file; false)"'
fails 'f() { clean x "$(false)"; }; f'
fails 'false || clean x "$(false)"'
tap_script 'clean x "$(false)"; clean y "$(true)"; echo after >&2; skip z why'
expect 'a failed check affects neither the next check nor standard error' 1 \
	$'not ok 1 - x\n*status 1\nok 2 - y\nafter\nok 3 - z # SKIP why\n1..3' bash script.sh

expect 'private_net.sh: the loopback interface is up' 0 'lo *LOOPBACK,UP*' "$private_net" ip -brief link show up
expect 'private_net.sh: the network is not the network of the caller' 1 '' \
	"$private_net" sh -c 'test "$(readlink /proc/self/ns/net)" = "$1"' sh "$(readlink /proc/self/ns/net)"

done_testing
