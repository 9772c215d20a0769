#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
start_postgres
export DJANGO_SETTINGS_MODULE=settings
python3 -S -m django migrate -v 0 || exec simrun inconclusive "the migration failed" # it is not idempotent
for worker in worker1 worker2; do # a rolling deployment
	SIMRUN_NODE=$worker python3 -S -m django qcluster &
	sleep 2
done
exec python3 -S client.py
