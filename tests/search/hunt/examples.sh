#!/usr/bin/env bash
# examples.sh long|soak [NAME...]: `simrun hunt` finds the bugs of targets.tsv, and reports nothing for its controls.
# long runs a sample of the rows and soak runs all, unless rows are named. SEED, CONTROL_RUNS and BUG_RUNS override the defaults.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/tap.sh
. "$here/../../lib/tap.sh"
simrun=$(realpath "${SIMRUN:-$here/../../../build/simrun}")
seed=${SEED:-1} bug_runs=${BUG_RUNS:-1000}

case ${1:-} in
long) control_runs=${CONTROL_RUNS:-15} names='kvlog kvlog-2 kvlog-6 liveness liveness-1 lock batch batch-1 sqlite-wal-loss' ;;
soak) control_runs=${CONTROL_RUNS:-500} names=$(grep -v '^#' "$here/targets.tsv" | cut -f1) ;;
*)
	echo "usage: $0 long|soak [NAME...]" >&2
	exit 2
	;;
esac
shift
[ $# = 0 ] || names=$*

work=$(mktemp -d /tmp/simrun-hunt-examples-XXXXXX)
trap 'cd /; rm -rf "$work"' EXIT
log=$work/log

# Prints the programs that an example needs and that are not installed.
missing_programs() { # EXAMPLE
	local program programs=(jq)
	case $1 in
	raftkv) programs+=(go) ;;
	git) programs+=(git) ;;
	sqlite-*) programs+=(sqlite3) ;;
	redis-*) programs+=(redis-server redis-cli) ;;
	nats-*) programs+=(nats-server) ;;
	mosquitto) programs+=(mosquitto mosquitto_pub mosquitto_sub) ;;
	esac
	for program in "${programs[@]}"; do
		command -v "$program" >/dev/null || printf '%s ' "$program"
	done
}
PATH=$PATH:/usr/sbin

# Replaces the shell with a hunt that prints one JSON object for each run.
exec_hunt() { # RUNS ARGS...
	local runs=$1 config=()
	shift
	if [ "$1" = -c ]; then # later options add to the file
		config=("$1" "$2")
		shift 2
	fi
	exec "$simrun" hunt "${config[@]}" -seed "$seed" -runs "$runs" -shrink 0 -json - "$@" 2>"$log" </dev/null
}

passes() { # NAME ARGS...
	local title="$1: $control_runs runs with faults pass" status passed
	shift
	(exec_hunt "$control_runs" "$@") >"$work/runs.json"
	status=$?
	passed=$(jq -s 'map(select(.verdict == "pass")) | length' "$work/runs.json")
	# A few runs need not reach every property.
	if [ "$status" = 2 ] && [ "$control_runs" -lt 500 ] && grep -q 'add -accept unreached-property$' "$log"; then status=0; fi
	if [ "$status" = 0 ] && [ "$passed" = "$control_runs" ] && jq -es 'any(.faults | (.crash, .power) | .effective > 0)' "$work/runs.json" >/dev/null; then
		ok "$title"
	else
		not_ok "$title" "exit status $status, $passed runs passed"$'\n'"$(tail -n 60 "$log")"
	fi
}

# Other failures do not count, so this reads the results until one matches.
finds() { # NAME PATTERN ARGS...
	local title="$1: found within $bug_runs runs" pattern=$2 results pid found
	shift 2
	exec {results}< <(exec_hunt "$bug_runs" "$@")
	pid=$!
	found=$(jq -nr --arg pattern "$pattern" 'first(foreach inputs as $run (0; . + 1;
		"\($run.class): \($run.message) \($run.last_line // "")" as $text
		| select($run.verdict == "fail" and ($text | test($pattern))) | "run \(.): \($text)"))' <&"$results")
	[ -z "$found" ] || kill "$pid" 2>/dev/null
	cat <&"$results" >/dev/null
	exec {results}<&-
	wait "$pid"
	if [ -n "$found" ]; then
		ok "$title"
		echo "# ${found%%$'\n'*}"
	else
		not_ok "$title" "$(tail -n 60 "$log")"
	fi
}

for name in $names; do
	IFS=$'\t' read -r _ example pattern options < <(awk -F '\t' -v name="$name" '$1 == name' "$here/targets.tsv")
	if [ -z "$example" ]; then
		not_ok "$name" "no such row in targets.tsv"
		continue
	fi
	missing=$(missing_programs "$example")
	if [ -n "$missing" ]; then
		skip "$name" "not installed: $missing"
		continue
	fi
	if ! program=$("$here/prepare.sh" "$example" "$work/$example" 2>"$log"); then
		not_ok "$name: the example builds" <"$log"
		continue
	fi
	read -ra args <<<"$options"
	# NATS 2.9.10 forgets a stream whose metadata was torn (examples/systems/bugs-found.md).
	[ "$name" != nats-sync ] || args+=(-durable 'write:meta.*')
	[ -z "$program" ] || args+=("$program")
	cd "$work/$example" || exit 1
	if [ "$pattern" = - ]; then passes "$name" "${args[@]}"; else finds "$name" "$pattern" "${args[@]}"; fi
	rm -rf .simrun
done
done_testing
