#!/bin/bash
# Without simrun: a new queue's connection is reset during its ready check. Exits with 0 only if that ends the process,
# although it handles the queue's errors and the rejection of ready().
# shellcheck source=examples/systems/lib/clients/native.bash
. "$(dirname "$0")/../lib/clients/native.bash"

cat >test.js <<'END'
const Queue = require('bee-queue');
require('net').createServer((socket) => socket.once('data', () => socket.resetAndDestroy())).listen(6379, '127.0.0.1');
new Queue('jobs', { isWorker: false, getEvents: false }).on('error', () => {}).ready().catch(() => {});
END
NODE_PATH=$here/build/node_modules timeout 30 node test.js >output 2>&1 || true
grep "Unhandled 'error' event" output && grep 'AbortError: Ready check failed' output
