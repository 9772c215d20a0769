#!/usr/bin/env bash
# A power loss takes data, except with SAFE=1.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" mosquitto 50 'saved and lost' '-faults power:rate=30/m' mosquitto mosquitto_pub mosquitto_sub
