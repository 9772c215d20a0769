#!/usr/bin/env bash
# What a fault leaves behind: broken connections that are never closed, and a thread that spins. Each bug has correct
# twins, which must pass with the hash of a run that is not checked.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
here=$top/tests/faults/leftovers
for program in client poller; do
	cc -g -o $program "$here/$program.c" || exit 1
done

result() { jq -r "$1" "${2:-.simrun/seed-1}/result.json"; }
attempt() { jq -r '.config.leftover_check // "watch"' .simrun/seed-1/run.json; }
line_of() { grep -n "the place of the $2" "$here/$1" | cut -d: -f1; }
run=(simrun -seed 1 -keep)

# The run passes, its last attempt has this leftover_check, and it replays as a run of a release without the check.
twin() { # NAME ATTEMPT ARGUMENTS...
	capture "${run[@]}" "${@:3}"
	equal "$1" "$? $(attempt)" "0 $2"
	drop_behaviours .simrun/seed-1 LEFTOVERS_FAIL
	replays_alike 0 '  with an unchanged hash' .simrun/seed-1
}

# ---- broken connections ----

cat >leak.sh <<'END'
#!/bin/bash
SIMRUN_NODE=db ./client "${SERVER:-server}" &
sleep 0.5
SIMRUN_NODE=app ./client "$(cat mode)" &
sleep 40
END
chmod +x leak.sh
resets=()
for at in 3 6 9 12; do resets+=(-fault "reset:nodes=app+db,at=${at}200ms,for=1ms"); done

echo leaks >mode
exits 1 'a client that never closes its broken connections fails' "${run[@]}" "${resets[@]}" ./leak.sh
equal 'the failure has the node, the line and the count' \
	"$(result '[.class, .symptoms[0].node, .symptoms[0].location, .postmortem.leftover.sockets] | join(" ")')" \
	"leak app client.c:$(line_of client.c leak) 4"
replays_alike 1 'it replays' .simrun/seed-1
exits 1 'it shrinks' simrun shrink seed-1
equal 'to three faults' "$(jq '.faults | length' .simrun/seed-1.shrunk/plan.json)" 3
mkdir known
exits 0 'it can be pinned' simrun pin .simrun/seed-1.shrunk known/leak.pin.json
exits 1 'its pin fails a retest' simrun retest -j 1 -runs 3 known/leak.pin.json
exits 0 '-known accepts it' simrun hunt -j 1 -seed 1 -runs 3 -known known -finds finds.json "${resets[@]}" ./leak.sh
equal 'as a known find' "$(jq -r 'select(.known) | .symptom.function' finds.json)" dial
echo closes >mode
exits 0 'the pin passes after the fix' simrun retest -j 1 -runs 6 known/leak.pin.json

twin 'a client that closes at once needs no second attempt' watch "${resets[@]}" ./leak.sh
exits 1 'a server can leak too' "${run[@]}" -env SERVER=leaking-server "${resets[@]}" ./leak.sh
equal 'and is blamed' "$(result '.class + " " + .symptoms[0].node')" 'leak db'
twin 'unless it is a dependency' watch -env SERVER=leaking-server -dependency db "${resets[@]}" ./leak.sh
echo lazy >mode
twin 'a client may keep one until it has the next' watch "${resets[@]}" ./leak.sh
echo reaps >mode
twin 'a client may close them after the test' cleared "${resets[@]}" ./leak.sh
capture "${run[@]}" "${resets[@]}" ./leak.sh
echo leaks >mode
exits 1 'a retest of such a run looks for leaks again' simrun retest -j 1 -runs 1 seed-1
twin 'two are no leak' watch "${resets[@]:0:4}" ./leak.sh
twin 'a connection whose peer still reads is not broken' watch -env SERVER=half-server -fault slow:node=db,at=1s,for=20s ./leak.sh
echo probes >mode
exits 1 'one socket that other code has left open before the faults hides no leak' "${run[@]}" "${resets[@]}" ./leak.sh
echo leaks-briefly >mode
exits 1 'a process that exits with them fails' "${run[@]}" "${resets[@]}" ./leak.sh
equal 'at its exit' "$(result '.class + " " + (.postmortem.leftover.ended | tostring)')" 'leak true'

# ---- the guide's recipe, which needs no fault ----

{
	cat <<'END'
#!/bin/bash
mkdir data
SIMRUN_NODE=db ./client server &
SIMRUN_NODE=app ./client "$1" &
app=$!
sleep 1
END
	# shellcheck disable=SC2016 # these are the fences of Markdown
	sed -n '/^```sh$/,/^```$/{/^```/!p}' "$top/docs/guides/writing-a-test.md"
} >recipe.sh
chmod +x recipe.sh
fails_with 'the recipe finds a leak' 'the application keeps growing' simrun -seed 1 -faults none ./recipe.sh leaks
succeeds 'and passes a client that cleans up late' simrun -seed 1 -faults none ./recipe.sh reaps

# ---- spinning ----

cat >spin.sh <<'END'
#!/bin/bash
SIMRUN_NODE=web ./poller "$(cat mode)" &
sleep 0.1
exec 3<>/dev/tcp/127.0.0.1/8000
sleep 0.2
exec 3>&-
sleep 0.03
END
chmod +x spin.sh
reset=(-fault 'reset:nodes=driver+web,at=290ms,for=1ms')

echo spins >mode
exits 1 'a server that spins after a reset fails' "${run[@]}" "${reset[@]}" ./spin.sh
equal 'the failure has the node and the line' "$(result '[.class, .symptoms[0].node, .symptoms[0].location] | join(" ")')" \
	"spin web poller.c:$(line_of poller.c spin)"
holds 'five minutes of spinning are cheap' "$(result '.virtual_ns') > 300000000000 && $(result .host_calls) < 40000"
exits 0 'it can be pinned' simrun pin .simrun/seed-1 spin.pin.json
exits 1 'its pin fails a retest' simrun retest -j 1 -runs 1 spin.pin.json
echo closes >mode
twin 'a server that closes the connection needs no second attempt' watch "${reset[@]}" ./spin.sh
echo times-out >mode
twin 'a spin may end after the test' cleared "${reset[@]}" ./spin.sh
echo rebuilds >mode
twin 'an event loop may work off its tasks' cleared "${reset[@]}" ./spin.sh
echo loops >mode
exits 1 'but not poll for ever' "${run[@]}" "${reset[@]}" ./spin.sh
echo polls >mode
twin 'a server may spin if it does so without faults' cleared "${reset[@]}" ./spin.sh

done_testing
