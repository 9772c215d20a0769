#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
echo 42 >price
SIMRUN_NODE=api python3 -S -m http.server -b 127.0.0.1 -p HTTP/1.1 8000 &
await_port 8000
exec python3 -S client.py
