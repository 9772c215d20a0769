# shellcheck shell=bash
# Sourced by suites that run simrun commands in a scratch directory and check what they print. Sets $top and $work.
top=$(cd "${BASH_SOURCE[0]%/*}/../.." && pwd)
# shellcheck source=tests/lib/tap.sh
. "$top/tests/lib/tap.sh"
work=$(mktemp -d "${TMPDIR:-/tmp}/simrun-test-XXXXXX")
trap 'cd /; rm -rf "$work"' EXIT
mkdir "$work/bin" "$work/cwd"
ln -s "$(realpath "${SIMRUN:-$top/build/simrun}")" "$work/bin/simrun"
PATH=$work/bin:$PATH
unset SIMRUN_NODE SIMRUN_IP SIMRUN_OUTPUT
cd "$work/cwd" || exit 1

# Runs the command with its output in $work/out, and checks its exit status.
exits() { # STATUS NAME COMMAND...
	local want=$1 name=$2 got
	shift 2
	timeout -k 5 300 "$@" >"$work/out" 2>&1 </dev/null
	got=$?
	if [ "$got" = "$want" ]; then
		ok "$name: exit status $want"
	else
		not_ok "$name: exit status $want" "got $got: $(tail -n 30 "$work/out")"
	fi
}

says() { # NAME REGEX
	if grep -qE -- "$2" "$work/out"; then ok "$1"; else not_ok "$1" "no line matches '$2' in: $(head -n 40 "$work/out")"; fi
}

silent() { # NAME REGEX
	if grep -qE -- "$2" "$work/out"; then not_ok "$1" "a line matches '$2' in: $(head -n 40 "$work/out")"; else ok "$1"; fi
}

same() { # NAME EXPECTED GOT
	if [ "$2" = "$3" ]; then ok "$1"; else not_ok "$1" "expected '$2', got '$3'"; fi
}
