#!/bin/bash
# Redis Streams that sync every message. With APPENDFSYNC=everysec, a power loss takes acknowledged ones.
# The arguments go to the workload, such as -retention 10.
set -u
dir=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null; wait 2>/dev/null; rm -rf "$dir"' EXIT

SIMRUN_NODE=redis "$(dirname "$0")/../lib/redis-repaired.sh" "$dir" --port 7001 --bind 127.0.0.1 --save '' \
	--appendonly yes --appendfsync "${APPENDFSYNC:-always}" >"$dir/log" &
simrun workload log -targets redis://127.0.0.1:7001 -for 3s -undone-reads accept "$@"
