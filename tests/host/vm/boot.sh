#!/bin/bash
# Runs a command in a copy of this checkout under Debian's own kernel in QEMU. Output and exit status are the command's;
# status 125 means that the virtual machine failed, 124 that it timed out.
#
#   tests/host/vm/boot.sh [-date 2028-03-01] [-user] [-with DIR] [-icount] COMMAND...
#
#   -date   the machine's clock at boot (UTC; whatever date(1) accepts)
#   -user   run as the user nobody, who then owns the checkout, instead of root
#   -with   copy this directory to /vm/with
#   -icount without KVM, use one CPU whose clock counts instructions, so that slow emulation does not look like a busy wait
#
#   environment: VM_CPUS (2), VM_CPU (QEMU's -cpu), VM_MEMORY (4G), VM_TIMEOUT (seconds, 7200), and those of tests/host/vm/kernel.sh
#   Debian packages: qemu-system-x86 busybox-static cpio e2fsprogs xz-utils
#
# The root file system is a temporary ext4 disk with a copy of /etc and, in /home/simrun, of the checkout (with build/, without .git
# and object files). /usr and /opt are the host's, read-only over 9p. The machine has no network device, standard input is empty,
# and the environment is PATH, HOME and SIMRUN_VM (kvm or tcg). Nothing that the command writes is kept.
# With VM_ARM, which tests/host/arm/boot.sh sets, /etc and /usr are those of tests/host/arm/packages.sh.
set -euo pipefail
cd "$(dirname "$0")/../../.."
PATH=$PATH:/usr/sbin:/sbin
checkout=/home/simrun

die() {
	echo "tests/host/vm/boot.sh: $*" >&2
	exit 125
}

make_initramfs() {
	mkdir -p "$tmp"/initramfs/{bin,dev,root}
	cp "$busybox" "$tmp/initramfs/bin/"
	cp tests/host/vm/init.sh "$tmp/initramfs/init"
	cp -r "$kernel/modules" "$tmp/initramfs/"
	(cd "$tmp/initramfs" && find . | cpio --quiet -o -H newc -R 0:0) >"$tmp/initrd"
}

write_command() { # COMMAND...
	local home=/root prefix=()
	echo "cd $checkout || exit 125"
	if $as_user; then
		echo 'chown -R nobody:nogroup . || exit 125'
		home=$checkout prefix=(setpriv --reuid nobody --regid nogroup --clear-groups)
	fi
	printf '%q ' exec /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME="$home" SIMRUN_VM="$accel" "${prefix[@]}" "$@"
}

copy_checkout() { # TO
	tar -c --exclude=./{.git,.simrun,build,build-san,simrun} . | tar -xp --no-same-owner -C "$1"
	[ -d "$build" ] || return 0
	mkdir "$1/build"
	tar -c -C "$build" --exclude=./{arm,cache,compat,libsimrun.a} --exclude='*.[od]' . | tar -xp --no-same-owner -C "$1/build"
	[ ! -e "$binary" ] || cp -p "$binary" "$1/simrun"
}

make_disk() { # COMMAND...
	local root=$tmp/root link as_root=()
	mkdir -p "$root"/{dev,proc,sys,run,root,mnt,boot,usr,vm,tmp,var/tmp,var/lib/dpkg} "$root$checkout"
	[ ! -d "$system/opt" ] || mkdir "$root/opt"
	chmod 1777 "$root/tmp" "$root/var/tmp"
	for link in bin sbin lib lib64; do
		ln -s "usr/$link" "$root/$link"
	done
	# Only what every user may read: the disk image is no place for the host's secrets.
	(cd "$system/" && find etc ! -perm -o=r -prune -o -print0 | cpio --quiet -0 -pdm "$root")
	cp -p "$system/var/lib/dpkg/status" "$root/var/lib/dpkg/"
	[ -z "$system" ] || cp -r "$system/var/lib/dpkg/info" "$root/var/lib/dpkg/"
	copy_checkout "$root$checkout"
	cp "$busybox" tests/host/vm/init.sh "$kernel/modules/overlay.ko" "$root/vm/"
	[ -z "$with" ] || cp -r "$with/." "$root/vm/with"
	write_command "$@" >"$root/vm/command"
	chmod -R a+rX "$root"
	# In the user namespace the caller's files belong to root, and so they do on the disk.
	[ "$(id -u)" = 0 ] || as_root=(unshare -r)
	"${as_root[@]}" mkfs.ext4 -q -O ^has_journal -E lazy_itable_init=1,nodiscard -d "$root" "$tmp/disk" 8G >/dev/null
	rm -rf "$root"
}

clock=utc as_user=false with='' icount=false timing=()
while [[ ${1-} == -* ]]; do
	case $1 in
	-date)
		[ $# -gt 1 ] || die "-date needs a date such as 2028-03-01"
		clock=$(date -u -d "$2" +%FT%T 2>/dev/null) || die "invalid date '$2'; expected one such as 2028-03-01"
		shift
		;;
	-user) as_user=true ;;
	-icount) icount=true ;;
	-with)
		[ -d "${2-}" ] || die "-with needs a directory"
		with=$2
		shift
		;;
	*) die "unknown option $1; expected -date, -user, -with or -icount" ;;
	esac
	shift
done
[ $# -gt 0 ] || die "usage: tests/host/vm/boot.sh [-date DATE] [-user] [-with DIR] [-icount] COMMAND..."
emulator='qemu-system-x86_64'
[ -z "${VM_ARM-}" ] || emulator='qemu-system-aarch64'
for program in "$emulator" busybox cpio mkfs.ext4 xz; do
	command -v "$program" >/dev/null || die "$program is missing; run tools/install-deps.sh soak"
done
kernel=$(tests/host/vm/kernel.sh) || exit 125

accel=tcg
if [ -n "${VM_ARM-}" ]; then
	system=$(tests/host/arm/packages.sh root) || exit 125
	# QEMU's own algorithm for pointer authentication is much faster than the architecture's.
	machine=virt,gic-version=3 cpu=max,pauth-impdef=on console=ttyAMA0
	busybox=$system/bin/busybox build=build/arm binary=build/arm/simrun
else
	machine=pc cpu=max,la57=off console=ttyS0
	system='' busybox=$(command -v busybox) build=build binary=simrun
fi
if [ -z "${VM_ARM-}" ] && [ -w /dev/kvm ] && grep -qwE 'vmx|svm' /proc/cpuinfo; then
	accel=kvm cpu=host
elif $icount; then
	VM_CPUS=1 timing=(-icount shift=0)
fi
tmp=$(mktemp -d "${TMPDIR:-/tmp}/simrun-vm-XXXXXX")
qemu=
trap '[ -z "$qemu" ] || kill "$qemu" 2>/dev/null; rm -rf "$tmp"' EXIT
trap 'exit 130' INT TERM HUP
trap 'die "cannot prepare the machine"' ERR
make_initramfs
make_disk "$@"
trap - ERR

devices=(-drive "file=$tmp/disk,format=raw,if=virtio,cache=unsafe" -device virtio-serial-pci)
for dir in usr opt; do
	[ ! -d "$system/$dir" ] ||
		devices+=(-virtfs "local,path=$system/$dir,mount_tag=$dir,security_model=none,readonly=on,multidevs=remap")
done
for port in stdout stderr status; do
	devices+=(-chardev "file,id=$port,path=$tmp/$port" -device "virtserialport,chardev=$port,name=$port")
	: >"$tmp/$port"
done
# QEMU ends with this script, also after SIGKILL.
setpriv --pdeathsig TERM timeout "${VM_TIMEOUT:-7200}" "$emulator" -M "$machine" -accel "$accel" -cpu "${VM_CPU:-$cpu}" -smp "${VM_CPUS:-2}" \
	-m "${VM_MEMORY:-4G}" -nodefaults -nic none -display none -no-reboot -rtc "base=$clock" -serial "file:$tmp/console" \
	-kernel "$kernel/vmlinux" -initrd "$tmp/initrd" "${devices[@]}" "${timing[@]}" \
	-append "console=$console nokaslr quiet panic=-1 mitigations=off cryptomgr.notests init_on_alloc=0 tsc=reliable no_timer_check" \
	</dev/null 2>"$tmp/qemu" &
qemu=$!
tail -c +1 -s 0.2 -f --pid="$qemu" "$tmp/stdout" &
tail -c +1 -s 0.2 -f --pid="$qemu" "$tmp/stderr" >&2 &
status=0
wait "$qemu" || status=$?
qemu=
wait
[ ! -s "$tmp/status" ] || exit "$(cat "$tmp/status")"
tail -q -n 30 "$tmp/qemu" "$tmp/console" >&2 || true
if [ "$status" = 124 ]; then
	echo "tests/host/vm/boot.sh: the command did not end within ${VM_TIMEOUT:-7200} s; VM_TIMEOUT sets the limit" >&2
	exit 124
fi
die "the machine stopped before the command ended"
