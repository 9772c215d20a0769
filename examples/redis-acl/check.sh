#!/usr/bin/env bash
# For make check.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" redis-acl 40 'kept and lost' '-disk xfs -faults power:rate=60/m' redis-server redis-cli
