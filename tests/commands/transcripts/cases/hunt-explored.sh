# shellcheck shell=bash
# The rows that say how far a search got. Their numbers depend on the hunt's choices.
script test.sh <<'END'
SIMRUN_NODE=db sh -c 'for i in 1 2 3; do echo $i >>log; sync log; sleep 1; done; sleep 9' &
sleep 5
END
mask 's/[0-9]+ of [0-9]+ crash/N of M crash/'
piped sh -c 'simrun hunt -runs 12 -faults crash,power ./test.sh | grep "^explored:"'

# A pass names the code and the waits that no run has reached, and advises a wider test.
# shellcheck disable=SC2154 # run.sh sets $top
cp "$top/tests/commands/unreached/broker.c" . && cc -g -pthread -o broker broker.c
script test.sh <<'END'
SIMRUN_NODE=db ./broker &
sleep 5
END
mask '/^(limits|explored):/d' '/^ {10}(the longest|[0-9]+ of)/d' 's/broker\.c:[0-9]+/broker.c:N/g' '/^ +for the untried faults/d'
piped simrun hunt -j 1 -runs 20 -max-stall 0 -faults none -fault pause:node=db,at=1s ./test.sh
