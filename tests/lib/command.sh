# shellcheck shell=bash
# Sourced by suites that run the simrun command and read what it prints. It changes to a temporary directory, where
# ./out holds the output of the last command, and puts simrun on the PATH.
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=tests/lib/tap.sh
. "$top/tests/lib/tap.sh"
simrun=$(realpath "${SIMRUN:-$top/build/simrun}")
work=$(mktemp -d /tmp/simrun-test-XXXXXX)
trap 'cd /; rm -rf "$work"' EXIT
mkdir "$work/bin" "$work/cwd" && ln -s "$simrun" "$work/bin/simrun" && cd "$work/cwd" || exit 1
PATH=$work/bin:$PATH
unset SIMRUN_NODE SIMRUN_IP GITHUB_STEP_SUMMARY

exits() { # STATUS NAME COMMAND...
	local want=$1 name=$2 got
	shift 2
	timeout -k 5 300 "$@" >out 2>&1 </dev/null
	got=$?
	if [ "$got" = "$want" ]; then ok "$name"; else not_ok "$name" "status $got, not $want: $(tail -n 30 out | cut -c 1-300)"; fi
}

says() { # NAME REGEX [FILE]
	local file=${3:-out}
	if grep -aqE -- "$2" "$file"; then ok "$1"; else not_ok "$1" "no line matches '$2': $(tail -n 30 "$file" | cut -c 1-300)"; fi
}

silent() { # NAME REGEX [FILE]
	local found
	found=$(grep -aE -- "$2" "${3:-out}" 2>&1)
	if [ $? = 1 ]; then ok "$1"; else not_ok "$1" "${found:0:1000}"; fi
}

equal() { # NAME GOT EXPECTED
	if [ -n "$2" ] && [ "$2" = "$3" ]; then ok "$1"; else not_ok "$1" "got '$2', expected '$3'"; fi
}

hash_line() {
	grep -a '^determinism hash' out
}
