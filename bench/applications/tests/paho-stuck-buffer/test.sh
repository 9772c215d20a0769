#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
SIMRUN_NODE=mosquitto /usr/sbin/mosquitto &
await_port 1883
exec java -cp '.:lib/*' Client
