#!/usr/bin/env bash
# For make check.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" sqlite-delete 80 'acknowledged and lost' '-faults power:rate=60/m' sqlite3
