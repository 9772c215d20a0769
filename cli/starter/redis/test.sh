#!/bin/bash
# A test of an application with Redis and a worker. It passes as it is. Put your own programs into the steps below,
# and then run:
#
#   simrun -faults none -v ./test.sh    one run without faults, with every node's output
#   simrun hunt ./test.sh               look for bugs for a minute
#
# Files and ports are private to each run, and simrun stops the servers when this script ends.

# Repeats a command until it prints the expected text. Any request can fail under faults, so every step uses this.
await() { # EXPECTED MESSAGE COMMAND...
	local got
	for ((try = 0; try < ${tries:-150}; try++)); do
		got=$(timeout 10 "${@:3}" 2>&1) && [ "$got" = "$1" ] && return
		sleep 2
	done
	echo "expected '$1', but got '$got'"
	simrun fail "$2"
}

# 1. Start Redis. A dependency is not under test: it gets outages, delays and restarts, but no power losses.
cd "$(dirname "$0")" || exit
command -v redis-server >/dev/null || simrun inconclusive 'redis-server is not installed'
simrun start redis -dependency redis-server --dir "$(mktemp -d)" --appendonly yes --appendfsync always &
await PONG 'Redis did not start' redis-cli ping

# 2. Start your own programs. With -restart always, simrun starts the worker again when it exits, as a supervisor would.
simrun start worker -restart always -restart-delay 1s ./worker.sh &

# 3. Give them work. A request that failed may still have taken effect, so repeating it must do no harm.
for job in 1 2 3; do
	await OK 'a job could not be submitted' redis-cli eval "redis.call('sadd', 'jobs', $job); return 'OK'" 0
	sleep 1
done

# 4. Stop the faults, and check what your application promises.
simrun quiet 1h
tries=30 # a minute is enough without faults, and a run that fails ends sooner
await 3 'a job was never done' redis-cli scard 'done'
await 3 'a job was not counted exactly once' redis-cli get total
