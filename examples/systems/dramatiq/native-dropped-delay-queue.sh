#!/bin/bash
# Without simrun: Redis restarts while a worker holds a delayed message. Exits with 0 only if that message is 50 s
# overdue while a later one is processed, and is processed after a restart of the worker.
# shellcheck source=examples/systems/lib/clients/native.bash
. "$(dirname "$0")/../lib/clients/native.bash"
send() { /usr/bin/python3 -c "import jobs; jobs.actor.send_with_options(args=($1, False), delay=$2)"; }
is_done() { [ "$(redis-cli sismember 'done' "$1")" = 1 ]; }
start_worker() {
	/usr/bin/python3 -m dramatiq jobs --processes 1 --threads 2 &
	worker=$!
}

start_redis 6379
start_worker
send 1 10000
await 30 sh -c 'redis-cli keys "*__acks__*.DQ" | grep DQ'
redis-cli shutdown
sleep 2
start_redis 6379
send 2 1000
sleep 60
if is_done 2 && ! is_done 1; then stranded=1; fi
kill $worker && wait $worker
start_worker
(await 60 is_done 1) || stranded=
kill $worker && wait $worker
[ -n "${stranded-}" ]
