#!/usr/bin/env bash
# The mildest cause first: the preset, late timers, graceful stops, shrinking, and the order of finds.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/ordered_hunt.bash
. "$top/tests/lib/ordered_hunt.bash"
${CC:-gcc} -O1 -g -pthread -o web "$top/tests/search/mild/web.c" || exit 1
# shellcheck disable=SC2016
echo 'SIMRUN_NODE=web ./web serve "$1" & ./web ask "$2"' >test.sh
hunt=(simrun hunt -j 1 -json runs.json)
harsh='"(crash|power|reset|partition|cut|clock-jump|lost-message|silence)":\{'

the_find() { sed -n "/^failure $1 of/,/^reproduce/p" "$out_file" >find.txt; }

# ---- the preset, and the grace period ----
succeeds 'a server that drains survives the preset' simrun -j 1 -seeds 1-20 -faults mild -json runs.json sh test.sh drains once
silent 'the preset has no harsh fault' "$harsh" runs.json
says 'the preset has stops' '"stop":\{' runs.json
exits 1 'a server that does not drain fails' simrun -j 1 -seeds 1-40 -until-fail -faults mild sh test.sh drops once
exits 0 'a hunt with the preset' "${hunt[@]}" -runs 30 -faults mild sh test.sh drains once
silent 'a hunt with the preset: has no harsh fault' "$harsh" runs.json
exits 0 "a hunt's stops leave time to drain" "${hunt[@]}" -runs 20 -faults stop sh test.sh drains once
for grace in '-faults stop:grace=20ms' '-faults stop -grace 20ms'; do
	# shellcheck disable=SC2086
	answers 1 "$grace" 'SIGKILL followed \(the grace period is 20 ms\)' "${hunt[@]}" -runs 20 -until-fail $grace sh test.sh drains once
done

# ---- late timers ----
answers 1 'two timers meet without faults' '(cause|fault):  timers of driver fire up to [0-9]+ ms late' \
	"${hunt[@]}" -runs 30 -until-fail -faults none sh test.sh drains reuse
for option in '-faults -late-timer' '-max-stall 100ms' '-faults exempt=driver'; do
	# shellcheck disable=SC2086
	exits 0 "but not with $option" "${hunt[@]}" -runs 20 -faults none $option sh test.sh drains reuse
done

# ---- shrinking ----
shrinks() { # NAME REGEX ARGUMENTS...
	rm -rf .simrun
	exits 1 "$1: the run" simrun "${@:3}"
	capture simrun shrink .simrun/seed-1
	says "$1" "$2"
}
crash=(-fault 'crash:node=web,at=300ms')
shrinks 'a stop replaces a crash' '(cause|fault):  web is stopped with its stop signal' "${crash[@]}" sh test.sh drops once
for server in drains dies; do
	shrinks "but not if the server $server" '(cause|fault):  web crashes' "${crash[@]}" sh test.sh "$server" once
done
shrinks 'nor if SIGKILL follows' '(cause|fault):  web crashes' -grace 1ms "${crash[@]}" sh test.sh ignores once
shrinks 'of two causes, the milder stays' '(cause|fault):  the clock of web jumps' \
	"${crash[@]}" -fault clock-jump:node=web,call=sendto,when=5,by=1h sh test.sh drains clock

# ---- finds ----
exits 1 'a crash' simrun "${crash[@]}" sh test.sh drains once
mkdir known
exits 0 'a crash: is pinned' simrun pin .simrun/seed-1 known/crash.json
known=("${hunt[@]}" -runs 30 -known known -faults 'crash,stop')
answers 0 'a known crash' '^known, in' "${known[@]}" sh test.sh drains once
answers 0 'a known crash: accepts an unhandled SIGTERM' '^known, in' "${known[@]}" sh test.sh dies once
exits 1 'a known crash: does not hide a bug of the shutdown' "${known[@]}" -finds "$work/finds.json" sh test.sh drops once
json_has 'a known crash: the new find has a stop' '(.known | not) and any(.faults[]; startswith("stop:"))' "$work/finds.json"

jump='{kind: "clock-jump", node: "web", at: "300ms", by: "10s"}'
idle_crash='{kind: "crash", node: "web", at: "50ms", downtime: "1ms"}'
milder_after_crash() { # NAME FAULTS [OPTION...]
	ordered_hunt "$1" '{kind: "crash", node: "web", at: "300ms"}' "$2" "${@:3}" sh test.sh drains clock
	the_find 1
	says "$1: the milder find is listed first" '(cause|fault):  the clock of web jumps' find.txt
	the_find 2
	says "$1: the crash with its symptom follows" '(cause|fault):  web crashes' find.txt
	says "$1: the crash was found first" '^failure 2 of 2, .*first in run 2:' find.txt
}
milder_after_crash 'a jump' "$jump"
# Only a further run shows that the crash is harmless, and triage may make half as many runs as the search.
milder_after_crash 'a jump with a harmless crash' "$idle_crash, $jump" -runs 40

exits 0 'the first runs' "${hunt[@]}" -runs 12 sh test.sh drains anything
grep -m1 '"faults":{"' runs.json >first.json
silent 'the first runs: begin with mild faults' "$harsh" first.json
answers 1 'a reseed is no fault' '1 had an effect: web crashes' \
	"${hunt[@]}" -runs 2 -shrink 0 -fault reseed:seed=5,at=1ms "${crash[@]}" sh test.sh drains once
done_testing
