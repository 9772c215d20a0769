#!/usr/bin/env bash
# run.sh [-update] [NAME...]: compares the whole output of commands with stored transcripts.
#
# cases/NAME.sh runs in an empty directory, and expected/NAME.txt is what it prints, after the masks below. With -update,
# the suite rewrites the .txt files; review them with git diff. A transcript must not depend on the host or on a hunt's
# choices, so a case gives its faults with -fault or -plan, and masks what still varies.
# shellcheck disable=SC2317 # the cases call the functions
set -u
cases=$(realpath "$(dirname "$0")/cases")
expected=${cases%/*}/expected
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

masks=(
	'/^progress: /d'
	'/^simrun: a run without faults takes /d'
	'/^simrun: to watch the hunt, /d'
	"s|$work|WORK|g"
	's/-epoch [-0-9T:Z]+/-epoch DATE/'
	's/hash [0-9a-f]{16} over [0-9]+ host/hash HASH over N host/'
	's/[0-9.]+s virtual, [0-9.hms]+ real/TIME virtual, TIME real/'
	's/ in ([0-9]+\.[0-9]s|[0-9]+m[0-9]{2}s)/ in TIME/'
	's/ \(([0-9]+\.[0-9]s|[0-9]+m[0-9]{2}s)\)/ (TIME)/'
	's/\([0-9.]+ (run|seed)s\/s\)/(RATE)/'
)

# Adds expressions of sed -E for the rest of the case.
mask() { # EXPRESSION...
	masks+=("$@")
}

# Prints the command, its masked output and its exit status.
piped() { # COMMAND...
	local word line=\$ status
	for word; do
		[[ $word =~ ^[-+./:=,@[:alnum:]_]+$ ]] || word=${word@Q}
		line+=" $word"
	done
	out_file=$work/output capture env "$@"
	status=$?
	printf '%s\n' "$line"
	sed -E "${masks[@]/#/-e}" "$work/output"
	printf '[exit status %d]\n\n' "$status"
}

# Writes standard input, as a shell script, to an executable file.
script() { # FILE
	{ echo '#!/bin/sh' && cat; } >"$1" && chmod +x "$1"
}

updates=
[ "${1-}" != -update ] || { updates=1 && shift; }
names=("$@")
[ $# != 0 ] || mapfile -t names < <(basename -s .sh "$cases"/*.sh)
for name in "${names[@]}"; do
	mkdir "$name"
	# shellcheck source=/dev/null
	(cd "$name" && . "$cases/$name.sh") >"$work/transcript" 2>&1
	[ -z "$updates" ] || cp "$work/transcript" "$expected/$name.txt"
	if ! grep -q '^\$ ' "$work/transcript"; then
		not_ok "$name" "the case has recorded no command: $(show "$work/transcript")"
	elif difference=$(diff -u "$expected/$name.txt" "$work/transcript" 2>&1); then
		ok "$name"
	else
		not_ok "$name" "$difference"$'\n'"if the change is intended: tests/commands/transcripts/run.sh -update $name"
	fi
done
done_testing
