#!/bin/bash
# Without simrun: a replica is killed at its first sync of the directory after a full resynchronization.
# The manifest already lists the received file, whose move is then undone. Exits with 0 only if the next start fails.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
PATH=$here/build/conda/bin:$PATH
server=(valkey-server --bind 127.0.0.1 --appendonly yes --appendfsync always)

"${server[@]}" >log &
await 30 valkey-cli -e get key
valkey-cli shutdown && wait
mkdir primary
valkey-server --bind 127.0.0.1 --port 7001 --dir primary --repl-diskless-sync-delay 0 >primary/log &
strace -fqqqy -P "$(pwd -P)/appendonlydir" -e trace=fsync,fdatasync -e inject=fsync,fdatasync:signal=KILL \
	"${server[@]}" --replicaof 127.0.0.1 7001 >log || true
grep 2.base appendonlydir/appendonly.aof.manifest
mv appendonlydir/*.2.base.rdb dump.rdb
timeout 30 "${server[@]}" | grep 'Unable to obtain the AOF file'
