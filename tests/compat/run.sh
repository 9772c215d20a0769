#!/usr/bin/env bash
# Compatibility between builds and versions: see docs/compatibility.md.
#
#   run.sh                the built-in tool
#   run.sh long           the present build against release 0.1.0 and against a build by clang
#   run.sh PART...        any of: tool builds stored interface
# shellcheck disable=SC2034,SC2317 # the parts use the variables and functions
set -u
here=$(cd "$(dirname "$0")" && pwd)
top=$(cd "$here/../.." && pwd)
# shellcheck source=tests/lib/tap.sh
. "$top/tests/lib/tap.sh"
simrun=$(realpath "${SIMRUN:-$top/build/simrun}")
cache=$top/build/compat
work=$(mktemp -d /tmp/simrun-compat-XXXXXX)
trap 'cd /; rm -rf "$work"' EXIT
chmod 755 "$work"
out=$work/out
as=() # the prefix that runs a command as another user

# Runs a command with a time limit. Its output goes to $out and its exit status to $status.
run() {
	timeout -k 5 120 "${as[@]}" "$@" >"$out" 2>&1 </dev/null
	status=$?
}

# Passes if the last command had this status and printed each text.
expect() { # NAME STATUS [TEXT...]
	local name=$1 text why=
	[ "$status" = "$2" ] || why="status $status, expected $2"$'\n'
	for text in "${@:3}"; do
		grep -qF -- "$text" "$out" || why+="missing: $text"$'\n'
	done
	if [ -z "$why" ]; then ok "$name"; else not_ok "$name" "$why$(tail -n 25 "$out")"; fi
}

same() { # NAME EXPECTED ACTUAL
	if [ -n "$2" ] && [ "$2" = "$3" ]; then ok "$1"; else not_ok "$1" < <(diff <(echo "$2") <(echo "$3") | head -n 30); fi
}

# Prints a complaint for each run directory that BINARY does not replay to its hash and verdict.
replay_complaints() { # BINARY DIR...
	local dir fields='[.determinism_hash, .host_calls, .verdict, .class]'
	[ $# -gt 1 ] || echo 'no run directory'
	for dir in "${@:2}"; do
		rm -f "$work/reports/replay.json"
		run "$1" replay -q -json "$work/reports/replay.json" "$dir"
		if ((status > 1)) || [ "$(jq -c "$fields" "$dir/result.json")" != "$(jq -c "$fields" "$work/reports/replay.json")" ]; then
			echo "$dir: status $status"
			tail -n 8 "$out"
		fi
	done
}

# Makes a directory for a test and enters it.
enter() { # NAME
	mkdir -p "$work/$1" && cd "$work/$1" || exit 1
}

# Replaces a binary as a linker or `make install` does.
install_as() { # FROM TO
	mkdir -p "${2%/*}" && rm -f "$2" && cp "$1" "$2" || exit 1
}

# Builds commit 0fea339 once, and sets $release to its source tree.
build_release() {
	local commit=0fea339ef778446d35e44785f7d25cc3f1643a2f
	release=$cache/0.1.0
	[ ! -x "$release/simrun" ] || return 0
	if ! git -C "$top" cat-file -e "$commit^{commit}" 2>/dev/null; then
		not_ok 'release 0.1.0 is in the history' "commit $commit is missing; this test needs a git clone with the
full history: in a shallow clone, run git fetch --unshallow"
		done_testing
	fi
	rm -rf "$release"
	mkdir -p "$release"
	git -C "$top" archive "$commit" | tar -x -C "$release"
	MAKEFLAGS='' timeout 1200 make -C "$release" -j "$(nproc)" SAN= CFLAGS=-O0 >"$out" 2>&1 && return
	not_ok 'release 0.1.0 builds' < <(tail -n 20 "$out")
	done_testing
}

mkdir -m 777 "$work/reports"
case ${1-} in
'') set -- tool ;;
long) set -- builds stored interface ;;
esac
for part; do
	# shellcheck disable=SC1090
	if [ -f "$here/$part.bash" ]; then . "$here/$part.bash"; else not_ok "$part" 'unknown part'; fi
done
done_testing
