#!/usr/bin/env bash
# A power loss takes data, except with SAFE=1.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" git 80 'the repository is broken' '-faults power:rate=60/m' git
