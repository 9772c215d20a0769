#!/bin/bash
# Without simrun: strace shows that no sync of the data directory follows the rename of binlog.index, although a commit is acknowledged.
# The script kills the server at once, and undoes that rename. Exits with 0 only if recovery then rolls the commit back.
# With MODE=control, the rename stays.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
cp -a "$here/data/db" db
db=$(pwd -P)/db

start() { # [WRAPPER...]
	: >log
	"$@" "$here/build/conda/bin/mysqld" --defaults-file="$here/build/my.cnf" --datadir="$db" --pid-file=pid >>log 2>&1 &
	await 120 grep -q 'ready for connections' log
}
stop() { kill "-$1" "$(cat db/pid)" && wait; } # SIGNAL
transaction() { echo "{\"type\":\"txn\",\"msg_id\":1,\"txn\":[$1]}" | SIMRUN_TARGET=7001 "$here/build/client"; }

start
transaction '["append",0,1]' | grep txn_ok
stop TERM
cp db/binlog.index old-index

start strace --seccomp-bpf -fqqy -o calls -e trace=fsync,fdatasync,syncfs,sync,rename
sleep 3 # until background work has ended, which would write the redo log
transaction '["append",0,2]' | grep txn_ok
stop KILL
grep 'rename(.*binlog.index"' calls
if sed '1,/rename(.*binlog.index"/d' calls | grep -E " sync(fs)?\(|<$db>"; then exit 1; fi

[ "${MODE-}" = control ] || cp old-index db/binlog.index
start
transaction '["r",0,null]' | grep -F '[1]'
