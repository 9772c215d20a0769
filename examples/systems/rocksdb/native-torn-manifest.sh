#!/bin/bash
# Without simrun: a flush is killed before it syncs the manifest, and the last bytes of its record become zeros.
# Exits with 0 only if the next start fails. MODE=control cuts those bytes off instead.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"

"$here/build/server" &
await 30 bash -c ': </dev/tcp/127.0.0.1/7001'
manifest=$(pwd -P)/data/$(cat data/CURRENT)
strace -f -p $! -P "$manifest" -e trace=write,fdatasync -e inject=fdatasync:signal=KILL 2>trace &
await 30 grep attached trace
exec 3<>/dev/tcp/127.0.0.1/7001
(while printf '{"type":"write","msg_id":1,"key":1,"value":"%09999d"}\n' 0 && read -r; do :; done) <&3 >&3 || true
wait
grep -E 'write|fdatasync' trace
truncate -s -10 "$manifest"
[ "${MODE-}" = control ] || truncate -s +10 "$manifest"
timeout 10 "$here/build/server" 2>&1 | grep 'checksum mismatch'
