# shellcheck shell=bash
# A retest after a fix says that the stored fault still had an effect.
write_test() { # MOST_STARTS
	script test.sh <<END
SIMRUN_NODE=db sh -c 'echo started >>starts; sleep 9' &
sleep 8
[ "\$(wc -l <starts)" -le $1 ] || simrun fail 'too many starts'
END
}
write_test 1
capture simrun -faults none -fault crash:node=db,at=2s ./test.sh
capture simrun pin seed-1 bug.pin.json
# shellcheck disable=SC2016 # the inner shell reads it
piped sh -c 'simrun retest -runs 1 bug.pin.json | sed -n "1p; \$p"'
write_test 100
piped simrun retest -runs 1 bug.pin.json
