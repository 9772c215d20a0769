#!/bin/bash
# Without simrun: a kill in a checkpoint, before it writes the manifest.
# Exits with 0 only if that loses the row that was committed since the previous checkpoint.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
export PYTHONPATH=$here/build/lib
sql=(/usr/bin/python3 -c '
import os, stoolap, sys
db = stoolap.Database.open(f"file://{os.getcwd()}/data?sync_mode=full")
for statement in sys.argv[1:]:
    db.exec(statement)
    print(*sorted(row["id"] for row in db.query("SELECT id FROM t")), flush=True)
os._exit(0)')

"${sql[@]}" 'CREATE TABLE t (id INTEGER PRIMARY KEY)' 'INSERT INTO t VALUES (1)' >/dev/null
"${sql[@]}" 'PRAGMA checkpoint' >/dev/null
before=$(strace -f -o /dev/null -P "$(pwd -P)/data/volumes/t/manifest.manifest.tmp" -e inject=openat:signal=KILL \
	"${sql[@]}" 'INSERT INTO t VALUES (2)' 'PRAGMA checkpoint' || true)
after=$("${sql[@]}" 'SELECT 1')
echo "rows before the kill: $before; after it: $after"
[ "$before" = '1 2' ] && [ "$after" = 1 ]
