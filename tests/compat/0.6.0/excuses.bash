# shellcheck shell=bash disable=SC2154,SC2016
# A varied find of 0.6.0, and the failures that it excused or did not see.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with varied
cp "$top/tests/commands/excuses/store.sh" .
lose=(-j 1 -fault 'power:node=db,at=500ms,policy=all-lost')
hunted 'a varied find' '.[0].env_options == ["SYNC=off"]' "${lose[@]}" -vary SYNC=on,off sh store.sh
equal 'a varied find: its pin has an empty scenario' "$(jq '.config.scenario == {}' "$work/reports/find.pin.json")" true
opens 'a varied find'
accepted 'a varied find' 'known, in ' hunt -runs 12 "${lose[@]}" -vary SYNC=on,off sh store.sh

echo '{"faults_after_setup": true}' >setup.json
run "$old" -c setup.json sh -c 'sh -c "kill -SEGV \$\$" || exit 1'
run "$new" replay seed-1
ended 'a crash during set-up stays invalid' 2 'the same run as recorded'

enter_with sanitizer
gcc -g -pthread -fsanitize=thread -o server "$top/tests/commands/excuses/server.c" || exit 1
recorded 'a pass with a report' '.[0].verdict == "pass"' -faults none -panics fail sh -c 'SIMRUN_NODE=db ./server & sleep 1'
restarts=(-j 1 -fault 'crash:node=db,at=1s,downtime=1s' sh -c
	'SIMRUN_NODE=db sh -c "[ ! -e up ] || exec ./server exit; : >up; sleep 9" & sleep 5')
hunted 'a report with an exit status' '.[1].faults | length == 1' "${restarts[@]}"
opens 'a report with an exit status'
accepted 'a report with an exit status' 'known, in ' hunt -runs 3 "${restarts[@]}"

enter_with excused
gcc -o till "$top/tests/search/messages/till.c" || exit 1
retries=(-j 1 -seed 1 -runs 6 -dependency db -faults 'lost-message,lasts=retries' sh -c
	'SIMRUN_NODE=db ./till & sleep 0.1; simrun setup-complete; ./till 8 || simrun fail "the order is lost"')
run "$old" hunt "${retries[@]}"
ended 'an excused failure: the release passes' 0 'gave up after its retries'
find=$(find .simrun -maxdepth 1 -type d -name 'hunt-1-*' | head -n 1)
store_find
opens 'an excused failure'
accepted 'an excused failure' 'known, in ' hunt "${retries[@]}"
