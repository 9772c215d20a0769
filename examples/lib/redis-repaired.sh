#!/bin/sh
# redis-repaired.sh DIRECTORY OPTION...: repairs the append-only file there, and starts Redis.
# A power loss before an fsync can leave zeros at the end of that file, and Redis then refuses to start.
manifest=$1/appendonlydir/appendonly.aof.manifest
[ ! -e "$manifest" ] || echo y | redis-check-aof --fix "$manifest" >/dev/null
exec redis-server --dir "$@"
