# shellcheck shell=bash
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
export PYTHONPATH=$here/build/lib
# Executes its arguments, and ends without the checkpoint of a shutdown.
sql=(/usr/bin/python3 -uc '
import os, sys, duckdb
db = duckdb.connect("db", config={"threads": 1})
for statement in sys.argv[1:]:
    print(db.execute(statement).fetchall())
os._exit(0)')

kill_at() { # SYSCALL FILE STATEMENT...
	! strace -qqqf -s 0 -P "$(pwd -P)/$2" -e trace=write,pwrite64,fsync,fdatasync -e "inject=$1:signal=KILL" "${sql[@]}" "${@:3}"
}

fails_with() { # REGEX
	for _ in 1 2; do "${sql[@]}" 'SELECT count(*) FROM t' 2>&1 | grep "$1"; done
}
