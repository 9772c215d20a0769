# shellcheck shell=bash disable=SC2154,SC2016
# The kinds of find that are new in 0.3.0 open in the present build: messages, dependencies, ticks, dates and test orders.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"
# shellcheck disable=SC2034 # for opens()
opened=

enter_with message
gcc -O1 -static -o shop "$release/tests/search/messages/shop.c" || exit 1
shop=(-dependency db sh -c 'SIMRUN_NODE=db ./shop & sleep 0.1; simrun setup-complete; ./shop handshake')
hunted 'a late message' '.[1].faults | any(.kind == "late-message" and .data)' \
	-timeout 5m -corpus "$work/message-corpus" "${shop[@]}"
opens 'a late message'
run "$new" replay -messages all "$find"
ended 'a late message: its conversation is shown' 1 'driver -> db' 'CLIENT'
accepted 'a late message' 'known, in ' hunt -runs 90 "${shop[@]}"
records=$(count_records "$work/message-corpus")
continues 'a late message' "$work/message-corpus" hunt "${shop[@]}"
says 'a late message: every record of the corpus is read' "^corpus .*: $records records? read"

enter_with forbidden
echo '{"forbid_output": ["ERROR"]}' >forbid.json
forbidden=(-c forbid.json -faults crash sh -c 'SIMRUN_NODE=db sh -c "[ -e up ] && echo ERROR again; : >up; sleep 9" & sleep 5')
forbidden_key() { # BINARY
	"$1" -q -json - -c forbid.json echo ERROR 2>/dev/null | jq -c '[.class, .symptoms[0].key, .symptoms[0].text]'
}
alike 'a forbidden line keeps its key' forbidden_key
hunted 'a forbidden line' '.[1].faults | length > 0' "${forbidden[@]}"
opens 'a forbidden line'
accepted 'a forbidden line' 'db printed a forbidden line' hunt -runs 8 "${forbidden[@]}"

enter_with dependency
gcc -O1 -pthread -o web "$release/tests/search/mild/web.c" || exit 1
web='SIMRUN_NODE=db ./web serve store & ./web ask'
recorded 'a dependency is spared' 'all(.faults | .pause.effective > 0 and (has("power") | not))' -dependency db \
	-faults power:rate=1/s,downtime=1ms -faults pause:rate=4/s,for=1ms sh -c "$web anything"
hunted 'an outage of a dependency' '.[0].config.scenario.dependencies == ["db"] and (.[1].faults | length > 0)' \
	-dependency db -faults crash sh -c "$web once"
opens 'an outage of a dependency'

enter_with clock
gcc -g -pthread -DEXPIRES=0 -o stamps "$release/tests/search/clock/stamps.c" || exit 1
for ticks in on seconds; do
	recorded "-ticks $ticks" 'any(.verdict == "fail")' -seeds 1-200 -until-fail -ticks $ticks ./stamps millisecond
done
hunted 'a tick' '.[0].config | .ticks == "on" and .last_tick > 0' ./stamps second
opens 'a tick'
found_flaky 'a date' 'depends on the date' -runs 24 ./stamps leap
opens 'a date'

enter_with order
cp -r "$release/tests/search/flaky/projects/together/." . || exit 1
order=(-runs 18 go test -vet=off -run Order)
found_flaky 'a test order' 'fails after test TestOrderPolluter' "${order[@]}"
opens 'a test order'
accepted 'a test order' 'known by find.pin.json' flaky -timeout 5m "${order[@]}"
