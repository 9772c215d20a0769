#!/bin/sh
# Starts the database, the provider, the API and the worker, and runs the tests. See README.md.
set -e
PATH=$PWD/.venv/bin:$(pg_config --bindir):$PATH
# Both ends give up on a silent connection. The database then releases its locks.
timeouts='keepalives_idle=10&keepalives_interval=5&tcp_user_timeout=30000&connect_timeout=10'
export PGOPTIONS='-c idle_in_transaction_session_timeout=30s'
export DATABASE_URL="postgresql://postgres@127.0.0.1:5433/postgres?$timeouts" PROVIDER_URL=http://127.0.0.1:9000
tmp=$(mktemp -d)
trap 'kill $pids; wait; rm -rf "$tmp"' EXIT

as=
if [ "$(id -u)" = 0 ]; then # PostgreSQL refuses to run as root
	chown postgres "$tmp"
	as='setpriv --reuid postgres --regid postgres --clear-groups'
fi
$as initdb -D "$tmp/pg" -U postgres -A trust >/dev/null
SIMRUN_NODE=db $as postgres -D "$tmp/pg" -p 5433 -k "$tmp" & pids=$!
until pg_isready -q -d "$DATABASE_URL"; do sleep 0.2; done
for try in $(seq 200); do # longer than any outage
	psql -q "$DATABASE_URL" -c 'select from products' >/dev/null 2>&1 && break
	psql -q "$DATABASE_URL" -v ON_ERROR_STOP=1 --single-transaction -f schema.sql || sleep 1
	[ "$try" != 200 ]
done

SIMRUN_NODE=provider python provider.py "$tmp/ledger" & pids="$pids $!"
SIMRUN_NODE=api uvicorn api:app --port 8000 & pids="$pids $!"
SIMRUN_NODE=worker python worker.py & pids="$pids $!"
until curl -sf http://127.0.0.1:8000/health >/dev/null; do sleep 0.2; done

pytest -q -x --tb=short test_orders.py
