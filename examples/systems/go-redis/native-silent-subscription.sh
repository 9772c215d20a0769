#!/bin/bash
# Without simrun: a proxy stops forwarding to a subscriber, and keeps its connection open. Exits with 0 only if the
# subscription receives nothing for 3 minutes, although a new one does.
# shellcheck source=examples/systems/lib/clients/native.bash
. "$(dirname "$0")/../lib/clients/native.bash"

SILENT=1 start_redis_behind_proxy . update
"$here/build/app" || true
grep 'only a new subscription receives messages' verdict
