#!/usr/bin/env bash
# A power loss takes data, except with SAFE=1.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" nats-sync 20 'acknowledged and lost' '-fault power:node=nats,at=300s' nats-server
