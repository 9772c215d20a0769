#!/usr/bin/env bash
# The tour of a service, and the settings of faults that it needs. The tour's order does not depend on the seed.
# shellcheck disable=SC2016 # guests expand what is in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -O1 -static -o till "$top/tests/search/messages/till.c" || exit 1
hunt=(simrun hunt -j 1 -seed 1 -dependency db -json "$work/runs.json" -finds "$work/finds.json")

# Prints the command of a test: the server runs the prelude and then the till, and the driver runs the rest.
service() { # PRELUDE REST
	echo "SIMRUN_NODE=db sh -c '$1; exec ./till' & sleep 0.1; simrun setup-complete; $2"
}

# Prints the faults of the kept runs with an even number, which belong to the tour.
toured() {
	for run in 2 4 6 8; do
		jq -j '.faults[] | .kind, " ", .downtime // .lasts // .which, "; "' .simrun/hunt-1-$run/plan.json
	done
}

settings() {
	local down=(-faults none -fault 'crash:node=db,reply-to=POST /charges,downtime=1m,quiet=wait') test
	local elapsed='start=$(date +%s); ./till 1; simrun quiet 1h; echo "waited $(($(date +%s) - start))"'

	answers 0 'simrun quiet waits for a fault with quiet=wait' '^waited 6[01]$' simrun "${down[@]}" sh -c "$(service : "$elapsed")"
	test=$(service : './till 1 "GET /till"; ./till 9')
	answers 0 'request= selects a request by its name' 'attempt 2' simrun -fault 'lost-message:request=POST /charges' sh -c "$test"
	test=$(service : 'SIMRUN_NODE=worker sh -c "./till 1 && : >done; sleep 9" & sleep 5; ./till 1 "GET /done"')
	answers 1 "the debugger gets the client whose request was hit" ' simrun replay -gdb worker ' \
		simrun -dependency db -fault 'lost-message:request=POST /charges,on=worker,peer=db' sh -c "$test"
	exits 129 'request= is a trigger of its own' simrun -fault 'crash:request=POST /charges,output=x' true
}

order() {
	succeeds 'a correct service passes' "${hunt[@]}" -runs 8 -keep sh -c "$(service sync './till 999; simrun quiet 1h')"
	equal 'every second run has the next cell' "$(toured)" 'lost-message reply; crash 120s; silence beyond-quiet; power 1s; '
}

long_outage() {
	local worker='SIMRUN_NODE=worker sh -c "./till 30; sleep 999" & sleep 2; simrun quiet 1h; sleep 5; ./till 1 "GET /charged"'
	local crashes=(-faults crash -faults exempt=worker)

	rm -rf .simrun
	exits 1 'a worker that drops its job is found' "${hunt[@]}" "${crashes[@]}" -runs 2 sh -c "$(service : "$worker")"
	capture simrun pin .simrun/hunt-1-2 outage.pin.json
	equal 'its pin keeps the wait' "$(jq '.faults | map(test("quiet=wait"))' -c outage.pin.json)" '[true]'
	exits 1 'and fails again' simrun retest -runs 2 outage.pin.json
	rm -rf .simrun
	succeeds 'a test that gives up in the outage has no verdict' "${hunt[@]}" -faults crash -runs 10 -keep \
		sh -c "$(service : './till 50 >/dev/null 2>&1 || simrun fail "no answer"')"
	equal 'the cell is repeated with half of what it endured' "$(toured | cut -d ';' -f 1,2)" 'crash 120s; crash 25s'
}

lost_data() {
	local test='./till 999; simrun quiet 1h; ./till 9 "GET /charged"' only=(-faults power -runs 6)
	local fragile='[ ! -e old ] || [ -e new ] || exit 3; : >old; sync; : >new'

	rm -rf .simrun
	exits 1 'a dependency loses what it has not synced' "${hunt[@]}" "${only[@]}" -until-fail sh -c "$(service sync "$test")"
	says 'the find names the write' 'acknowledged .{1,2}POST /charges' "$work/finds.json"
	exits 1 'the tour repeats a loss that has followed a sync' "${hunt[@]}" -runs 10 -until-fail -shrink 0 -env SYNC_FIRST=1 \
		sh -c "$(service : './till 999; ./till 999; simrun quiet 1h; ./till 9 "GET /again"')"
	succeeds 'not with -faults -power' "${hunt[@]}" -faults -power -runs 10 sh -c "$(service sync "$test")"
	succeeds 'one that never syncs is skipped' "${hunt[@]}" -runs 10 sh -c "$(service : "$test")"
	equal 'so no run has a power loss' "$(jq -sc '[length, any(.faults.power)]' "$work/runs.json")" '[10,false]'
	exits 1 'that option also works without a decoder' "${hunt[@]}" -faults power:node=db,policy=all-lost -runs 10 -until-fail \
		-shrink 0 sh -c "$(service : './till 999 "?"; sleep 9; simrun quiet 1h; sleep 9; [ -e charged ]')"
	exits 1 'a dependency can restart empty' "${hunt[@]}" -faults +power:node=db,disk=wipe -runs 10 -until-fail -shrink 0 sh -c "$(service : "$test")"
	succeeds 'one that does not restart gives no verdict' "${hunt[@]}" -runs 10 sh -c "$(service "$fragile" "$test")"
	json_has 'in that run' '.verdict == "inconclusive" and .power_losses[0].node == "db" and any(.hints[]; contains("-durable setup"))' \
		"$work/runs.json"
}

settings
order
long_outage
lost_data
done_testing
