#!/bin/bash
# Without simrun: a run is killed before it writes its lock file. Exits with 0 only if the lock outlasts --max-lock.
# shellcheck source=examples/systems/rclone/native.bash
. "$(dirname "$0")/native.bash"

"${bisync[@]}"
listing=$(echo "$dir"/state/*.path1.lst)
strace -f -o trace -P "${listing%.path1.lst}.lck" -e inject=write:signal=KILL "${bisync[@]}" || true
sleep 125
keeps_failing 'prior lock file found'
