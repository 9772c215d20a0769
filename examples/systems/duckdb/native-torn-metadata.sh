#!/bin/bash
# Without simrun: a checkpoint overwrites the metadata block of the previous one. It is killed before its sync, and one page is undone.
# Exits with 0 only if the database no longer opens. MODE=control undoes nothing.
# shellcheck source-path=SCRIPTDIR source=native.bash
. "$(dirname "$0")/native.bash"

"${sql[@]}" 'CREATE TABLE t AS SELECT 1 AS a' CHECKPOINT
cp db old
kill_at fdatasync db 'INSERT INTO t VALUES (2)' CHECKPOINT
[ "${MODE-}" = control ] || dd if=old of=db bs=4096 skip=3 seek=3 count=1 conv=notrunc status=none
fails_with 'Corrupt database file: .* at location 12288'
