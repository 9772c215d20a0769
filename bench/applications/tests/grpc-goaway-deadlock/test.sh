#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
# In production, nginx ends a connection after 1000 requests.
echo 'daemon off; master_process off; pid nginx.pid; events {} http { access_log off; keepalive_requests 10;
	server { listen 127.0.0.1:8000 http2; location / { grpc_pass 127.0.0.1:9000; } } }' >nginx.conf
SIMRUN_NODE=api ./app serve &
SIMRUN_NODE=proxy /usr/sbin/nginx -p "$PWD" -c nginx.conf -e stderr &
await_port 9000
await_port 8000
exec ./app call
