#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
start_redis_with --hz 1
simrun start worker -restart always -restart-delay 10s python3 -S lib/bin/rq worker &
exec python3 -S client.py
