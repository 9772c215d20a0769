#!/bin/sh
# The entry point of the Redis image. A power loss before an fsync can leave zeros in the log, and Redis then refuses to start.
manifest=/data/appendonlydir/appendonly.aof.manifest
repair() { echo y | redis-check-aof --fix $manifest; }
[ ! -e $manifest ] || repair || repair # a disk error can interrupt the repair too
exec "$@"
