#!/usr/bin/env bash
# For make soak: a sweep finds the writes that Redis loses (README.md), and they replay. A client that waits for the
# replicas loses none.
# shellcheck disable=SC2181 # the status is read inside the check
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../tests/lib/command.sh"
requires 'acknowledged writes' redis-server
lossy() { "$simrun" -model set -faults partition "$@" "$here/lossy.sh" >log 2>&1 </dev/null; }

lossy -seeds 1-20 -until-fail
seed=$(sed -n 's/^FAIL seed \([0-9]*\) .*linearizability: .*lost element.*/\1/p' log | head -n 1)
clean 'acknowledged writes are lost within 20 seeds' "$([ -n "$seed" ] || show log)"
"$simrun" replay "seed-$seed" >log 2>&1 </dev/null
clean 'and again by replay' "$(grep -q "^FAIL.*lost element" log || show log)"
WAIT=2 lossy -seed "$seed" -env WAIT
clean 'with that seed, a client that waits for both replicas loses nothing' \
	"$({ [ $? = 0 ] && grep -q '^survived .* on the network' log; } || show log)"
done_testing
