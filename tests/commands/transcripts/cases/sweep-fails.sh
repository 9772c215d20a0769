# shellcheck shell=bash
# A sweep in which every seed fails. The block "failures:" and the line "reproduce:" are for scripts.
script test.sh <<'END'
simrun fail 'the stock is negative'
END
piped simrun -j 1 -seeds 1-2 -faults none ./test.sh
