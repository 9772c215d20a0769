#!/bin/bash
# Without simrun: a kill in a checkpoint of MVCC mode, between the truncations of the logical log and of the WAL.
# Exits with 0 only if the next two starts fail.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
export PYTHONPATH=$here/build/lib
sql=(/usr/bin/python3 -c '
import sys, turso
db = turso.connect("db", isolation_level=None)
for statement in sys.argv[1:]:
    db.execute(statement).fetchall()')

"${sql[@]}" 'PRAGMA journal_mode = mvcc' 'CREATE TABLE t (a)'
strace -f -o /dev/null -P "$(pwd -P)/db.db-log" -e inject=fsync:signal=KILL:when=2 \
	"${sql[@]}" 'INSERT INTO t VALUES (1)' 'PRAGMA wal_checkpoint(TRUNCATE)' || true
for _ in 1 2; do
	"${sql[@]}" 'SELECT * FROM t' 2>&1 | grep 'DatabaseError: .*logical log header is missing'
done
