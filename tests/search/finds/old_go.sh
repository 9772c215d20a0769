#!/usr/bin/env bash
# The stack of a failed syscall reaches the program's own code, also if Go 1.13 has built it, as it has etcd 3.4.16.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

# Makes etcd fail to create the file for its defragmentation, and checks the stack of that syscall.
check_stack() { # NAME ETCD
	local own='[.. | objects | .stack? | arrays | select(any(.function == "os.OpenFile")) | .[] | select(.own)]'

	exits 1 "$1: the run fails" simrun -seed 1 -q -panics fail \
		-fault 'disk-error:node=db,call=openat,path=db.tmp.*,when=1,scope=data' \
		sh -c "SIMRUN_NODE=db $2 --data-dir data & sleep 2; $prefix/bin/etcdctl defrag; $prefix/bin/etcdctl put a b; sleep 1"
	exits 1 "$1: it is shrunk" simrun shrink seed-1
	equal "$1: the innermost own frame is the caller in etcd" \
		"$(jq -r "$own | first | .function | split(\"/\") | last" .simrun/seed-1.shrunk/cause.json)" 'backend.(*backend).defrag'
}

prefix=$work/etcd
if command -v micromamba >/dev/null && micromamba create -q -y -p "$prefix" -c conda-forge etcd=3.4.16 >/dev/null; then
	check_stack 'with line tables' "$prefix/bin/etcd"
	objcopy --strip-debug "$prefix/bin/etcd" "$work/etcd-with-symbols"
	check_stack 'with only symbols' "$work/etcd-with-symbols"
else
	skip 'the stacks of Go 1.13' 'micromamba cannot install etcd 3.4.16'
fi
done_testing
