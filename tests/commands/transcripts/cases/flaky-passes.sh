# shellcheck shell=bash
# A suite of one test that passes.
piped simrun flaky -j 1 -seed 1 -runs 3 true
