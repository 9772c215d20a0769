#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
start_postgres
exec ./app
