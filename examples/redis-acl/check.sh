#!/usr/bin/env bash
# A power loss takes data, except with SAFE=1.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" redis-acl 40 'kept and lost' '-disk xfs -faults power:rate=60/m' redis-server redis-cli
