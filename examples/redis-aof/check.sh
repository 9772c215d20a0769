#!/usr/bin/env bash
# For make check.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" redis-aof 40 'acknowledged and lost' '-faults power:rate=60/m' redis-server redis-cli
