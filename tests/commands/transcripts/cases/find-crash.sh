# shellcheck shell=bash
# A hunt's find that needs only a crash. It is printed once.
script test.sh <<'END'
SIMRUN_NODE=db sh -c 'echo starting; echo start >>starts; sleep 9' &
sleep 8
[ "$(wc -l <starts)" = 1 ] || simrun fail 'db has started twice'
END
mask 's/[0-9]+(\.[0-9]+)? ?m?s\b/TIME/g' '/^slow: /d'
piped simrun hunt -j 1 -runs 2 -faults none -fault crash:node=db,at=2s ./test.sh
