#!/bin/bash
# Without simrun: a start is killed at its first sync of the directory. CURRENT already names the new manifest, whose name is then undone.
# Exits with 0 only if the next start fails.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
serve() { strace -fqqq -e trace=bind -e inject=bind:signal=KILL "$here/build/server"; } # until it has opened the database

serve || true
old=$(cat data/CURRENT)
strace -fqqqy -P "$(pwd -P)/data" -e trace=fsync,fdatasync -e inject=fsync,fdatasync:signal=KILL "$here/build/server" || true
[ "$(cat data/CURRENT)" != "$old" ]
rm "data/$(cat data/CURRENT)"
serve 2>&1 | grep 'MANIFEST-[0-9]*: No such file'
