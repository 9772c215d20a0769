# shellcheck shell=bash disable=SC2154,SC2016
# Runs of 0.4.0 keep their exact counter, and its rules for guessed and nested nodes.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter counter
gcc -O1 -I"$top/tests/guest/programs" -o reads "$here/counter_reads.c" || exit 1
recorded 'a counter without noise' 'all(.verdict == "pass")' -faults none ./reads
run "$new" -faults none ./reads
ended 'a new run has noise' 1 'odd'

enter guessed
gcc -o srv "$top/tests/real/runners/srv.c" || exit 1
late_first='./srv 1 90000 & ./srv 2 >log & sleep 3; [ "$(wc -l <log)" = 1 ] || simrun fail "2 was restarted"'
crash=(-fault 'crash:node=srv1,at=1s,downtime=1ms')
recorded 'names in the order of listen()' 'all(.verdict == "fail" and .auto_nodes[0] == "srv1: ./srv 2")' \
	"${crash[@]}" sh -c "$late_first"
find=.simrun/seed-1
store_find
run "$new" retest -runs 1 "$work/reports/find.pin.json"
ended 'its pin means the same server' 1 '2 was restarted'
run "$new" "${crash[@]}" sh -c "$late_first"
ended 'a new run means the first that was started' 0 'became node srv1: ./srv 1'

recorded 'simrun start in a named node' 'all(.verdict == "pass")' -faults none \
	sh -c 'simrun start outer -- sh -c "simrun start inner -- sleep 1; true" & sleep 2'
recorded 'simrun start in a guessed node' 'all(.verdict == "pass")' -faults none \
	sh -c 'sh -c "./srv 1 & sleep 1; simrun start db -- sleep 9; true" & sleep 2; ! simrun exec db true'
