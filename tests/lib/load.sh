#!/usr/bin/env bash
# load.sh COMMAND...: runs the command while every CPU is busy with something else, which takes half of it from one that would
# have all of it (LOAD_NICE=10: a tenth; 19: what is left over).
set -u
busy=()
trap 'kill "${busy[@]}" 2>/dev/null' EXIT
for ((i = 0; i < $(nproc); i++)); do
	# Between sessions, and each run is one, only the nice value of the session counts (sched(7), "The autogroup feature").
	# shellcheck disable=SC2016 # the inner shell expands it
	setsid setpriv --pdeathsig KILL nice -n "${LOAD_NICE:-0}" \
		bash -c 'echo "$1" 2>/dev/null >/proc/self/autogroup; while :; do :; done' - "${LOAD_NICE:-0}" &
	busy+=($!)
done
"$@"
