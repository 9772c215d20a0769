#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
SIMRUN_NODE=api python3 -S server.py &
await_port 8000
exec java -cp '.:lib/*' Client
