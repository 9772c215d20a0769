#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
SIMRUN_NODE=api node -e 'require("http").createServer((_, reply) => reply.end("ok")).listen(8000, "127.0.0.1")' &
until (: </dev/tcp/127.0.0.1/8000) 2>/dev/null; do sleep 0.1; done
exec node client.js
