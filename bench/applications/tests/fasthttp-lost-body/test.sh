#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
SIMRUN_NODE=api ./app serve &
await_port 8000
exec ./app call
