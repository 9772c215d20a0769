#!/usr/bin/env bash
# For make soak: as check.sh, with more seeds.
exec "$(dirname "$0")/../../tests/lib/example.sh" zookeeper "${SEEDS:-100}" java /usr/share/java/zookeeper.jar
