#!/bin/bash
# Without simrun: the request that enqueues a retry is lost. Exits with 0 only if Redis then has no copy of the message.
# shellcheck source=examples/systems/lib/clients/native.bash
. "$(dirname "$0")/../lib/clients/native.bash"

start_redis_behind_proxy 'enqueue.*"retries"'
/usr/bin/python3 -m dramatiq jobs --processes 1 --threads 2 &
/usr/bin/python3 "$here/client.py" || true
kill $! && wait $!
grep 'a message is gone' verdict
