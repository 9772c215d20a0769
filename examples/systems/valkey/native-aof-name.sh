#!/bin/bash
# Without simrun: a rewrite is killed at its first sync of the directory. The manifest already lists the new file, whose name is then undone.
# Exits with 0 only if the next start fails.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
PATH=$here/build/conda/bin:$PATH
server=(valkey-server --bind 127.0.0.1 --appendonly yes --appendfsync always)

"${server[@]}" >log &
await 30 valkey-cli -e set key value
valkey-cli shutdown && wait
strace -fqqqy -P "$(pwd -P)/appendonlydir" -e trace=fsync,fdatasync -e inject=fsync,fdatasync:signal=KILL "${server[@]}" >log &
await 30 valkey-cli -e get key
valkey-cli bgrewriteaof || wait
grep 2.incr appendonlydir/appendonly.aof.manifest
rm appendonlydir/*.2.incr.aof
timeout 30 "${server[@]}" | grep 'Unable to obtain the AOF file'
