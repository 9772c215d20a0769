#!/bin/bash
# simrun doctor and a run agree on hosts that lack something, nothing hangs, and both name the cause and the remedy.
#
#   tests/host/doctor/run.sh [long]        long: every syscall, with every kind of refusal, as root and as an ordinary user
#
# Settings of the whole machine are in tests/host/doctor/machine.sh, which runs in a virtual machine.
set -u
cd "$(dirname "$0")/../../.." || exit 1
# shellcheck source=tests/host/doctor/agree.bash
. tests/host/doctor/agree.bash

needed=(unshare mount mount_setattr pivot_root open_tree move_mount personality ptrace seccomp pidfd_open pidfd_getfd
	process_vm_readv process_vm_writev memfd_create prctl capset openat2 faccessat2 kill wait4 poll)
also_needed=(clone close_range statx tgkill setitimer signalfd4 pipe2 mkdir chdir fchdir symlink utimensat getppid dup2 fcntl ioctl
	ftruncate pwrite64 getdents64 readlinkat rt_sigaction nanosleep clock_gettime)
optional=(clone3 userfaultfd rseq sched_setaffinity sched_getaffinity)

refusals() { # WHO ACTION SYSCALL...
	local who=$1 action=$2 syscall prefix=()
	shift 2
	[ "$who" = 'this user' ] || prefix=("${as_user[@]}")
	for syscall; do
		fails "$who, $syscall gives $action" "$syscall\b.* seccomp filter: .*seccomp=unconfined" \
			"${prefix[@]}" ./refuse "$action" "$syscall"
	done
}

every_refusal() { # WHO
	refusals "$1" EPERM "${needed[@]}" "${also_needed[@]}"
	refusals "$1" ENOSYS "${needed[@]}" "${also_needed[@]}"
	refusals "$1" KILL unshare mount pivot_root open_tree personality ptrace seccomp pidfd_getfd process_vm_readv openat2
}

# The command gets a user namespace of its own, in which it is no root and the limit is 0.
with_no_namespaces() { # KIND
	# shellcheck disable=SC2016
	fails "no $1 namespaces" "unshare.* sysctl user.max_$1_namespaces=" unshare --map-user 1000 --map-group 1000 --keep-caps \
		sh -c 'echo 0 >"/proc/sys/user/max_$0_namespaces" && exec setpriv --inh-caps -all --ambient-caps -all "$@"' "$1"
}

plain_host() {
	works 'this host' env
	clean 'doctor keeps its lines' "$(awk '/^OK/ { print $2 }' <<<"$doctor" | head -n 8 |
		diff - <(printf '%s\n' kernel cpus seccomp ptrace tsc vdso namespaces overlayfs))"
	mkdir empty
	clean 'doctor writes no file' "$(cd empty && GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary ../simrun doctor >/dev/null && ls -A)"
	fails 'too few descriptors' '.*ulimit -n' prlimit --nofile=10
	works 'root in a user namespace' unshare -r
	works 'SIGCHLD is ignored' env --ignore-signal=CHLD
}

filters() {
	local syscall
	refusals 'this user' EPERM "${needed[@]}"
	refusals 'this user' ENOSYS pivot_root pidfd_getfd openat2
	refusals 'this user' KILL pivot_root pidfd_getfd
	for syscall in "${optional[@]}"; do
		works "$syscall gives ENOSYS" ./refuse ENOSYS "$syscall"
	done
	fails 'only PR_SET_TSC is refused' 'prctl\(PR_SET_TSC\) .*seccomp' ./refuse EPERM prctl=26
	fails 'the kernel lacks PR_SET_TSC' 'prctl\(PR_SET_TSC\) is not supported: use .*Linux' ./refuse EINVAL prctl=26
	fails 'only PR_CAPBSET_DROP is refused' 'prctl\(PR_CAPBSET_DROP\) .*seccomp' ./refuse EPERM prctl=24
	fails 'another seccomp listener' 'seccomp allows only one listener' ./refuse LISTEN acct
}

# Docker's default capabilities, and what its default seccomp profile refuses of simrun's syscalls.
docker() {
	local caps=-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,+net_bind_service,+net_raw,+sys_chroot
	local always='pivot_root,personality&0x40000' admin=unshare,mount,umount2,open_tree,move_mount,mount_setattr,fsopen
	local container=(./imitate.sh 'container,masked-proc' setpriv --bounding-set)
	caps+=,+mknod,+audit_write,+setfcap

	fails 'Docker' '.* seccomp filter: .*seccomp=unconfined' "${container[@]}" "$caps" ./refuse EPERM "$always,$admin,pidfd_getfd"
	fails 'Docker without seccomp' 'unshare.* needs CAP_SYS_ADMIN: .*--cap-add SYS_ADMIN' "${container[@]}" "$caps"
	fails 'Docker with SYS_ADMIN and SYS_PTRACE' 'pivot_root .*seccomp=unconfined' \
		"${container[@]}" "$caps,+sys_admin,+sys_ptrace" ./refuse EPERM "$always"
	works 'Docker with SYS_ADMIN, without seccomp' "${container[@]}" "$caps,+sys_admin"
	fails 'Docker with SYS_ADMIN, without SYS_CHROOT' 'capset needs CAP_SYS_CHROOT' "${container[@]}" "$caps,+sys_admin,-sys_chroot"
	fails 'Docker without seccomp, ordinary user' 'mount\(proc\) .*systempaths=unconfined' \
		"${container[@]}" "$caps" "${as_user[@]}"
	"${as_user[@]}" ./simrun -faults none false >/dev/null 2>&1
	run=$(./imitate.sh masked-proc ./simrun replay seed-1 2>&1)
	if [[ $run = *'mask parts of it; use -sandbox plain'* ]]; then
		ok "a masked /proc: root's replay of another user's run names the plain sandbox"
	else
		not_ok "a masked /proc: root's replay of another user's run names the plain sandbox" "$run"
	fi
	rm -rf .simrun
	works 'Docker without seccomp and masks, ordinary user' ./imitate.sh container setpriv --bounding-set "$caps" "${as_user[@]}"
}

other_hosts() {
	works 'an ordinary user' "${as_user[@]}"
	fails 'Ubuntu 24.04' 'unshare.* sysctl kernel.apparmor_restrict_unprivileged_userns=0' \
		./imitate.sh ubuntu-sysctl "${as_user[@]}" ./refuse EPERM 'unshare&0x20000'
	fails 'a syscall that no check makes' 'simrun runs under a seccomp filter' ./refuse EPERM chown,fchown,lchown,fchownat
	fails 'chroot' 'mount.* in a chroot: .*pivot_root' ./imitate.sh chroot
	fails 'chroot, ordinary user' 'unshare.* in a chroot: .*pivot_root' ./imitate.sh chroot "${as_user[@]}"
	fails 'no /proc' '/proc/self is missing: mount -t proc' ./imitate.sh no-proc
	fails 'the /proc of another PID namespace' '/proc/self belongs to another PID namespace' unshare -pf
	works 'a PID namespace with its own /proc' unshare -pf --mount-proc
}

if [ "${1-}" = long ]; then
	every_refusal 'this user'
	for kind in mnt pid ipc uts; do
		with_no_namespaces "$kind"
	done
else
	plain_host
	filters
	with_no_namespaces user
	with_no_namespaces net
fi
if [ "$(id -u)" != 0 ]; then
	skip 'other users, containers and chroots' 'needs root'
elif [ "${1-}" = long ]; then
	every_refusal 'an ordinary user'
else
	docker
	other_hosts
fi
done_testing
