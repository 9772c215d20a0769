#!/usr/bin/env bash
# The pin of an invalid history accepts only its own kinds of anomaly, but a retest fails for any of them.
# tests/unit/hunt/anomalies_test.c has all pairs.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

# A restart of the node a makes one key stale, and a restart of b garbles another. The file `bugs` names the live ones.
cat >test.sh <<'END'
for node in a b; do SIMRUN_NODE=$node sh -c "echo >>starts.$node; exec sleep 99" & done
write() { simrun op -json ok "$(simrun op -json invoke 0 write "$1" "$2")"; }
get() { simrun op -json ok "$(simrun op -json invoke 0 read "$1")" "$2"; }
hit() { grep -q "$1" bugs && [ "$(wc -l <"starts.$2")" -gt 1 ]; }
write x 1; write x 2; write y 1
sleep 2
if hit stale a; then get x 1; else get x 2; fi
if hit garbled a || hit other b; then get y 77; else get y 1; fi
END
crash=(-faults none -model register -fault 'crash:node=a,at=1s,downtime=10ms')
hunt=(simrun hunt -j 1 -seed 1 -runs 2 -known known -finds finds.json "${crash[@]}")
mkdir known

is_known() { # NAME
	reports_json 0 "$1" '.known == "known/stale.json"' "${hunt[@]}" -shrink 0 sh test.sh
}

echo stale >bugs
exits 1 'a stale read' simrun "${crash[@]}" sh test.sh
exits 0 'it is pinned' simrun pin seed-1 known/stale.json
equal 'the pin has the kind' "$(jq -c .failure.anomalies known/stale.json)" '["stale"]'
is_known 'it accepts that'

echo garbled >bugs
exits 1 'but not another anomaly with the same fault' "${hunt[@]}" -shrink 4 sh test.sh
json_has 'which is a new find' '.symptom.anomalies == ["phantom"] and (has("known") | not)' finds.json
reports_json 1 'a retest takes that for its failure' .same_failure simrun retest -runs 1 known/stale.json
echo stale garbled >bugs
exits 1 'nor both in one history, on different keys' "${hunt[@]}" -shrink 0 sh test.sh
echo stale other >bugs
exits 1 'a new bug does not shrink to the known one' "${hunt[@]}" -shrink 20 -fault crash:node=b,at=1s,downtime=10ms sh test.sh
equal 'so its find has the new kind' "$(jq -s 'map(select(.known | not).symptom.anomalies) | add | index("phantom") != null' finds.json)" true

echo stale >bugs
jq 'del(.failure.anomalies)' known/stale.json >older.json && cp older.json known/stale.json
is_known 'an older pin has the kind in its message'
jq '.failure.message = "a target did not catch up"' older.json >known/stale.json
exits 1 'or else accepts nothing' "${hunt[@]}" -shrink 0 sh test.sh
json_has 'so the stale read is a new find' '.symptom.anomalies == ["stale"] and (has("known") | not)' finds.json
exits 1 'its retest still fails' simrun retest -runs 1 known/stale.json
done_testing
