#!/bin/bash
# One NATS server with JetStream, which by default syncs its files every two minutes. SYNC=always needs NATS 2.10 or later.
set -u
here=$(cd "$(dirname "$0")" && pwd)
dir=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null; wait 2>/dev/null; rm -rf "$dir"' EXIT

echo "listen: 127.0.0.1:4222, jetstream { store_dir: \"$dir\" ${SYNC:+, sync_interval: $SYNC} }" >"$dir/conf"
SIMRUN_NODE=nats nats-server -c "$dir/conf" >"$dir/log" 2>&1 &
export PYTHONPATH=$here/../../sdk/python/src PYTHONDONTWRITEBYTECODE=1
until "$here/jetstream_client.py" create 127.0.0.1:4222 2>/dev/null; do sleep 0.2; done
simrun workload log -targets 127.0.0.1:4222 -clients 2 -for 3s -undone-reads accept "$@" -- "$here/jetstream_client.py"
