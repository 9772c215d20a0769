#!/bin/bash
# Without simrun: the reply to a fetch is lost. Exits with 0 only if its message is not delivered in 90 s.
# shellcheck source=examples/systems/lib/clients/native.bash
. "$(dirname "$0")/../lib/clients/native.bash"

start_redis_behind_proxy fetch actor_name
/usr/bin/python3 -m dramatiq jobs --processes 1 --threads 2 &
/usr/bin/python3 "$here/client.py" || true
kill $! && wait $!
grep 'a message stays unacknowledged' verdict
