#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
SIMRUN_NODE=api python3 -S -m uvicorn --lifespan off server:app &
await_port 8000
exec python3 -S client.py
