#!/usr/bin/env bash
# A hunt that is limited by time goes on searching while an endless run waits for its full wall-clock limit.
# The test takes that limit of half a minute up to three times, and the endless run must get at least a fifth of a CPU.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires 'endless runs' jq

# The node computes forever if it finds the file of an earlier start. It makes few syscalls, and is in no busy wait.
cat >spin.sh <<'END'
SIMRUN_NODE=db sh -c '[ ! -e started ] || exec dd if=/dev/zero of=/dev/null bs=64M; : >started; exec sleep 9' &
sleep 2
END
exits 124 'every run with a restart is endless' simrun hunt -j 1 -seed 1 -max-stall 0 -for 10m -runs 3 -json runs.json \
	-fault crash:node=db,at=1s,downtime=1ms sh spin.sh
equal 'the first waits while the search goes on, and is not lost' \
	"$(jq -sc 'map(select(.class == "timeout").run) | [first > 2, min]' runs.json)" '[true,2]'
done_testing
