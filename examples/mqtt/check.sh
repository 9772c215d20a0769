#!/usr/bin/env bash
# The example passes natively and under simrun, and its runs are deterministic.
exec "$(dirname "$0")/../../tests/lib/example.sh" mqtt mosquitto mosquitto_pub
