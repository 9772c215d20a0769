# shellcheck shell=bash
# With -json -, the text and the last line go to standard error.
piped sh -c 'simrun -j 1 -seeds 1-2 -faults none -json - true 2>errors | cut -c 1; tail -n 1 errors'
