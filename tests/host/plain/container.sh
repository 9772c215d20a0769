#!/usr/bin/env bash
# Runs a command as a default Docker container would, in a throwaway overlay of this machine. It needs root.
#
#   tests/host/plain/container.sh [OPTION...] COMMAND...
#
#   -user           as user 1000 without capabilities; default: root with Docker's
#   -no-filter      without the allowlist of confine.c, as in a default pod
#   -no-landlock    the allowlist refuses Landlock too
#   -old            it also refuses what Docker 20.10 does, such as process_vm_readv; give it after -no-landlock
#   -setup SCRIPT   shell code that runs in the container first, with all privileges
#
# No mount of the host is in it, so only the command's output leaves it. The current directory is a mount of its own, like
# a project that is given with -v. /proc is masked, /dev/shm is small and executes nothing, and the network has only lo.
# AppArmor and cgroups are not imitated.
set -eu
here=$(cd "$(dirname "$0")" && pwd)

if [ "${1-}" != -inside ]; then
	layers=$(mktemp -d /var/tmp/simrun-container-XXXXXX)
	trap 'rm -rf --one-file-system "$layers"' EXIT
	cc -o "$layers/confine" "$here/confine.c" -lseccomp
	unshare --mount --pid --net --ipc --uts --fork --kill-child "$0" -inside "$layers" "$@"
	exit
fi

layers=$2 setup=: confine=(/.confine)
caps=chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,+setfcap,+net_bind_service,+net_raw,+sys_chroot,+mknod,+audit_write
identity=(--bounding-set "-all,+$caps")
shift 2
while [[ $1 = -* ]]; do
	case $1 in
	-user) identity=(--bounding-set -all --reuid 1000 --regid 1000 --clear-groups env HOME=/tmp) ;;
	-no-filter) confine=() ;;
	-no-landlock | -old) confine+=("$1") ;;
	-setup) setup=$2 && shift ;;
	*) echo "container.sh: unknown option $1" >&2 && exit 125 ;;
	esac
	shift
done

# Changes go to a disk if they can, because a disk reuses inode numbers and a tmpfs does not.
root=$layers/root changes=$layers/changes
mkdir "$root" "$changes"
[ "$(stat -f -c %T "$changes")" != overlayfs ] || mount -t tmpfs changes "$changes"

overlay() { # DIRECTORY
	local own
	own=$(mktemp -d -p "$changes")
	mkdir -p "$own/upper" "$own/work" "$root$1"
	chown --reference="$1" "$own/upper"
	chmod --reference="$1" "$own/upper"
	mount -t overlay -o "volatile,xino=auto,index=off,lowerdir=$1,upperdir=$own/upper,workdir=$own/work" overlay "$root$1"
}

make_dev() {
	local node name major minor
	mount -t tmpfs -o mode=755,size=64m dev dev
	for node in null:1:3 zero:1:5 full:1:7 random:1:8 urandom:1:9 tty:5:0; do
		IFS=: read -r name major minor <<<"$node"
		mknod -m 666 "dev/$name" c "$major" "$minor"
	done
	mkdir dev/pts dev/shm dev/mqueue
	mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
	mount -t tmpfs -o size=64m,noexec,nosuid,nodev shm dev/shm
	ln -s pts/ptmx /proc/self/fd dev/
	for node in 0:stdin 1:stdout 2:stderr; do ln -s "/proc/self/fd/${node%:*}" "dev/${node#*:}"; done
}

make_proc() {
	local path
	mount -t proc proc proc
	mount -t sysfs -o ro sysfs sys
	for path in proc/{bus,fs,irq,sys,sysrq-trigger}; do [ ! -e "$path" ] || mount --bind -o ro "$path" "$path"; done
	for path in proc/{kcore,keys,timer_list,interrupts}; do [ ! -e "$path" ] || mount --bind dev/null "$path"; done
}

start=$PWD
for dir in / "$(stat -c %m /tmp)" "$(stat -c %m "$here")" "$start"; do
	mountpoint -q "$root$dir" || overlay "$dir"
done
cd "$root"
make_dev
make_proc
cp "$layers/confine" .confine
for file in etc/hosts etc/resolv.conf; do
	cp --remove-destination "/$file" "$file" 2>/dev/null && mount --bind "$file" "$file"
done
touch .dockerenv
ip link set lo up
mkdir .host
pivot_root . .host
umount -l /.host
cd "$start"
eval "$setup"
# This shell stays as pid 1, and reaps orphans.
"${confine[@]}" setpriv --inh-caps -all "${identity[@]}" "$@"
exit
