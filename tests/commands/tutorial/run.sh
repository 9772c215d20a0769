#!/usr/bin/env bash
# Runs the commands of a guide as written, in a stand-in for the source tree. Usage: run.sh [tutorial|production-bug]
set -u
guide=${1:-tutorial}
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
PATH=${PATH#*:} # the tutorial itself puts simrun there
cd "$top" || exit 1
mkdir -p "$work/steps" "$work/tree/examples"
cp -r "examples/$guide" "$work/tree/examples"
ln -s "$simrun" "$work/tree/simrun"
printf 'cd %q\n' "$work/tree" >"$work/session"

# Runs a block until its first failing command. The directory and the variables carry over, as in a reader's shell.
run_block() { # FILE
	# shellcheck disable=SC2016 # the inner shell expands it
	timeout -k 5 300 bash -ec '
		run=
		. "$1"
		save() { declare -p PATH run; printf "cd %q\n" "$PWD"; }
		trap "save >\"\$1\"" EXIT
		. "$2"' block "$work/session" "$1"
}

check_step() { # NAME STEP: STEP is the common prefix of the files that steps.awk writes
	local status pattern complaints=
	run_block "$2.sh" <"$2.gdb" >"$2.out" 2>&1
	status=$?
	[ "$status" = "$(<"$2.status")" ] || complaints+="exit status $status, expected $(<"$2.status")"$'\n'
	while IFS= read -r pattern; do
		grep -qE -- "$pattern" "$2.out" || complaints+="no line of the output matches: $pattern"$'\n'
		grep -qE -- "$pattern" "$2.text" || complaints+="no line on the page matches: $pattern"$'\n'
	done <"$2.expect"
	if [ -z "$complaints" ]; then ok "$1"; else not_ok "$1" "$complaints$(tail -n 40 "$2.out")"; fi
}

tutorial() {
	local block step name
	if ! awk -v out="$work/steps" -f tests/commands/tutorial/steps.awk "docs/guides/$guide.md" || [ ! -s "$work/steps/01.sh" ]; then
		not_ok "$guide: the page has commands" 'cannot extract them'
		return
	fi
	for block in "$work"/steps/*.sh; do
		step=${block%.sh}
		name="$guide: $(<"$step.name")"
		if [ -s "$step.gdb" ] && ! command -v gdb >/dev/null; then
			skip "$name" 'gdb is not installed'
		elif grep -q redis-server "$block" && ! command -v redis-server >/dev/null; then
			skip "$name" 'redis-server is not installed'
		else
			check_step "$name" "$step"
		fi
	done
}

if [ "$guide" = production-bug ] && ! command -v redis-server >/dev/null; then
	skip "$guide" 'redis-server is not installed'
else
	tutorial
fi
done_testing
