# shellcheck shell=bash
# Further functions for the install.bash of a job queue, a pool or a client.

npm_packages() { # NAME@VERSION...
	need node npm
	npm install --prefix build --loglevel error --no-audit --no-fund --ignore-scripts --save-exact "$@"
}

python_packages() { # NAME==VERSION...
	need /usr/bin/python3 # the one on the guests' PATH
	/usr/bin/python3 -m pip install -q --disable-pip-version-check --root-user-action ignore --target build/lib "$@"
}

python_sdk() {
	cp -r ../../../sdk/python/src/simrun build/lib/
	/usr/bin/python3 -m compileall -q build/lib/simrun
}

postgres_cluster() { # SQL
	local versions=(/usr/lib/postgresql/*)
	need "${versions[-1]}/bin/initdb"
	ln -s "${versions[-1]}/bin" build/pg
	[ "$(id -u)" != 0 ] || chown nobody data
	../postgres/unprivileged.sh build/pg/initdb -D data/pg -U postgres -A trust -E UTF8 --no-locale -N --wal-segsize 1 >/dev/null
	../postgres/unprivileged.sh build/pg/postgres --single -D data/pg postgres <<<"$1" >build/log 2>&1
	printf '%s\n' "listen_addresses='127.0.0.1'" "unix_socket_directories=''" shared_buffers=1MB autovacuum=off \
		recovery_init_sync_method=syncfs >>data/pg/postgresql.conf
}
