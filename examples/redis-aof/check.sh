#!/usr/bin/env bash
# A power loss takes data, except with SAFE=1. A run is short, so each seed has one power loss besides the random ones.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" redis-aof 40 'acknowledged and lost' \
	'-faults power:rate=60/m -fault power:node=redis,at=700ms' redis-server redis-cli
