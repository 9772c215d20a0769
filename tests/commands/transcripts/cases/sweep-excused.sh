# shellcheck shell=bash
# A sweep that passes counts the exits that it has excused, and names the rules of -durable.
script test.sh <<'END'
SIMRUN_RESTART=on-failure SIMRUN_NODE=db sh -c '! mkdir once 2>/dev/null && sleep 9' &
sleep 2
END
piped simrun -j 1 -faults none -seeds 1-2 ./test.sh
piped simrun -j 1 -seeds 1-2 -durable setup -durable 'write:*.log' true
