#!/bin/bash
# Without simrun: a commit is killed before its sync, and the pages that it appended to the WAL become zeros.
# Exits with 0 only if the database no longer opens. MODE=control cuts those pages off instead.
# shellcheck source-path=SCRIPTDIR source=native.bash
. "$(dirname "$0")/native.bash"

"${sql[@]}" "CREATE TABLE t AS SELECT 'x' AS a"
kill_at fdatasync db.wal "INSERT INTO t VALUES (repeat('y', 10000))"
size=$(stat -c %s db.wal)
truncate -s 4096 db.wal
[ "${MODE-}" = control ] || truncate -s "$size" db.wal
fails_with 'Corrupt WAL file'
