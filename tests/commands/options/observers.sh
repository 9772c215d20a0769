# shellcheck shell=bash
# shellcheck disable=SC2154 # run.sh sources tests/lib/command.sh
# Observers do not change a run, and a hunt's first run is the plain run.

gcc -O2 -pthread -o busy "$top/tests/guest/time/busy.c" || exit 1
observers=$(dirname "$simrun")/tests/commands/options/observers

# A node that writes files and then runs a mode of busy.
node() { # MODE MILLISECONDS
	printf '%s' "SIMRUN_NODE=worker sh -c 'echo a >/tmp/simrun-old; sync /tmp/simrun-old; mv /tmp/simrun-old /tmp/simrun-new; exec ./busy $1 $2' & wait \$!"
}

same_with_each() { # NAME OPTION...
	local name=$1
	shift
	exits 0 "$name" "$observers" -timeout 5m "$@"
	says "$name: the plain run passes" '^plain [0-9a-f]{16} [0-9]+ pass$'
	says "$name: the last observer ran" '^all_of_a_hunt '
	silent "$name: each observer reports something" ' idle$'
	equal "$name: each observer leaves the hash and the time" "$(cut -d' ' -f2- out | sort -u | wc -l)" 1
}

# A survey needs a model of the disk, which only a power loss in the plan sets up.
power=(-fault 'power:call=%any,when=4000000000000,stores=by-call')
if [ "${2:-}" = starved ]; then
	# Its computation takes virtual time only by a meter, and the first second is free: each run takes that long.
	same_with_each 'a starved node' "${power[@]}" sh -c "$(node compute 5)"
	return
fi
same_with_each 'threads' "${power[@]}" -fault pause:node=worker,at=1ms,for=5ms sh -c "$(node ping-pong 1)"

first_run_is_plain() { # NAME PROGRAM...
	local name=$1 plain
	shift
	rm -rf .simrun
	exits 0 "$name: the plain run" simrun -timeout 5m -faults none "$@"
	plain=$(last_hash)
	exits 0 "$name: a hunt" simrun hunt -timeout 5m -runs 1 -keep "$@"
	equal "$name: its first run has the plain run's hash" "$(jq -r .determinism_hash .simrun/hunt-1-1/result.json)" "$plain"
	exits 0 "$name: and replays" simrun replay hunt-1-1
}

first_run_is_plain 'a script' sh -c './busy compute 5'
first_run_is_plain 'a program' ./busy compute 5
