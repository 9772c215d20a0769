#!/usr/bin/env bash
# For make check.
exec "$(dirname "$0")/../../tests/lib/example.sh" redis-cluster 5 redis-server redis-cli
