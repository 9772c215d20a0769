#!/usr/bin/env bash
# For make check.
exec "$(dirname "$0")/../../tests/lib/power_example.sh" nats-sync 20 'acknowledged and lost' '-fault power:node=nats,at=300s' nats-server
