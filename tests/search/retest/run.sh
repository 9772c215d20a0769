#!/usr/bin/env bash
# After a change of the code: what replay says, simrun retest, and simrun pin. Usage: run.sh [PART]
# shellcheck source=tests/lib/parts.sh
. "$(dirname "$0")/../../lib/parts.sh"
run_parts 'changed retest hunt pin startup' "$@"
