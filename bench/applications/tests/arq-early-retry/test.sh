#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
start_redis
for node in worker1 worker2; do
	simrun start "$node" -restart always -restart-delay 5s python3 -S jobs.py work &
done
exec python3 -S jobs.py enqueue
