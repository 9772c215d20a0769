# shellcheck shell=bash
# A pass keeps its warnings. A refused socket that programs only probe for is named in words.
script test.sh <<'END'
SIMRUN_NODE=db sleep 9 &
SIMRUN_NODE=cache sh -c 'exit 3'
sleep 3
END
piped simrun hunt -runs 2 -faults none -fault crash:node=db,at=1s ./test.sh
piped sh -c 'simrun -v -faults none perl -e "socket(S, 2, 1, 262)" | grep ^warning'
