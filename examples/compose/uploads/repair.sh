#!/bin/sh
# The entry point of the Redis image. A power loss before an fsync can leave zeros in the log, and Redis then refuses to start.
manifest=/data/appendonlydir/appendonly.aof.manifest
[ ! -e $manifest ] || echo y | redis-check-aof --fix $manifest
exec "$@"
