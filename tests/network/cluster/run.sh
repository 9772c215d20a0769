#!/usr/bin/env bash
# Nodes and the network between them. Usage: run.sh [PART [ARG...]]
# shellcheck source=tests/lib/parts.sh
. "$(dirname "$0")/../../lib/parts.sh"
run_parts 'network nodes' "$@"
