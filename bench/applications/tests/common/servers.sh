# shellcheck shell=bash
# Starts the stock servers, and waits until they answer. A run's changes to the current directory are private.
set -eu
export PYTHONPATH=$PWD:$PWD/lib PGHOST=127.0.0.1 PGUSER=postgres

start_redis() {
	start_redis_with --hz 10
}

start_redis_with() { # OPTION...
	SIMRUN_NODE=redis redis-server --appendonly yes --appendfsync always --loglevel warning "$@" &
	until redis-cli ping 2>/dev/null | grep -q PONG; do sleep 0.1; done
}

# The certificate is made in the run, so that it is valid at the virtual date.
make_certificate() {
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=redis \
		-addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem 2>/dev/null
}

await_port() { # PORT
	until (: <"/dev/tcp/127.0.0.1/$1") 2>/dev/null; do sleep 0.1; done
}

start_tls_redis() {
	make_certificate
	start_redis_with --tls-port 6380 --tls-cert-file cert.pem --tls-key-file key.pem --tls-auth-clients no
}

start_postgres() {
	local as=() bin
	bin=/usr/lib/postgresql/$(<pgdata/PG_VERSION)/bin
	[ $EUID != 0 ] || as=(setpriv --reuid postgres --regid postgres --clear-groups)
	SIMRUN_NODE=postgres "${as[@]}" "$bin/postgres" -D pgdata -h 127.0.0.1 -k '' -c shared_buffers=16MB &
	until "$bin/pg_isready" -q; do sleep 0.1; done
}
