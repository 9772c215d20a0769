#!/usr/bin/env bash
# The reports of failures. Usage: run.sh [PART]
# shellcheck source=tests/lib/parts.sh
. "$(dirname "$0")/../../lib/parts.sh"
run_parts 'text finds files summary reading watch browser' "$@"
