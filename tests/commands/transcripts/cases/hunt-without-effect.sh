# shellcheck shell=bash
# A pass says so if no fault had an effect, and with -strict it is no pass.
script test.sh <<'END'
SIMRUN_NODE=db sleep 9 &
sleep 3
END
piped simrun hunt -runs 2 -faults none -fault crash:node=db,at=1h ./test.sh
piped sh -c 'simrun hunt -strict -runs 2 -faults none -fault crash:node=db,at=1h ./test.sh | tail -n 1'
