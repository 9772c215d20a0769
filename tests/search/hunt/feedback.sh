#!/usr/bin/env bash
# Each signal of feedback leads a hunt through the four crashes of sequence.c.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

gcc -D_GNU_SOURCE -O1 -I "$top/sdk/c" -o sequence "$top/tests/search/hunt/sequence.c" "$top/sdk/c/simrun.c" || exit 1
for signal in lines properties; do
	exits 1 "$signal: the sequence is found" simrun hunt -until-fail -runs 1000 -shrink 0 -feedback "$signal" ./sequence "$signal"
	says "$signal: it is the planted bug" 'status 1: the state is lost'
done
exits 0 'without feedback it is not' simrun hunt -runs 200 -feedback none ./sequence properties

# Most events that a hunt extends come before these faults.
succeeds "the user's faults" simrun hunt -j 1 -runs 50 -keep -keep-inputs off -faults crash -accept idle-fault \
	-fault pause:id=late,node=n1,at=9s,for=1ms -fault pause:id=never,node=n1,at=1h \
	sh -c 'SIMRUN_NODE=n1 sh -c "mkdir started || echo recovering; sleep 10"'
equal "the user's faults: are in every run but the first" \
	"$(jq -s '[.[].faults[] | select(.id == "late" or .id == "never")] | length' .simrun/hunt-*/plan.json)" 98
# The id of a chosen fault has the number of its run.
equal "the user's faults: some of those runs extend another" \
	"$(jq -s '[.[].faults[].id | select(startswith("crash-"))] | length > (unique | length)' .simrun/hunt-*/plan.json)" true
done_testing
