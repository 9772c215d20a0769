#!/usr/bin/env bash
# For make check.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" git 80 'the repository is broken' '-faults power:rate=60/m' git
