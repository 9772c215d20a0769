#!/bin/bash
# Without simrun: a run without changes gets SIGINT while it rewrites a listing, which strace makes slow.
# Exits with 0 only if it reports a graceful shutdown, and later runs fail.
# shellcheck source=examples/systems/rclone/native.bash
. "$(dirname "$0")/native.bash"

"${bisync[@]}"
listing=$(echo "$dir"/state/*.path2.lst)
strace -D -f -o trace -P "$listing" -e inject=openat:delay_exit=3s "${bisync[@]}" 2>log &
await 60 test ! -s "$listing"
kill -INT $!
wait $! || true
grep 'Graceful shutdown completed successfully' log
keeps_failing 'empty prior Path2 listing'
