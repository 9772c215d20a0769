#!/bin/bash
# Without simrun: strace shows that LMDB syncs neither a new file's first pages nor, even at a commit, its name. Those pages then become zeros.
# Exits with 0 only if both versions reject that file.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
export PYTHONPATH=$here/build/lib
syncs() { # MAJOR DIRECTORY [STATEMENT]
	strace -qqy -e trace=fsync,fdatasync,msync,syncfs,sync /usr/bin/python3 -c "import lmdb, os
db = lmdb.open('$2', lib_version=$1)
${3-}
os._exit(0)" 2>&1
}

for major in 0 1; do
	[ "$(syncs $major used$major 'with db.begin(write=True) as txn: txn.put(b"k", b"v")' | grep -o '[^/]*>' | sort -u)" = 'data.mdb>' ]
	[ -z "$(syncs $major new$major)" ]
	head -c 8192 /dev/zero >new$major/data.mdb
	syncs $major new$major | grep MDB_INVALID
done
