#!/bin/bash
# Without simrun: the first run after --resync is killed. Exits with 0 only if runs still fail after its lock has expired.
# With MODE=control, the second run is killed instead.
# shellcheck source=examples/systems/rclone/native.bash
. "$(dirname "$0")/native.bash"

[ "${MODE-}" != control ] || "${bisync[@]}"
echo text >one/new
strace -f -o trace -P "$dir/one/new" -e inject=openat:signal=KILL "${bisync[@]}" || true
sleep 125
keeps_failing 'cannot find prior Path1 or Path2 listings'
