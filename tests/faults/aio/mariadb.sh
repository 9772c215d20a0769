#!/usr/bin/env bash
# A driver: commits rows while the node db may lose power. Every acknowledged row must then be there, and intact.
set -u
SIMRUN_NODE=db mariadbd --no-defaults --user="$(id -un)" --datadir="$PWD/db" --tmpdir="$PWD/tmp" --port=3306 \
	--socket="$PWD/tmp/sock" --log-error="$PWD/tmp/log" --skip-grant-tables --innodb-flush-method=O_DIRECT \
	--innodb-buffer-pool-size=16M --innodb-log-file-size=4M --innodb-max-dirty-pages-pct=0 &
sql() { mariadb --no-defaults -h 127.0.0.1 -BNn "$@" 2>error; }
await_server() {
	for _ in {1..20}; do
		sleep 0.5
		! sql -e 'do 1' || return 0
	done
	cat error tmp/log*
	exit 1
}

await_server
sql -e 'create database d; create table d.t(id int primary key, body blob) engine=innodb' || exit 1
simrun setup-complete
for round in {1..6}; do
	for id in "$round"{10..39}; do
		echo "insert into d.t values($id, repeat(md5($id), 100)); select $id; do sleep(0.05);"
	done | sql >>acknowledged
	await_server
done
simrun quiet 1h
await_server
sql -e 'select id from d.t where body = repeat(md5(id), 100) order by id' >present || cat error
lost=$(comm -23 acknowledged present | wc -l)
echo "$(wc -l <acknowledged) commits, $lost lost"
[ "$lost" = 0 ] && sql -e 'check table d.t' | grep -q 'OK$'
