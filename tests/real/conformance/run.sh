#!/usr/bin/env bash
# The test suites of CPython and of Go's standard library. Usage: run.sh [PART [ARG...]]
# shellcheck source=tests/lib/parts.sh
. "$(dirname "$0")/../../lib/parts.sh"
run_parts 'cpython gostd' "$@"
