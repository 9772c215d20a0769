#!/bin/sh
# A runner starts this script in place of a test program. It records how the program would have been started, as
# NUL-terminated words: the directory, the number of arguments, the arguments, and the environment.
set -e
if [ -n "${SIMRUN_KEEP_IN-}" ]; then # the runner is about to delete the program
	kept=./$SIMRUN_KEEP_IN/${1##*/}
	mkdir -p "$SIMRUN_KEEP_IN"
	[ -e "$SIMRUN_KEEP_IN/.gitignore" ] || echo '*' >"$SIMRUN_KEEP_IN/.gitignore"
	if ! cmp -s "$1" "$kept"; then
		cp "$1" "$kept.$$"
		mv "$kept.$$" "$kept"
	fi
	shift
	set -- "$kept" "$@"
fi
{
	printf '%s\0' "$(pwd -P)" $# "$@"
	cat /proc/$$/environ
} >"$(mktemp "$SIMRUN_LISTING/start-XXXXXX")"
