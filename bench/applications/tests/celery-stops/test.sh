#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
start_redis
SIMRUN_NODE=worker C_FORCE_ROOT=1 python3 -S -m celery -q -A tasks worker -c 1 -l info &
exec python3 -S tasks.py
