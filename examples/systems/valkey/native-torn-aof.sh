#!/bin/bash
# Without simrun: a write is killed before its sync, and what it appended becomes zeros.
# Exits with 0 only if the next start fails.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
PATH=$here/build/conda/bin:$PATH
server=(valkey-server --bind 127.0.0.1 --appendonly yes --appendfsync always)
aof=$(pwd -P)/appendonlydir/appendonly.aof.1.incr.aof

strace -fqqq -P "$aof" -e trace=write,fdatasync -e inject=fdatasync:signal=KILL "${server[@]}" >log &
await 30 valkey-cli -e get key
valkey-cli set key value || wait
shred --exact --iterations 0 --zero "$aof"
timeout 30 "${server[@]}" | grep 'Bad file format'
