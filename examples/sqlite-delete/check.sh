#!/usr/bin/env bash
# A power loss takes data, except with SAFE=1.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" sqlite-delete 80 'acknowledged and lost' '-faults power:rate=60/m' sqlite3
