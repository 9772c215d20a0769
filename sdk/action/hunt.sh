#!/usr/bin/env bash
# Runs the hunt, and exits with its status. action.yml sets the HUNT_ variables.
set -euo pipefail
shopt -s lastpipe # mapfile at the end of a pipeline sets this shell's variables

refuse() { # MESSAGE
	echo "::error::$1"
	exit 129
}

# Splits at blanks and removes quotes, but expands nothing. Prints each word with a NUL after it.
words() { # TEXT
	xargs -r printf '%s\0' <<<"$1"
}

[[ $HUNT_NAME =~ ^[A-Za-z0-9_][A-Za-z0-9_.-]*$ ]] || refuse "input name: expected letters, digits, '_', '.' and '-'"
words "$HUNT_OPTIONS" | mapfile -d '' options || refuse 'input options: a quote is not closed'
words "$HUNT_COMMAND" | mapfile -d '' command || refuse 'input command: a quote is not closed'
[ ${#command[@]} != 0 ] || refuse 'input command: expected a program and its arguments'

[ "${HUNT_STRICT:-true}" != true ] || options=(-strict "${options[@]}")

directory=$RUNNER_TEMP/simrun/$HUNT_NAME
results=$directory/results
rm -rf "$results"
mkdir -p "$results" "$directory/corpus"
echo "results=$results" >>"$GITHUB_OUTPUT"

# The runner would obey a line of a guest that looks like a workflow command.
token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')
echo "::stop-commands::$token"
status=0
touch "$GITHUB_STEP_SUMMARY"
summary_size=$(wc -c <"$GITHUB_STEP_SUMMARY")
simrun hunt -j "$(nproc)" -corpus "$directory/corpus" -junit "$results/junit.xml" \
	-html "$results/report.html" "${options[@]}" -json "$results/runs.jsonl" -- "${command[@]}" 2>&1 |
	tee "$results/hunt.log" || status=$?
echo "::$token::"

echo "status=$status" >>"$GITHUB_OUTPUT"
# simrun writes the summary itself. Only the log says why it could not start or go on.
if ((status > 2 || $(wc -c <"$GITHUB_STEP_SUMMARY") == summary_size)); then
	# Indented text is a code block, whatever it contains.
	tail -n 100 "$results/hunt.log" | cut -c 1-500 | sed 's/^/    /' >>"$GITHUB_STEP_SUMMARY"
fi
printf '\nsimrun: %s ended with status %s\n' "$HUNT_NAME" "$status" >>"$GITHUB_STEP_SUMMARY"
exit "$status"
