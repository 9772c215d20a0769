#!/bin/bash
# Runs a command in a private mount namespace that resembles some host. Needs root; the current directory stays visible.
#
#   imitate.sh SETTING[,SETTING...] COMMAND...
set -eu
if [ "$1" != inside ]; then
	exec unshare -m --propagation private "$0" inside "$@"
fi
settings=$2
shift 2
here=$PWD

scratch() {
	mkdir -p scratch
	mount -t tmpfs -o mode=755 scratch scratch
}

# A small root file system with the host's /usr.
fill_root() { # DIR
	mkdir -p "$1"/{usr,proc,dev} "$1$here"
	for link in bin sbin lib lib64; do
		ln -s "usr/$link" "$1/$link"
	done
	chmod 777 "$1$here"
	cp simrun refuse "$1$here/"
}

for setting in ${settings//,/ }; do
	case $setting in
	container) # the root is an overlay, as in Docker
		scratch
		mkdir -p scratch/{image,upper,work,root}
		fill_root scratch/image
		mount -t overlay -o lowerdir=scratch/image,upperdir=scratch/upper,workdir=scratch/work overlay scratch/root
		mount --bind -o ro /usr scratch/root/usr
		mount -t proc proc scratch/root/proc
		mount --rbind /dev scratch/root/dev
		mkdir scratch/root/old
		cd scratch/root
		pivot_root . old
		umount -l /old
		cd "$here"
		;;
	masked-proc)
		mount --bind -o ro /proc/sys /proc/sys
		mount --bind /dev/null /proc/cmdline
		;;
	no-proc) mount -t tmpfs empty /proc ;;
	ubuntu-sysctl) # only the file: the caller imitates its effect with a seccomp filter
		mount -t tmpfs sysctl /proc/sys/kernel
		echo 1 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
		;;
	chroot)
		scratch
		fill_root scratch/root
		mount --bind -o ro /usr scratch/root/usr
		mount -t proc proc scratch/root/proc
		set -- chroot scratch/root env -C "$here" "$@"
		;;
	*)
		echo "imitate.sh: unknown setting $setting" >&2
		exit 99
		;;
	esac
done
exec "$@"
