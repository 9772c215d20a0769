#!/usr/bin/env bash
# For make soak: as check.sh, with more seeds.
exec "$(dirname "$0")/../../tests/lib/example.sh" java-nio "${SEEDS:-100}" java javac
