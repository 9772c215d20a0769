#!/bin/bash
# Without simrun: strace shows that Chroma saves its vector index without a sync. After a kill, the script puts the old files back.
# Exits with 0 only if an acknowledged vector is then lost. With MODE=control, the new files stay.
# shellcheck source-path=SCRIPTDIR source=native.bash
. "$(dirname "$0")/native.bash"

cp -a "$index" old
start --seccomp-bpf -e trace=write,fsync,fdatasync,syncfs,sync
[ "$(write_twenty | grep -c write_ok)" = 20 ]
crash
grep -q "write(.*$index/index_metadata.pickle" calls
if grep -E " sync(fs)?\(|sync\(.*$index" calls; then exit 1; fi

[ "${MODE-}" = control ] || cp old/* "$index"
start
get 1 | grep "Error finding id"
