#!/bin/bash
# Without simrun: a commit is killed between the truncation of its journal and the sync. A reader syncs nothing, and sees the row.
# Exits with 0 only if the row is gone once the truncation is undone.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
sql=(env "LD_LIBRARY_PATH=$here/build/conda/lib" /usr/bin/python3 -c '
import sqlite3, sys
db = sqlite3.connect("db", isolation_level=None)
db.executescript("PRAGMA synchronous = EXTRA; PRAGMA journal_mode = truncate")
print(db.execute(sys.argv[1]).fetchall())')

"${sql[@]}" 'CREATE TABLE t (a)'
strace -e trace=ftruncate -e inject=ftruncate:signal=KILL "${sql[@]}" 'INSERT INTO t VALUES (1)' || true
cp db-journal whole && truncate -s 0 db-journal # the script makes the killed syscall, to keep a copy
[ "$(strace -qq -e trace=fsync,fdatasync "${sql[@]}" 'SELECT a FROM t' 2>&1)" = '[(1,)]' ]
cp whole db-journal
[ "$("${sql[@]}" 'SELECT a FROM t')" = '[]' ]
