# shellcheck shell=bash
# A known find does not fail a hunt, and the last line counts it.
script test.sh <<'END'
SIMRUN_NODE=db sh -c 'echo started >>starts; sleep 9' &
sleep 8
[ "$(wc -l <starts)" = 1 ] || simrun fail 'db has restarted'
END
options=(-runs 2 -faults none -fault 'crash:node=db,at=1s')
capture simrun hunt "${options[@]}" ./test.sh
mkdir known
capture simrun pin hunt-1-2 known/restart.pin.json
piped simrun hunt -known known "${options[@]}" ./test.sh
