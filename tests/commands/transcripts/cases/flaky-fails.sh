# shellcheck shell=bash
# The end of a suite whose only test always fails.
mask 's|^report: .*/summary|report: DIRECTORY/summary|'
piped sh -c 'simrun flaky -j 1 -seed 1 -runs 3 false 2>/dev/null | tail -n 3'
