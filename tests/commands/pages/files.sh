#!/usr/bin/env bash
# The data in the page of a run, and simrun export.
# shellcheck disable=SC2016 # jq and the guests' shells expand these
set -u
# shellcheck source=tests/commands/pages/runs.bash
. "$(dirname "$0")/runs.bash"

data() { # PAGE FILTER
	sed -n '/<script id="data"/,/<\/script>/p' "$1" | sed '1d;$d' | jq -c "$2"
}
run=.simrun/seed-1
page=$run/report.html

exits 1 'a failing run' simrun -q "${faults[@]}" -env SECRET=hunter2 -json result ./cluster.sh
says 'the report names its page' "^  page: +$page\$"
equal 'so does JSON' "$(jq -r .page_file result)" $page
exits 0 'timeline.html is still there' test -s $run/timeline.html
equal 'the states of the nodes, in tenths of seconds' \
	"$(data $page '.nodes | sort_by(.name) | map([.name, (.states[] | "\(.[2]) \(.[0] / 1e8 | round)")] | join(", "))')" \
	'["a, up 0, down 15, up 25, exited 65","b, up 0, paused 25, up 45, exited 65","c, up 0, paused 30, up 43, down 50, up 55, exited 65","driver, up 0"]'
equal 'the faults' "$(data $page '.faults | map("\(.id) \(.target) \(.from / 1e7 | round) \(.to / 1e7 | round)")')" \
	'["crash.1 a 150 250","pause.1 b 250 450","pause.2 c 300 425","stop.1 c 500 550"]'
equal 'the outcomes of the operations' "$(data $page '.ops | map(.[3])')" '[0,0,2,1,0,3]'
equal 'the violation' "$(data $page '.violation.operations | sort')" '[0,1,4]'
equal 'the output of all nodes' "$(data $page '[.lines[] | select(.[2] == "output")] | length')" "$(cat $run/output/* | wc -l)"
silent "no markup of a guest, and no variable's value" '<img|<!--|hunter2' $page

cp $page first.html
exits 0 'export -html over the page' simrun export -html seed-1
exits 0 'keeps the words of its find' cmp first.html $page
rm $page
echo precious >elsewhere && ln -s "$PWD/elsewhere" $page
exits 0 'export -html' simrun export -html seed-1
exits 0 'export -html writes the same page' cmp first.html $page
equal 'and follows no link' "$(cat elsewhere)" precious

exits 0 'export -perfetto' simrun export -perfetto seed-1
says 'it names the file' "^$run/perfetto.json\$"
slices() { # PROCESS FILTER [FILE]
	jq -c --arg name "$1" '.traceEvents | (.[] | select(.name == "process_name" and .args.name == $name).pid) as $pid |
		map(select(.pid == $pid and .ph != "M") | '"$2)" "${3:-$run/perfetto.json}"
}
equal 'a node is a process with its states' "$(slices a 'select(.ph == "X").name')" '["up","down","up"]'
equal 'and its output' "$(slices b 'select(.cat == "output").name' | jq -r '.[0]')" 'tick 1 of b'
equal 'faults are slices in microseconds' "$(slices faults '[.name, .ts + 0, .dur + 0]' | jq -c '.[0]')" '["crash.1 on a",1500000,1000000]'
equal 'operations are slices' "$(slices operations .name)" '["put","put","put (info)","put (fail)","get","get (pending)"]'
equal 'the violation has a track' "$(slices simrun 'select(.cat == "violation").args.id')" '[0,1,4]'
equal 'no two slices of a thread overlap' "$(jq '[.traceEvents | map(select(.ph == "X")) | group_by(.tid)[] | sort_by(.ts) |
	. as $s | range(1; length) | $s[. - 1].ts + $s[. - 1].dur - $s[.].ts | select(. > 0.0005)] | length' $run/perfetto.json)" 0
exits 1 'a replay that traces syscalls' simrun replay -q -trace calls seed-1
exits 0 'export -o' simrun export seed-1 -perfetto -o calls.json
equal 'syscalls are exported' "$(jq '[.traceEvents[] | select(.cat == "syscall")] | length' calls.json)" \
	"$(grep -c '"type":"call"' $run/trace.jsonl)"

printf '{"t":5,"type":"eve\n\377\n' >>$run/trace.jsonl
exits 0 'a damaged trace' simrun export -perfetto seed-1
says 'its bad lines are counted' '^simrun: skipped 2 malformed lines'
exits 0 'the rest is exported' jq -e '.traceEvents | length > 100' $run/perfetto.json
exits 0 'export -o -' bash -o pipefail -c 'simrun export -perfetto -o - seed-1 | jq -e .traceEvents'
exits 125 'a full disk' simrun export -perfetto -o /dev/full seed-1
says 'a full disk is named' "^simrun: cannot write '/dev/full'"
for args in 'seed-1' '-html -perfetto seed-1' '-html seed-2' '-html ./' '-html seed-1 seed-1'; do
	# shellcheck disable=SC2086 # several words
	exits 129 "export $args is refused" simrun export $args
	equal "export $args: in one line" "$(wc -l <out)" 1
done
mkdir no-runs
exits 129 'export -html is refused without any run' env -C no-runs simrun export -html
equal 'export -html: in one line' "$(wc -l <out)" 1

exits 1 'a run without a trace or a history' simrun -q -trace off sh -c 'sleep 2; echo last words; exit 1'
equal 'its page has the output' "$(data $page '[.hasTrace, (.lines[] | (.[1] / 1e9 | round), .[4])]')" '[0,2,"last words"]'

exits 1 'a run with too much output for a page' simrun -q -faults none sh -c 'seq 130000; printf "%03000d\n" 0; exit 1'
equal 'its page keeps the end, and counts the rest' \
	"$(data $page '(.lines | map(select(.[2] == "output"))) as $o | [($o | length) + .linesOmitted, .linesOmitted > 0, $o[-2][4], $o[-1][5]]')" \
	'[130001,true,"130000",1000]'

# ---- the page of a sweep or a hunt ----

sections() { # PAGE
	grep -o '<h2>[^<]*' "$1" | cut -c5- | paste -sd,
}
cat >mixed.sh <<'END'
SIMRUN_NODE=a sleep 9 &
sleep 3
simrun prop sometimes 'the end is reached' true
case $(($(od -An -N1 -tu1 /dev/urandom) % 4)) in 0) simrun fail rare ;; 1 | 2) exit 3 ;; esac
END
mkdir 'a #b' && cd 'a #b' && mv ../mixed.sh . || exit 1
exits 1 'a sweep' simrun -seeds 1-30 -fault crash:node=a,at=1s -html ./sweep.html sh mixed.sh
equal 'its page leads with the failures' "$(sections sweep.html)" 'Finds,Coverage,Properties,Progress,Fault counts,Notes'
equal 'its groups are those of the terminal' "$(sed -n 's/.*class="badge">\([a-z]*\)<.span> in \([0-9]*\) seeds.*/\2 \1/p' sweep.html)" \
	"$(sed -n '/^failures:/,/ seeds: /s/^  *\([0-9]*\)  \([a-z]*\) .*/\1 \2/p' out)"
equal 'its plots end at the totals' "$(sed -n 's/.*<figcaption><b>\([0-9]*\)<.b> \([a-z ]*\)<.*/\1 \2/p' sweep.html | paste -sd,)" \
	"30 seeds,$(grep -c '^FAIL seed' out) failed"
says 'it names the faults' '<dt>faults<dd><span>crash.1 on a ended 1.0s before<' sweep.html
says 'its links are relative' 'href="sweep.html.runs/1/report.html"' sweep.html
exits 1 'its first command reproduces' sh -c "$(sed -n 's/<dt>reproduce<dd><code>\(.*\)<.code>/\1/p' sweep.html | head -n 1)"

cat >fragile.sh <<'END'
SIMRUN_NODE=a sh -c 'echo started >>starts; while :; do echo tick; sleep 1; done' &
sleep 10
[ "$(wc -l <starts)" -le 1 ]
END
exits 1 'a hunt' simrun hunt -runs 6 -faults crash -fault crash:node=a,at=5s,downtime=1s -html hunt.html sh fragile.sh
says 'its page counts runs' '<figcaption><b>[0-9]+</b> runs<' hunt.html
says 'and plots the behaviours' '<figcaption><b>[1-9][0-9]*</b> behaviours? seen<' hunt.html
says 'its command is a replay' '<dt>reproduce<dd><code>simrun replay ' hunt.html
stored=$(sed -n 's/^reproduce: simrun replay //p' out | head -n 1)
found=$(sed -n 's/.*href="\([^"]*report.html\)".*/\1/p' hunt.html | head -n 1)
equal 'it links to the page of the shrunk run' "$(data "$found" '[.class, (.faults | length), .determinism_hash]')" \
	"[\"exit\",1,$(jq .determinism_hash "$stored/result.json")]"
done_testing
