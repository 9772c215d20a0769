#!/bin/bash
# Without simrun: a kill between the creation of the socket's lock file and the write of the process id.
# Exits with 0 only if the next two starts fail.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
cp -a "$here/data/db" db
db=$(pwd -P)/db
server=("$here/build/conda/bin/mysqld" --defaults-file="$here/build/my.cnf" --datadir="$db")

strace -fqqq -P "$db/socket.lock" -e trace=write -e inject=write:signal=KILL "${server[@]}" >log 2>&1 || true
for _ in 1 2; do
	timeout 60 "${server[@]}" 2>&1 | grep 'Unix socket lock file is empty'
done
