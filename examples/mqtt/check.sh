#!/usr/bin/env bash
# For make check.
exec "$(dirname "$0")/../../tests/lib/example.sh" mqtt 5 mosquitto mosquitto_pub
