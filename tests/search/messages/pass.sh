#!/usr/bin/env bash
# What a hunt that passes says about requests and exceptions. The transcript hunt-requests has its outages.
# shellcheck disable=SC2016 # guests expand what is in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -O1 -static -o till "$top/tests/search/messages/till.c" || exit 1
start='SIMRUN_NODE=db ./till & sleep 0.1; simrun setup-complete'
hunt=(simrun hunt -j 1 -seed 1 -dependency db)
terminal=(env NO_COLOR=1 "$top/tests/commands/pages/on_terminal.py" 80)
page=.simrun/passed.html
cat >charge.py <<'END'
import os
import sys


def charge():
    raise KeyError(f"<b>order</b> 41 of {os.environ.get('API_TOKEN')}")


try:
    charge()
except KeyError:
    sys.excepthook(*sys.exc_info())
END

cell() { # REQUEST COLUMN
	sed -nE '/<th scope="row/ { s/<t[hd][^>]*>/|/g; s/<[^>]*>//g; p }' $page |
		awk -F '|' -v row="$1" -v column="$2" 'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i } $2 == row { print $at[column] }'
}

requests() {
	local test="$start; ./till 999; ./till 999 'GET /charged'"

	succeeds 'a hunt of one run' "${hunt[@]}" -fault-counts -runs 1 sh -c "$test"
	equal 'its cells are untested' "$(cell 'POST /charges' lost) $(cell 'GET /charged' late)" 'untested untested'
	says 'there is a column for each fault' '>until it gives up' $page
	equal 'the page begins with them' "$(grep -om 1 '<h2>[^<]*' $page)" '<h2>Requests and faults'
	succeeds 'a short hunt' "${hunt[@]}" -fault-counts -runs 12 -keep sh -c "$test"
	says 'names the faults that the write has not had' '^  POST /charges \(driver to db\): [a-z ]+, '
	equal 'a cell has the runs whose plans have its fault' "$(cell 'POST /charges' 'until it gives up')" \
		"$(jq -s '[.[].faults[] | tostring | select(test("retries") and test("POST"))] | length' .simrun/hunt-*/plan.json)"
	succeeds 'a hunt with one kind' "${hunt[@]}" -fault-counts -runs 20 -faults lost-message sh -c "$test"
	holds 'fills its columns' "$(cell 'POST /charges' lost) > 0 && $(cell 'GET /charged' 'reply lost') > 0"
	silent 'and leaves no write' '^write requests that were not yet tested'
	silent 'the other columns are left out' '>until it gives up' $page
	exits 2 'a client without retries is unclear' "${hunt[@]}" -runs 8 -faults lost-message -html $page sh -c "$start; ./till 1"
	equal 'and has not survived' "$(cell 'POST /charges' 'reply lost' | cut -c 1-4)" '0 of'
}

exceptions() {
	local log='/usr/bin/python3 -S charge.py' command

	rm -rf .simrun
	succeeds 'a test hides an exception' "${hunt[@]}" -fault-counts -runs 10 -env API_TOKEN=Zq81kfUw02mXp7 \
		sh -c "$start; ./till 1 || { SIMRUN_NODE=a $log; SIMRUN_NODE=b $log; ./till 999; }"
	says 'the pass has its message and line, and no secret' '^  a \| KeyError: .<b>order</b> 41 of \*+. in charge \(charge.py:6\)$'
	equal 'once for all runs and nodes' "$(grep -c KeyError "$out_file")" 1
	says_text 'it is text on the page' '&lt;b&gt;order&lt;/b&gt; 41' $page
	silent 'which has no fragments of it' 'Traceback|line N|Zq81' $page
	equal 'no directory looks like a failure' "$(echo .simrun/*/)" .simrun/unnoticed/
	command=$(sed -nE 's/^    in [0-9]+ runs?: //p' "$out_file")
	answers 0 'its command shows it' 'line 6, in charge' sh -c "$command"
	mkdir .simrun/unnoticed/7-{1..120} && touch -d yesterday .simrun/unnoticed/7-{1..120}/run.json
	answers 0 'one of the first run is marked' '^    in 1 run, also without faults: ' "${hunt[@]}" -fault-counts -runs 1 sh -c "$start; $log; $log"
	equal 'the oldest runs make room' "$(echo .simrun/unnoticed/7-* | wc -w)" 99
	capture simrun runs -remove -all
	equal 'simrun runs -remove -all leaves only the page' "$(echo .simrun/*)" $page
	answers 0 "a compiled library's line is not the program's" 'OSError: gone in get \(api.py:7\)$' "${hunt[@]}" -fault-counts -runs 1 printf '%s\n' \
		'Traceback (most recent call last):' '  File "/app/api.py", line 7, in get' '  File "db/wire.pyx", line 9, in fetch' 'OSError: gone'
	succeeds 'a dependency logs one' "${hunt[@]}" -fault-counts -runs 1 sh -c "SIMRUN_NODE=db $log"
	silent 'which is not listed' KeyError
	succeeds 'nodes exit' "${hunt[@]}" -fault-counts -runs 1 sh -c "$start"'; SIMRUN_NODE=bad sh -c "exit 3"; SIMRUN_NODE=good sh -c :
		SIMRUN_NODE=asked sh -c "trap \"exit 1\" TERM; sleep 2" & sleep 1; kill $!; sleep 2'
	equal 'only an error of its own is listed' "$(grep 'the node exited' "$out_file")" '  bad | the node exited with status 3'
}

screen() {
	local writer='SIMRUN_NODE=store sh -c "while echo >>log; do sleep 1; done" &'

	exits 0 'a pass on a terminal' "${terminal[@]}" simrun hunt -j 1 -runs 1 sh -c "$writer $start; ./till 9; sleep 2"
	says_text 'its page has what it did not test' '(no fault on these links has had an effect)' $page
	says_text 'a node that writes files has not met a full disk' '-faults +disk-full)' $page
	local many=(-runs 1 bash -c "$start"'; for p in {a..z}; do ./till 9 "POST /path$p"; done')
	err_file=$work/errors exits 0 'many writes' "${hunt[@]}" "${many[@]}"
	holds 'fit in twelve lines' "$(wc -l <"$out_file") > 0 && $(wc -l <"$out_file") <= 12"
	says 'the page has that row' 'id="explored"' $page
	silent 'no node writes files there' 'disk-full' $page
	exits 0 'the same with -v' "${hunt[@]}" -v "${many[@]}"
	equal 'lists each write' "$(grep -c '^  POST /path. (driver to db): all$' "$out_file")" 26
	says 'and what was not tested' '^not tested:'
}

shares() {
	local test=(bash -c "$start"'; for p in {a..z}; do ./till 9 "POST /path$p" >/dev/null 2>&1; done; :')

	answers 0 'a hunt ends before it has tried each message' '^next: .* -for ' "${hunt[@]}" -fault-counts -runs 30 "${test[@]}"
	holds 'some pairs are left' "$(sed -nE 's/.* ([0-9]+) of ([0-9]+) pairs .*/\1 < \2/p' "$out_file")"
}

giving_up() {
	exits 0 'a client gives up' "${terminal[@]}" "${hunt[@]}" -runs 20 -durable setup -faults lost-message,lasts=retries sh -c "$start; ./till 40"
	sed -n '/^durable by/,$p' "$out_file" >"$work/last"
	says 'the pass says so' 'a client gave up under a fault'
	says 'the verdict counts those runs' '^PASS .* [0-9]+ inconclusive runs?' "$work/last"
	says 'and admits -durable' '^durable by -durable' "$work/last"
	exits 0 'the same with -v' "${hunt[@]}" -v -runs 20 -durable setup -faults lost-message,lasts=retries sh -c "$start; ./till 40"
	says 'their fault is untested' '^  POST /charges \(driver to db\): until it gives up \(no run passed\)'
}

requests
exceptions
screen
shares
giving_up
done_testing
