# shellcheck shell=bash
# A hunt whose fault had no effect passes only with -accept, and then says so.
script test.sh <<'END'
SIMRUN_NODE=db sleep 9 &
sleep 3
END
piped simrun hunt -accept idle-fault -runs 2 -faults none -fault crash:node=db,at=1h ./test.sh
piped sh -c 'simrun hunt -runs 2 -faults none -fault crash:node=db,at=1h ./test.sh | tail -n 1'
