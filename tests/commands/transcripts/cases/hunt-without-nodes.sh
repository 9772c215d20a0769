# shellcheck shell=bash
# The test has no node, so a pass says what to change.
piped simrun hunt -runs 1 true
