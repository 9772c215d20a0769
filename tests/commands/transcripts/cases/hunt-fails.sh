# shellcheck shell=bash
# The lines of a failing hunt that scripts read, and its last line. Other cases have the words of a find.
script test.sh <<'END'
SIMRUN_NODE=db sh -c 'echo started >>starts; sleep 9' &
sleep 8
[ "$(wc -l <starts)" = 1 ] || simrun fail 'db has restarted'
END
piped sh -c 'simrun hunt -q -runs 2 -faults none -fault crash:node=db,at=1s ./test.sh |
	grep -E "^(FAIL|failure |reproduce:|report:|[0-9]+ runs:)"'
