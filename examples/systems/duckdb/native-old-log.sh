#!/bin/bash
# Without simrun: strace shows that DuckDB never syncs its directory, and then the removal of a WAL is undone.
# Exits with 0 only if the database no longer opens.
# shellcheck source-path=SCRIPTDIR source=native.bash
. "$(dirname "$0")/native.bash"

traced=(strace -qqqfyA -o trace -e 'trace=fsync,fdatasync,syncfs,sync,unlink' "${sql[@]}")
"${traced[@]}" 'CREATE TABLE t AS SELECT 1 AS a'
ln db.wal removed
"${traced[@]}" CHECKPOINT "SET checkpoint_threshold = '1KB'" 'INSERT INTO t FROM range(1000)'
cat trace
if grep sync trace | grep -v '/db[.a-z]*>'; then exit 1; fi
mv removed db.wal
fails_with 'WAL checkpoint iteration does not match'
