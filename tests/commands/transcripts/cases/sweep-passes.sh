# shellcheck shell=bash
# A sweep whose fault has an effect, and one whose fault has none.
script test.sh <<'END'
SIMRUN_NODE=db sleep 9 &
sleep 3
END
piped simrun -j 1 -seeds 1-3 -faults none -fault crash:node=db,at=1s ./test.sh
piped simrun -j 1 -seeds 1-3 -accept idle-fault -faults none -fault crash:node=db,at=1h ./test.sh
