# shellcheck shell=bash
# Sourced by the test scripts: results in the Test Anything Protocol, counted.
tap_n=0
tap_failed=0
tap_names= # a line each
tap_since=$SECONDS
unset DEBUGINFOD_URLS # simrun and gdb would ask those servers

# What took long is said, so that a slow test is found in its log.
tap_took() {
	((SECONDS - tap_since < 3)) || echo "# $((SECONDS - tap_since)) s"
	tap_since=$SECONDS
}

# Where python3 is a script that looks for the real one, each start costs forty processes: it is asked once.
if [ "$(head -c 2 "$(command -v python3)" 2>/dev/null)" = '#!' ]; then
	PATH=$(python3 -c 'import os, sys; print(os.path.dirname(sys.executable))'):$PATH
	export PATH
fi

ok() { # NAME
	tap_n=$((tap_n + 1))
	tap_names+=$1$'\n'
	echo "ok $tap_n - $1"
	tap_took
}

# The text on standard input, or in the second argument, says why.
# On Arm, a test of something that simrun refuses there is skipped.
tap_skips_refusals=false
[ "$HOSTTYPE" != aarch64 ] || tap_skips_refusals=true

not_ok() { # NAME [WHY]
	if $tap_skips_refusals && [[ ${2-} = *' not supported on aarch64; use '* ]]; then
		skip "$1" 'simrun refuses this on aarch64'
		return
	fi
	tap_n=$((tap_n + 1))
	tap_failed=$((tap_failed + 1))
	tap_names+=$1$'\n'
	echo "not ok $tap_n - $1"
	local tap_detail
	if [ $# -gt 1 ]; then mapfile -t tap_detail <<<"$2" && printf '# %s\n' "${tap_detail[@]}"; else sed 's/^/# /'; fi
	tap_took
}

skip() { # NAME WHY
	tap_n=$((tap_n + 1))
	echo "ok $tap_n - $1 # SKIP $2"
}

# Prints the end of each file, as the reason for a failure. Unlike cat and tail it always prints something, so that
# `clean NAME "$(CONDITION || show FILE)"` fails when the file is empty.
show() { # FILE...
	local file
	for file; do
		[ $# = 1 ] || echo "$file:"
		[ -s "$file" ] && tail -n 40 "$file" | tr -d '\0' | cut -c 1-400 | grep -a . || echo "$file is empty or missing"
	done
}

# For checks that collect complaints: passes if there are none. In `clean NAME "$(COMMANDS)"` it is also a complaint if
# COMMANDS write to standard error, or end with a status other than 0. Status 1 of grep, diff, test and the like is an
# answer, not an error.
clean() { # NAME COMPLAINTS
	local status=$? complaints=${2-no second argument}
	if [ -n "$tap_watched" ]; then
		exec 2>&"$tap_stderr" {tap_stderr}>&-
		local dir=$tap_watched
		tap_watched=
		[ ! -s "$dir/stderr" ] || complaints+="${complaints:+$'\n'}on standard error: $(tr -d '\0' <"$dir/stderr")"
		[ -n "$complaints" ] || tap_succeeded "$status" "$dir" || complaints="the command ended with status $status"
		rm -rf "$dir"
	fi
	if [ -z "$complaints" ]; then ok "$1"; else not_ok "$1" "$complaints"; fi
}

# Tells whether STATUS means success for the commands that tap_watch recorded in DIR.
tap_succeeded() { # STATUS DIR
	local last answers='^([A-Z_]+=[^ ]* |git )*(p?grep|diff|cmp|test|read|\[\[?) |^\(\('
	[ "$1" != 0 ] || return 0
	# Without a command substitution, STATUS is that of the command before the check.
	compgen -G "$2/last.*" >/dev/null || return 0
	[ "$1" = 1 ] || return 1
	for last in "$2"/last.*; do
		! grep -qE "$answers" "$last" || return 0
	done
	return 1
}

# The shell expands the arguments of clean before it calls the function, so only a DEBUG trap can see their commands.
# Before the expansion it redirects standard error; during the expansion it records the last command of each subshell.
tap_watch() {
	if [ -n "$tap_watched" ]; then
		[ "$BASH_SUBSHELL" = "$tap_level" ] || printf '%s\n' "${BASH_COMMAND%%$'\n'*}" >"$tap_watched/last.$BASH_SUBSHELL"
	elif [[ $BASH_COMMAND = 'clean '* && ${FUNCNAME[1]-} != clean ]]; then
		tap_watched=$(mktemp -d /tmp/tap-XXXXXX) || exit 1
		tap_level=$BASH_SUBSHELL
		exec {tap_stderr}>&2 2>>"$tap_watched/stderr"
	fi
}
tap_watched=
set -o functrace
trap 'tap_watch "$_"' DEBUG # the argument keeps $_ as it was

# Runs a command in a network of its own, where it meets no server of the host or of another test.
private_net=$(realpath "${BASH_SOURCE[0]%/*}")/private_net.sh

# native_begin COMMAND...: runs it in a copy of this directory, beside the tests that follow: natively most of the time is spent
# asleep. native_end waits for it and says how it went. SKIP_NATIVE skips it.
native_begin() {
	[ -z "${SKIP_NATIVE-}" ] || return 0
	native_dir=$(mktemp -d /tmp/simrun-native-XXXXXX)
	cp -r . "$native_dir/cwd"
	# What Python compiled and what was typed into shells would be found by later runs, and not by the first.
	(cd "$native_dir/cwd" && PYTHONDONTWRITEBYTECODE=1 HISTFILE=/dev/null exec "$private_net" timeout -k 5 120 "$@" >"$native_dir/out" 2>&1 </dev/null) &
	native_pid=$!
}

native_end() { # NAME
	[ -z "${SKIP_NATIVE-}" ] || { skip "$1" 'SKIP_NATIVE is set' && return; }
	if wait "$native_pid"; then ok "$1"; else not_ok "$1" <"$native_dir/out"; fi
	rm -rf "$native_dir"
}

# Skips NAME, and fails, unless each PROGRAM is installed. A PROGRAM may be a file.
have() { # NAME PROGRAM...
	local program
	for program in "${@:2}"; do
		command -v "$program" >/dev/null || [ -e "$program" ] || { skip "$1" "no $program" && return 1; }
	done
}

requires() { have "$@" || done_testing; } # NAME PROGRAM...: or skips the rest of the suite

# Skips NAME, and fails, on a host that refuses namespaces and mounts.
have_namespaces() { # NAME REASON
	[ "${SIMRUN_SANDBOX-}" != plain ] || { skip "$1" "without namespaces: $2" && return 1; }
}

done_testing() {
	echo "1..$tap_n"
	[ "$tap_failed" = 0 ]
	exit
}
