#!/usr/bin/env bash
# Failures with one symptom differ by the action or the racing function that they need, and two symptoms of the same
# runs are one failure. Hunts, merges, -known and retests agree on that.
# shellcheck disable=SC2016 # the guests expand these
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"

hunt=(simrun hunt -j 1 -seed 1 -finds finds.json)
new_finds() { jq -s 'map(select(.known | not)) | length' finds.json; }
known_runs() { jq -s 'map(select(.known).runs) | add' finds.json; }
pin_find() { # makes the only find the only pin in known/
	rm -rf known && mkdir known
	exits 0 '... and is pinned' simrun pin "$(jq -r .run_folder finds.json)" known/bug.pin.json
}

# ---- actions ----

cat >data.sh <<'END'
echo value >data
SIMRUN_NODE=db sleep 1000 &
simrun setup-complete
sleep 5
simrun quiet 1m
grep -qs value data || simrun fail 'the data is lost'
END
actions=(-action 'replace-1=rm -f data' -action 'replace-2=echo garbage >data' -action 'backup=cp data copy; true')
run_of() { echo "action:node=db,at=1s,name=$1"; }
aimed=("${hunt[@]}" -runs 2 -shrink 8 -faults none "${actions[@]}")

exits 1 'an action loses data' "${aimed[@]}" -fault "$(run_of replace-1)" sh data.sh
pin_find
exits 0 'the pin accepts its action' "${aimed[@]}" -known known -fault "$(run_of replace-1)" sh data.sh
holds '... in a run' "$(known_runs) > 0"
exits 0 '... also beside a harmless one' \
	"${aimed[@]}" -known known -fault "$(run_of backup)" -fault "$(run_of replace-1)" sh data.sh
exits 1 'but not an action that differs only in a number' \
	"${aimed[@]}" -known known -fault "$(run_of replace-2)" sh data.sh
exits 1 '... also if the pinned action runs and does no harm' "${aimed[@]}" -action replace-1=true -known known \
	-fault "$(run_of replace-1)" -fault "$(run_of replace-2)" sh data.sh

both=(-runs 24 -faults action -action 'replace=rm -f data' -action 'upgrade=echo garbage >data' sh data.sh)
needed_actions() { jq -rs 'map(.faults[] | capture("name=(?<name>[a-z]+)").name) | sort | join(" ")' finds.json; }
exits 1 'a hunt with two harmful actions' "${hunt[@]}" -shard 1/1 "${both[@]}"
equal '... has a find for each' "$(needed_actions)" 'replace upgrade'
exits 1 'the merge of that hunt' simrun merge -finds finds.json .simrun/shards
equal '... keeps them apart' "$(needed_actions)" 'replace upgrade'

# ---- an assertion and a history ----

cat >twice.sh <<'END'
cd "$(mktemp -d)"
SIMRUN_NODE=db sh -c 'echo m >>log; exec sleep 100' &
event() { echo "{\"type\":\"$1\",\"process\":1,\"f\":\"$2\",\"key\":\"s\",\"value\":$3}" >>"$SIMRUN_OUTPUT"; }
event invoke send '"m"'; event ok send 0
sleep 5
event invoke poll null
event ok poll "[$(awk '{printf "%s[%d,\"%s\"]", (NR > 1 ? "," : ""), NR - 1, $1}' log)]"
[ "$(wc -l <log)" = 1 ] || simrun fail 'a message is stored twice'
END
crash=(-model log -fault 'crash:node=db,at=1s' sh twice.sh)
exits 1 'a crash fails both an assertion and the history' simrun -json run.json "${crash[@]}"
equal '... which are two symptoms' "$(jq '.symptoms | length' run.json)" 2
exits 0 '... and the run is pinned' simrun pin seed-1 twice.pin.json
answers 1 'a retest counts one failure' '^FAIL  1 failure ' simrun retest -j 1 -runs 4 twice.pin.json
says '... and names the other symptom' 'the same runs also fail with: '
exits 1 'a hunt fails too' "${hunt[@]}" -runs 3 -faults none "${crash[@]}"
equal '... with one find' "$(new_finds)" 1
pin_find
exits 0 'that pin accepts both symptoms' "${hunt[@]}" -runs 3 -faults none -known known "${crash[@]}"
# Now the history needs the crash of db, and the assertion needs only that of web.
sed '$d; /=db /a SIMRUN_NODE=web sh -c "echo >>starts; exec sleep 100" &' twice.sh >apart.sh
echo '[ "$(wc -l <starts)" = 1 ] || simrun fail "web has started twice"' >>apart.sh
exits 1 'two faults cause one symptom each' "${hunt[@]}" -runs 2 -faults none -model log \
	-fault crash:node=db,at=1s -fault crash:node=web,at=1s sh apart.sh
equal '... which are two finds' "$(new_finds)" 2

# ---- races ----

requires 'races' cc
build() { # FUNCTION [SED_SCRIPT]
	sed "${2:-}" "$here/races.c" >races.c
	cc -g -pthread "-DWORK=$1" -o races races.c || exit 1
}
for pinned in restock order; do
	build $pinned
	exits 1 "a race between the syscalls of $pinned()" "${hunt[@]}" -runs 100 -until-fail ./races
	pin_find
	exits 0 '... the pin accepts it' "${hunt[@]}" -runs 30 -known known ./races
	holds '... in some runs' "$(known_runs) > 0"
	build "$([ $pinned = order ] && echo restock || echo order)"
	exits 1 '... but not the same race in another function' "${hunt[@]}" -runs 100 -until-fail -known known ./races
done

build book
cause() { jq -r '.causes[0].kind' finds.json; }
for seed in {1..40}; do # most hunts show the race with a switch first
	capture simrun hunt -j 1 -seed "$seed" -finds finds.json -runs 60 -until-fail ./races
	[ "$(cause)" != tick ] || break
done
equal 'a tick shows one of two races in one function' "$(cause)" tick
pin_find
exits 0 '... the pin accepts it' simrun hunt -j 1 -seed "$seed" -finds finds.json -runs 60 -known known ./races
holds '... in some runs' "$(known_runs) > 0"
exits 1 '... the pin does not accept the other' "${hunt[@]}" -runs 100 -until-fail -known known ./races refund

build visit /usleep/d
exits 1 'a race on a variable' "${hunt[@]}" -runs 100 -until-fail ./races
pin_find
build visit '/usleep/d; 1s/^/\n\n\n\n\n/'
exits 0 '... the pin accepts it after its lines have moved' "${hunt[@]}" -runs 30 -known known ./races
holds '... in some runs' "$(known_runs) > 0"

build pay /usleep/d
exits 1 'one of two races on a variable in one function' "${hunt[@]}" -runs 100 -until-fail ./races
pin_find
exits 1 '... the pin does not accept the other' "${hunt[@]}" -runs 100 -until-fail -known known ./races refund
done_testing
