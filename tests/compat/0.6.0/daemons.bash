# shellcheck shell=bash disable=SC2154,SC2016
# Failures that 0.6.0 named after a stray line or a dependency's timer, and its restart after nohup.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with daemons
gcc -s -rdynamic -pthread -o daemon "$top/tests/search/finds/daemon.c" || exit 1

pin_of_daemon_matches() { # NAME STATUS OLD_TEXT ARGUMENT...
	local pins=$work/reports/daemon-pins
	rm -rf "$pins" && mkdir "$pins"
	run "$old" -seed 1 -faults none "${@:4}"
	ended "$1" "$2" "$3"
	run "$old" pin seed-1 "$pins/bug.pin.json"
	run "$new" retest -j 1 -runs 1 "$pins/bug.pin.json"
	says "$1: retest" 'in the same way'
	[ "$2" = 1 ] || return 0 # a timeout is never known
	run "$new" hunt -j 1 -seed 1 -runs 1 -faults none -known "$pins" "${@:4}"
	says "$1: -known" '^known, in 1 run'
}

daemon_node=(-panics fail sh -c 'SIMRUN_NODE=db ./daemon "$@"; :' sh)
pin_of_daemon_matches 'a fragment before an abort' 1 'SIGABRT after: 2027-01-0' "${daemon_node[@]}" abort 2027-01-0
pin_of_daemon_matches 'a log line within a panic' 1 'panic: tick' "${daemon_node[@]}" \
	exit $'thread \'main\' panicked at db.rs:7:1:\n' $'+tick\n' $'bad page\n'
clean 'a log line within a panic: replays' "$(replay_complaints "$new" .simrun/seed-1)"
pin_of_daemon_matches 'a stuck driver' 124 'while running sink' -timeout 1s \
	sh -c 'SIMRUN_NODE=sink SIMRUN_DEPENDENCY=1 ./daemon serve & sleep 1; ./daemon ask; :'

run "$old" -seed 2 -keep -fault crash:at=1s,downtime=1s sh -c 'nohup ./daemon serve >log 2>&1 & sleep 3; echo $(wc -l <log) start'
ended 'a restart after nohup' 0 '1 start'
clean 'a restart after nohup: replays' "$(replay_complaints "$new" .simrun/seed-2)"
