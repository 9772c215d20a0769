# shellcheck shell=bash
# The rows that say how far a search got. Their numbers depend on the hunt's choices.
script test.sh <<'END'
SIMRUN_NODE=db sh -c 'for i in 1 2 3; do echo $i >>log; sync log; sleep 1; done; sleep 9' &
sleep 5
END
mask 's/[0-9]+ of [0-9]+ crash/N of M crash/'
piped sh -c 'simrun hunt -runs 12 -faults crash,power ./test.sh | grep "^explored:"'
