# shellcheck shell=bash
# The short form of a pass, in a pipe and on a terminal.
script test.sh <<'END'
SIMRUN_NODE=db sleep 9 &
sleep 3
END
piped simrun hunt -runs 2 -faults none -fault crash:node=db,at=1s ./test.sh
