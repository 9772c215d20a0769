#!/usr/bin/env bash
# For make soak: as check.sh, with more seeds.
exec "$(dirname "$0")/../../tests/lib/example.sh" redis-cluster "${SEEDS:-100}" redis-server redis-cli
