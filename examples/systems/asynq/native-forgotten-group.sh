#!/bin/bash
# Without simrun: the reply to the script that takes a group's tasks for aggregation is lost. Exits with 0 only if the
# tasks are not executed in 6 minutes, but are once the group's name is in the set of groups again.
# shellcheck source=examples/systems/lib/clients/native.bash
. "$(dirname "$0")/../lib/clients/native.bash"

start_redis_behind_proxy 'eval.*aggregation_sets' '^:1'
"$here/build/app" worker &
"$here/build/app" || true
grep 'a grouped task is never executed' verdict
redis-cli sadd 'asynq:{default}:groups' group >/dev/null
await 30 sh -c 'redis-cli smembers done | grep grouped'
