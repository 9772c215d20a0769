#!/bin/sh
# redis-repaired.sh DIRECTORY OPTION...: repairs the append-only file there, and starts Redis.
# A power loss before an fsync can leave zeros at the end of that file, and Redis then refuses to start.
# SYNC_LOG=1 also syncs the file, because Redis serves what it has loaded without a sync.
manifest=$1/appendonlydir/appendonly.aof.manifest
repair() { echo y | redis-check-aof --fix "$manifest" >/dev/null; }
[ ! -e "$manifest" ] || repair || repair # a disk error can interrupt the repair too
[ "${SYNC_LOG:-}" != 1 ] || [ ! -e "$manifest" ] || sync "$1"/appendonlydir/*.aof || exit
exec redis-server --dir "$@"
