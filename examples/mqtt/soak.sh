#!/usr/bin/env bash
# For make soak: as check.sh, with more seeds.
exec "$(dirname "$0")/../../tests/lib/example.sh" mqtt "${SEEDS:-100}" mosquitto mosquitto_pub
