#!/bin/bash
# Without simrun: a worker loses its connection during its first check for stalled jobs. Exits with 0 only if it then
# reconnects and takes no job for 20 s, while a second worker takes the job.
# shellcheck source=examples/systems/lib/clients/native.bash
. "$(dirname "$0")/../lib/clients/native.bash"
succeeded() { [ "$(redis-cli scard bq:jobs:succeeded)" = 1 ]; }

start_redis_behind_proxy 'evalsha.*stallBlock'
node "$here/worker.js" &
await 30 sh -c 'redis-cli exists bq:jobs:stallBlock | grep 1'
NODE_PATH=$here/build/node_modules node -e "new (require('bee-queue'))('jobs').createJob({}).save().then(() => process.exit(0))"
sleep 20
kill -0 $!
if succeeded; then exit 1; fi
node "$here/worker.js" &
await 30 succeeded
