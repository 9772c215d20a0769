#!/usr/bin/env bash
# power-at-sync: a crash before a sync and a later power loss, and the handover in clusters of three and five members.
# shellcheck disable=SC2016 # jq and the guests' shells expand their own variables
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires 'sequences' jq cc
for program in indexed_log quorum; do cc -g -O1 -o $program "$top/tests/search/online/$program.c" || exit 1; done

# ---- one node under a plain script ----
echo 'SIMRUN_NODE=db ./indexed_log "$1" & wait $!' >store.sh
ahead='the index is ahead of the log'
sweep=(simrun -j 1 -seeds 1-10 -until-fail -fault)
answers 1 'a sequence shows a recovery that trusts the page cache' "$ahead" "${sweep[@]}" power-at-sync:at=1ms,syncs=6 sh store.sh cached
succeeds 'power losses alone do not' "${sweep[@]}" power-at-sync:at=1ms,syncs=6,crashes=0% sh store.sh cached
succeeds 'the correct store survives sequences' "${sweep[@]}" power-at-sync:at=1ms,syncs=6 sh store.sh correct
answers 1 'a write with O_DSYNC counts as a sync' "$ahead" "${sweep[@]}" power-at-sync:at=100ms,syncs=6 sh store.sh dsync
capture simrun hunt -j 1 -seed 1 -runs 40 -fault-counts sh store.sh correct
says 'a hunt of a plain script has sequences' 'power losses before a sync or after a crash: [1-9]'

# ---- the handover ----
cat >cluster.sh <<'END'
for i in $(seq 0 $(($1 - 1))); do
	SIMRUN_NODE=n$i ./quorum $i "$1" "$2" &
	targets=${targets:+$targets,}tcp://n$i:700$i
done
simrun workload register -model register -keys 1 -clients "$1" -timeout 100ms -targets "$targets" -for 4s
END
handover=power-at-sync:event=setup_complete,syncs=8,isolation=2s
# Runs the correct cluster, and leaves its applied plan in plan.json.
correct() { # MEMBERS OPTION...
	rm -rf .simrun
	capture simrun -keep "${@:2}" sh cluster.sh "$1" late
	cp .simrun/seed-*/plan.json plan.json
}
applied() { jq -c "[.faults[] | select(.applied > 0) | $1] | unique" plan.json; }
for members in 3 5; do
	answers 1 "$members members: a handover shows an early acknowledgement" 'not linearizable' \
		"${sweep[@]}" $handover sh cluster.sh $members early
	succeeds "$members members: the correct cluster survives it" simrun -j 1 -seeds 1-4 -fault $handover sh cluster.sh $members late
	correct $members -fault $handover
	chosen=$(hash_line)
	equal "$members members: the largest minority is isolated" \
		"$(applied '.groups // empty | split("|")[0] | split("+") | length')" "[$((members / 2))]"
	capture simrun -plan plan.json sh cluster.sh $members late
	equal "$members members: the plan gives the same run" "$(hash_line)" "$chosen"
done
correct 3 -fault $handover,crashes=0% -faults max_down=2
equal 'max_down=2 allows a handover among three members' "$(applied 'select(.lag).kind')" '["partition"]'
correct 5 -fault $handover,crashes=0% -faults max_down=2
equal 'but not among five' "$(applied .kind)" '["power"]'
correct 5 -fault $handover,members=n0+n1+n2
equal 'members= names the cluster' "$(applied '.groups // empty | splits("[|+]")')" '["n0","n1","n2"]'
# A short write tears a member's record, so these hunts have no full disk.
capture simrun hunt -j 1 -seed 1 -runs 16 -faults -disk-full -fault-counts sh cluster.sh 3 late
says 'a hunt of a cluster has handovers' 'power losses with a handover: [1-9]'
answers 0 'a pass says that max_down rules the handover out' 'max_down rules out the handover' \
	simrun hunt -j 1 -seed 1 -runs 12 -faults -disk-full,max_down=1 sh cluster.sh 3 late
done_testing
