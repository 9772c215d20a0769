#!/bin/bash
# simrun doctor and a run under settings of the whole machine, one of which only a reboot undoes:
#
#   tests/host/vm/boot.sh tests/host/doctor/machine.sh
set -u
cd "$(dirname "$0")/../../.." || exit 1
if [ -z "${SIMRUN_VM-}" ]; then
	echo "$0 changes kernel settings; run it with tests/host/vm/boot.sh" >&2
	exit 1
fi
# shellcheck source=tests/host/doctor/agree.bash
. tests/host/doctor/agree.bash

set_kernel() { # SETTING VALUE
	echo "$2" >"/proc/sys/kernel/$1" || exit 1
}

set_kernel unprivileged_userns_clone 0
fails 'unprivileged_userns_clone=0, ordinary user' 'unshare.* sysctl kernel.unprivileged_userns_clone=1' "${as_user[@]}"
works 'unprivileged_userns_clone=0, root' env
set_kernel unprivileged_userns_clone 1

for scope in 0 1 2; do
	set_kernel yama/ptrace_scope "$scope"
	works "Yama scope $scope, root" env
	works "Yama scope $scope, ordinary user" "${as_user[@]}"
done
fails 'Yama scope 2, root without CAP_SYS_PTRACE' 'ptrace needs CAP_SYS_PTRACE' setpriv --bounding-set -sys_ptrace

busybox rmmod overlay || exit 1
fails 'no overlayfs' 'mount\(overlay\) .*modprobe overlay' env
busybox insmod /vm/overlay.ko || exit 1

set_kernel yama/ptrace_scope 3
fails 'Yama scope 3, root' 'ptrace is disabled by kernel.yama.ptrace_scope=3' env
fails 'Yama scope 3, ordinary user' 'ptrace is disabled by kernel.yama.ptrace_scope=3' "${as_user[@]}"
done_testing
