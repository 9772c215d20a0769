# shellcheck shell=bash
# The last line has the reason when a sweep neither passes nor fails.
script test.sh <<'END'
SIMRUN_NODE=db sleep 9 &
sleep 3
END
piped simrun -j 1 -seeds 1-2 -faults none -fault crash:node=db,at=1h ./test.sh
piped simrun -j 1 -seeds 1-2 -faults none -until-output 'never printed' ./test.sh
