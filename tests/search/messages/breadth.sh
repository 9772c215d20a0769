#!/usr/bin/env bash
# A hunt tells operations apart, gives each class of messages a fault early, and spends an application's runs on them.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -O1 -static -o shop "$top/tests/search/messages/shop.c" || exit 1
${CC:-gcc} -static -o bank "$top/tests/faults/answers/bank.c" || exit 1
hunt=(simrun hunt -j 1 -seed 1 -shrink 0 -until-fail -json runs.json)
start='SIMRUN_NODE=db ./shop & sleep 0.1; simrun setup-complete'
reads='./shop talk "GET "{user,role,group,plan}_{name,limit,owner,state,flags}'

race="$start; $reads; ./shop work & sleep 0.5; ./shop work; wait \$!
	./shop talk SELECT | grep -q ^2 || simrun fail 'lost update'"
answers 1 'a write after twenty reads is held first' 'lost update' "${hunt[@]}" -runs 3 -dependency db bash -c "$race"
answers 0 'forty classes have a fault within twelve runs' \
	"messages: 40 of 40 classes.* grouped by the client's first words \\(20\\), the server's first words \\(20\\)" \
	"${hunt[@]}" -fault-counts -runs 12 -dependency db bash -c "$start; $reads"

# The server echoes lines, so the client only needs the first one back.
cat >post <<'END'
#!/bin/bash
body="{\"query\":\"$1\"}"
./shop talk "$(printf 'POST /graphql HTTP/1.1\r\nHost: api\r\nContent-Length: %d\r\n\r\n%s' $((${#body} + 1)) "$body")"
END
chmod +x post
api="$start; for i in 1 2 3; do ./post '{ products }'; done; ./post 'mutation { charge }' | grep -q POST"
exits 2 'a mutation among queries to one path' "${hunt[@]}" -runs 2 -dependency db -faults lost-message -finds "$work/finds.json" bash -c "$api"
json_has 'gets the first fault' '.faults[0] | test("data=[^,]*mutation.*charge")' "$work/finds.json"
answers 0 'the summary says what tells them apart' 'GraphQL operation \(2\)' \
	"${hunt[@]}" -fault-counts -runs 2 -dependency db -faults late-message bash -c "$api"

answers 0 'the summary names the tested links' '^  the links between the nodes and driver \(-faults exempt=' "${hunt[@]}" -fault-counts -runs 2 -dependency db \
	bash -c "$start; SIMRUN_NODE=app sh -c './shop talk A; exec ./bank serve' & sleep 0.1
	./shop talk B; ./bank talk 8080 'GET / HTTP/1.1||'"

succeeds 'a server that syncs a file' "${hunt[@]}" -runs 30 \
	bash -c "SIMRUN_NODE=db sh -c 'echo 1 >state; sync state; exec ./shop' & sleep 1; simrun setup-complete; $reads"
holds 'gets both power losses and faults at messages' \
	"$(grep -c '"power"' runs.json) >= 3 && $(grep -c '"late-message"' runs.json) >= 3"

done_testing
