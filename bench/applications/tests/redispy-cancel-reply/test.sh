#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
start_tls_redis
exec python3 -S client.py
