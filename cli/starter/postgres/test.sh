#!/bin/bash
# A test of an application with PostgreSQL and a worker. It passes as it is. Put your own programs into the steps below,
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

# 1. Start PostgreSQL. A dependency is not under test: it gets outages, delays and restarts, but no power losses.
cd "$(dirname "$0")" || exit
for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done # where Debian keeps the server
command -v initdb >/dev/null || simrun inconclusive 'the PostgreSQL server is not installed'
data=$(mktemp -d) as=()
if [ "$EUID" = 0 ]; then # PostgreSQL refuses to run as root
	chown postgres "$data"
	as=(setpriv --reuid postgres --regid postgres --clear-groups)
fi
"${as[@]}" env -C / initdb -D "$data" -U postgres -A trust --no-locale --wal-segsize 1 --no-sync >/dev/null || exit
# The node removes postmaster.pid, because a crash during start-up can leave it empty, and the server then refuses to start.
# shellcheck disable=SC2016 # the inner shell expands these
simrun start postgres -dependency -stop-signal SIGINT "${as[@]}" sh -c 'cd "$0" && rm -f postmaster.pid && exec "$@"' "$data" \
	postgres -D "$data" -k '' -h 127.0.0.1 -c shared_buffers=1MB -c autovacuum=off -c recovery_init_sync_method=syncfs &
export PGHOST=127.0.0.1 PGUSER=postgres
await '' 'PostgreSQL did not start' psql -XAqtc 'SET client_min_messages = error;
	CREATE TABLE IF NOT EXISTS jobs (id int PRIMARY KEY, done bool DEFAULT false);
	CREATE TABLE IF NOT EXISTS counted (job int)'

# 2. Start your own programs. With -restart always, simrun starts the worker again when it exits, as a supervisor would.
simrun start worker -restart always -restart-delay 1s ./worker.sh &

# 3. Give them work. A request that failed may still have taken effect, so repeating it must do no harm.
for job in 1 2 3; do
	await '' 'a job could not be submitted' psql -XAqtc "INSERT INTO jobs VALUES ($job) ON CONFLICT DO NOTHING"
	sleep 1
done

# 4. Stop the faults, and check what your application promises.
simrun quiet 1h
tries=30 # a minute is enough without faults, and a run that fails ends sooner
await 3 'a job was never done' psql -XAqtc 'SELECT count(*) FROM jobs WHERE done'
await 3 'a job was not counted exactly once' psql -XAqtc 'SELECT count(*) FROM counted'
