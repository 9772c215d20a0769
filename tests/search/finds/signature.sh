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

# ---- two missing syncs with one symptom ----

cat >files.sh <<'END'
echo old | tee a >b; sync
acked=$(SIMRUN_NODE=db sh -c '[ -e started ] && exit; touch started; sync; for f in a b; do
	echo new >>$f; case $SYNCED in *$f*) sync $f; esac; done; echo ok; sleep 5')
[ -z "$acked" ] || [ "$(cat a b | grep -c new)" = 2 ] || simrun fail 'a line is lost'
END
loses() { lose=(-faults none -max-stall 0 -fault "power:node=db,at=1s,lose=write:./$1" sh files.sh); }
loses a
exits 1 'one of two files loses a write' "${hunt[@]}" -runs 2 "${lose[@]}"
pin_find
equal '... and the fix syncs both' "$(jq '.causes[0].remedy.durable | length' known/bug.pin.json)" 2
own=$(jq -r '.faults[0] | capture("lose=write:./(?<file>[ab])").file' known/bug.pin.json) # shrinking may take either
loses "$own"
exits 0 '... the pin accepts its file' "${hunt[@]}" -runs 3 -known known "${lose[@]}"
loses "$(tr ab ba <<<"$own")"
exits 1 '... but not the other' "${hunt[@]}" -runs 3 -known known -env "SYNCED=$own" "${lose[@]}"

# ---- races ----

requires 'races' cc
build() { # FUNCTION [SED_SCRIPT]
	sed "${2:-}" "$here/races.c" >races.c
	cc -g -pthread "-DWORK=$1" -o races races.c || exit 1
}
# Repeats the hunt that gave the pin, so its first failure is the pinned one. The status depends on the later runs,
# because a race between two syscalls can also show at the line of the other one, which the pin does not accept.
pin_accepts() { # HUNT...
	capture "$@" -known known -json runs.json ./races
	equal '... only a new find fails the hunt' $? "$(jq -s 'if all(.known) then 0 else 1 end' finds.json)"
	equal '... the pin accepts it' "$(jq -sr 'first(.[] | select(.verdict == "fail")).known' runs.json)" known/bug.pin.json
	equal '... and no new find has its cause' "$(jq -s --slurpfile pin known/bug.pin.json \
		'map(select((.known | not) and .causes[0].key == $pin[0].causes[0].key)) | length' finds.json)" 0
}
for pinned in restock order; do
	build $pinned
	exits 1 "a race between the syscalls of $pinned()" "${hunt[@]}" -runs 60 -until-fail ./races
	pin_find
	pin_accepts "${hunt[@]}" -runs 60 -until-fail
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
pin_accepts simrun hunt -j 1 -seed "$seed" -finds finds.json -runs 60 -until-fail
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

# Six more lines move the race on `balance` to the former lines of the race on `stock`.
bank() { # FIXED_VARIABLES [SED_SCRIPT]
	sed "${2:-}" "$here/bank.c" >bank.c
	cc -g -pthread "-DFIXED=\"$1\"" -o bank bank.c || exit 1
}
moved='1s/^/\n\n\n\n\n\n/'
raced() { jq -rs 'map(select(.known | not).causes[0].details.variables[0]) | sort | join(" ")' finds.json; }
bank ''
exits 1 'two races with one symptom' "${hunt[@]}" -runs 60 ./bank
equal '... are two finds' "$(raced)" 'balance stock'
for variable in balance stock; do
	mkdir $variable
	exits 0 "... $variable is pinned" simrun pin \
		"$(jq -r "select(.causes[0].details.variables[0] == \"$variable\").run_folder" finds.json)" $variable/pin.json
	jq 'del(.config.no_switch)' $variable/pin.json >plain.json && mv plain.json $variable/pin.json
done
retest=(simrun retest -j 1 -runs 30)
exits 1 'a retest fails beside a known race' "${retest[@]}" -known balance stock/pin.json
bank '' "$moved"
exits 1 'another race moves to the pinned lines' "${hunt[@]}" -runs 60 -known stock ./bank
equal '... and only it is new' "$(raced)" balance
exits 1 '... its retest fails, although the other is known' \
	"${retest[@]}" -known stock balance/pin.json
bank stock "$moved"
exits 1 '... it is also new once the pinned race is fixed' "${hunt[@]}" -runs 60 -until-fail -known stock ./bank
jq --slurpfile other stock/pin.json '.directory = "." | .config += $other[0].causes[0].remedy' balance/pin.json >second.json
exits 1 'a retest ignores a stored -no-switch that now covers its own race' "${retest[@]}" second.json
bank stock
exits 1 'the retest of a fixed race meets the other' "${retest[@]}" stock/pin.json
exits 0 '... which -known accepts' "${retest[@]}" -known balance stock/pin.json
done_testing
