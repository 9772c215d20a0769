#!/bin/bash
# Without simrun: shows that a first start rewrites the file of feature flags in place, and never syncs it.
# Then empties that file, as a power loss can. Exits with 0 if the node does not restart.
# shellcheck source-path=SCRIPTDIR source=native.bash
. "$(dirname "$0")/native.bash"
flags=$PWD/data/rabbit@localhost-feature_flags

start strace -D -f --seccomp-bpf -qq -o calls -P "$flags" -e trace=openat,fsync,fdatasync
crash
grep -c O_TRUNC calls
if grep sync calls; then exit 1; fi
: >"$flags"
start
grep -A2 'error:{case_clause,{ok,\[\]}}' server.log | grep -m1 try_to_read_enabled_feature_flags_list
