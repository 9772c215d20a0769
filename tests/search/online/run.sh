#!/usr/bin/env bash
# Faults that a run chooses (moving-outage, crash-at-change, power-at-change), the trigger since=, and their finds.
# shellcheck disable=SC2016 # jq and the guests' shells expand their own variables
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires 'online faults' jq
(cd "$top/bench/deep/bugs/planted" && ./build.sh "$OLDPWD") || exit 1

# Runs the correct Raft store, and leaves its applied plan in plan.json.
raft() { # OPTION...
	rm -rf .simrun
	capture simrun -c raft.json -keep "$@"
	cp .simrun/seed-*/plan.json plan.json
}
# The faults that fired, each with its victim and its period in microseconds.
spans() {
	jq 'def us: capture("(?<n>[0-9.]+)(?<u>.*)") | (.n | tonumber) * {ns: 0.001, us: 1, ms: 1000, s: 1000000}[.u];
	    [.faults[] | select(.applied > 0 and .kind != "reset") | (.first_ns / 1000) as $from
	     | {kind, node: (.node // .on), from: $from, to: ($from + (.for // .downtime | us))}] | sort_by(.from)' plan.json
}
longest_overlap() { spans | jq '[.[] as $a | .[] | select(.from > $a.from and .node != $a.node) | $a.to - .from] | max | round'; }

# ---- the applied plan repeats the run ----
for faults in moving-outage:outage={partition,clog,pause},resets=half crash-at-change:changes=30 power-at-change:changes=30; do
	raft -faults "$faults"
	chosen=$(hash_line)
	holds "$faults: chooses several faults" "$(spans | jq length) >= 3"
	json_has "$faults: the plan has no generator" "all(.faults[]; .kind != \"${faults%%:*}\")" plan.json
	capture simrun -c raft.json -plan plan.json
	equal "$faults: the plan gives the same run" "$(hash_line)" "$chosen"
done

# ---- one outage, and who may have it ----
raft -faults moving-outage:outage=pause,sends=10
equal 'an outage ends as the next one begins' "$(longest_overlap)" 10
equal 'it reaches every node' "$(spans | jq -c 'map(.node) | unique')" '["raft1","raft2","raft3"]'
raft -faults max_down=1 -faults crash-at-change:changes=30 -faults moving-outage:outage=partition,sends=10
holds 'max_down=1: it still moves' "$(spans | jq 'map(select(.kind == "partition")) | length') >= 3"
holds 'max_down=1: no two nodes are down at once' "$(longest_overlap) <= 0"
raft -faults exempt=raft2 -faults crash-at-change:changes=30 -faults moving-outage:outage=pause,sends=5
equal 'an exempt node gets none' "$(spans | jq -c 'map(.node) | unique')" '["raft1","raft3"]'
raft -dependency raft1 -faults crash-at-change:changes=10
equal 'a dependency is not restarted at its files' "$(spans | jq -c 'map(.node) | unique')" '["raft2","raft3"]'
raft -faults moving-outage:count=2,sends=5
equal 'count= limits the faults' "$(jq '.faults | length' plan.json)" 2
answers 2 'a generator that chooses nothing says so' 'moving-outage.1 .*chose no fault' \
	simrun -fault moving-outage:at=0s sh -c 'SIMRUN_NODE=n1 sleep 1; exit'

# ---- since= ----
cat >lines.sh <<'END'
SIMRUN_NODE=n1 sh -c '[ -e log ] || for i in 1 2 3 4 5; do sleep 1; echo $i >>log; done'
echo "last $(tail -n 1 log)"
END
answers 0 'since=: the first syscall from then on' '^last 2$' simrun -fault crash:call=write,path=log,since=2.5s sh lines.sh
answers 0 'since=: when= counts from then on' '^last 3$' simrun -fault crash:call=write,path=log,since=2.5s,when=2 sh lines.sh
answers 129 'since= needs call=' 'since= narrows the trigger call=' simrun -fault crash:at=1s,since=1s true
answers 129 'at= with call= names since=' 'use since=' simrun -fault crash:at=1s,call=write true

# ---- a node dies long before the check that notices it ----
cat >dies.sh <<'END'
SIMRUN_NODE=n1 sh -c 'mkdir lock || exit 1; while sleep 1; do echo >>log1; done' &
SIMRUN_NODE=n2 sh -c 'while sleep 1; do echo >>log2; done' &
sleep 20
[ "$(wc -l <log1)" -gt 10 ]
END
later=()
for second in {5..12}; do later+=(-fault "pause:on=n2,for=1ms,call=write,since=${second}s"); done
exits 1 'a chain goes on after a node has died' simrun -seed 7 -fault crash:on=n1,downtime=1ms,call=write,since=2s "${later[@]}" sh dies.sh
equal 'the symptom has the time of its end' "$(jq '.symptoms[0].ended_ns / 1e9 | floor' .simrun/seed-7/result.json)" 2
capture simrun shrink -runs 5 seed-7
says 'the shortest shrink drops the later faults' '(cause|fault):  n1 crashes'

# ---- longer-load ----
load() { # OPTION...
	capture simrun -json ops.json "$@" sh -c 'simrun workload register -for 1s -rate 20 -clients 1 -keys 1 \
		-write "echo \$VALUE >\$KEY" -read "cat \$KEY 2>/dev/null || true"'
	grep -o '^[0-9]* operations' "$out_file" | cut -d' ' -f1
}
holds 'longer-load adds operations at the same rate' "$(load -fault longer-load:at=0s,by=3s) - $(load -faults none) >= 50"
added=$(($(load -fault longer-load:at=0s,by=10s,slower=10) - $(load -faults none)))
holds 'or at a lower one' "$added >= 10 && $added <= 25"
idle_syscalls() { # DOZE OPTION...
	capture simrun -v -fault "longer-load:at=0s,by=1s,doze=$1" "${@:2}" sh -c 'SIMRUN_NODE=b sleep 30 & SIMRUN_NODE=a ./idle; exit'
	sed -n 's/.*determinism hash .* over \([0-9]*\) host calls.*/\1/p' "$out_file"
}
if have 'doze=' go; then
	CGO_ENABLED=0 go build -o idle "$top/tests/search/online/idle.go" || exit 1
	outage=(-fault 'pause:node=b,at=1ms,for=20s')
	equal 'doze= changes nothing without an outage' "$(idle_syscalls 1s)" "$(idle_syscalls 0s)"
	holds "during one, Go's monitor makes fewer syscalls" "$(idle_syscalls 0s "${outage[@]}") > $(idle_syscalls 1s "${outage[@]}")"
	says 'and still takes the processor of a blocked thread' 'longest wait [0-9]{1,2}$'
fi

# ---- a hunt ----
hunt=(simrun hunt -c raft.json -j 1)
for snapshots in on off; do
	capture "${hunt[@]}" -fault-counts -runs 25 -snapshots $snapshots -json $snapshots.json
done
says 'a hunt of a cluster moves outages' '^  runs in which an outage moved from node to node, just as each was about to send: [1-9]'
equal 'and makes the same runs without snapshots' "$(jq -r .determinism_hash on.json)" "$(jq -r .determinism_hash off.json)"
jq '.nodes[0].cmd |= ["timeout", "--preserve-status", "{n}.5s"] + . | .workload = {name: "wait", cmd: ["sleep", "3"]} | del(.faults_after_setup)' raft.json >ending.json
succeeds 'a hunt of servers that end before the run' simrun hunt -fault-counts -c ending.json -j 1 -runs 12
silent 'takes them for replicas, and not for clients' 'links between the nodes and raft'
done_testing
