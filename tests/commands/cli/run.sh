#!/usr/bin/env bash
# The command line, replay and the MCP server. Usage: run.sh [PART [ARG...]]
# shellcheck source=tests/lib/parts.sh
. "$(dirname "$0")/../../lib/parts.sh"
run_parts 'cli cli_user sweeps replay mcp' "$@"
