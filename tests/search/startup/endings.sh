#!/usr/bin/env bash
# Branches of a hunt end at their verdict, and that hides no failure.
# shellcheck disable=SC2016 # what guests expand is in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

# test.sh AT_SIGTERM AT_THE_END [IN_THE_NODE]. The file `restarted` tells of a fault.
cat >test.sh <<'END'
SIMRUN_NODE=a sh -c "trap '$1; exit' TERM; [ ! -e up ] || : >restarted; : >up; ${3-:}; sleep 9999 & wait" &
sleep 1
simrun setup-complete
sleep 100
simrun quiet 20s
sleep 10
eval "$2"
END
echo '{"faults_after_setup": true}' >simrun.json
echo '{"faults_after_setup": true, "forbid_output": ["broken"]}' >forbid.json
json=$work/runs.json
hunt=(simrun hunt -j 1 -runs 10 -shrink 0 -faults crash:downtime=1ms -json "$json")
skipped() { [ -s "$json" ] && jq -s 'map(select(.skipped_shutdown)) | length' "$json"; }
hashes() { jq -r .determinism_hash "$json"; }

succeeds 'a hunt' "${hunt[@]}" -fault-counts -check -c simrun.json sh test.sh : :
holds 'some runs skip the shutdown, and some with faults do not' "$(skipped) >= 3 && $(skipped) <= 7"
says 'the summary counts them' "^  the nodes' shutdown in $(skipped) of 10 runs"
with_snapshots=$(hashes)
succeeds 'no snapshots' "${hunt[@]}" -snapshots off -c simrun.json sh test.sh : :
equal 'no snapshots: the same runs' "$(hashes)" "$with_snapshots"

is_whole() { # NAME ARGUMENTS...
	rm -f "$json"
	succeeds "$1" "${hunt[@]}" "${@:2}"
	equal "$1: every run is whole" "$(skipped)" 0
}
is_whole -keep -keep -keep-inputs off -c simrun.json sh test.sh : :
is_whole 'forbidden output' -c forbid.json sh test.sh : :
is_whole 'a property in the shutdown' -c simrun.json sh test.sh 'simrun prop reachable end' :
is_whole 'a node with properties' -c simrun.json sh test.sh : : 'simrun prop reachable start'
is_whole "a sanitizer's report" -panics warn -c simrun.json sh test.sh : : 'echo WARNING: ThreadSanitizer: data race >&2'
is_whole 'a background process' -c simrun.json sh test.sh : 'sleep 99 &'

answers 1 'a bug in the shutdown' '^failure 1 .*unclean' \
	"${hunt[@]}" -until-fail -c simrun.json sh test.sh '[ ! -e restarted ] || simrun fail unclean' :
answers 1 'a bug in the shutdown, in two runs' '^failure 1 .*unclean' simrun hunt -j 1 -runs 2 -shrink 0 \
	-faults crash:downtime=1ms -c simrun.json sh test.sh '[ ! -e restarted ] || simrun fail unclean' :
# Without snapshots, no run confirms the failure. The first branch is whole, and gets the milder kind.
fails_with 'a bad history' 'lineariz' simrun hunt -j 1 -runs 5 -shrink 0 -faults pause,crash:downtime=1ms -json "$json" \
	-until-fail -snapshots off -c simrun.json sh test.sh : \
	'[ -e restarted ] || exit 0; simrun op ok $(simrun op invoke 1 put k new); simrun op ok $(simrun op invoke 1 get k) old'
holds 'a bad history: after the first branch' "$(wc -l <"$json") > 2"
read -r dir hash < <(jq -r 'select(.verdict == "fail") | "\(.run_folder) \(.determinism_hash)"' "$json")
answers 1 'a bad history: replays to its hash' "^determinism hash.*${hash:-none}" simrun replay "$dir"
done_testing
