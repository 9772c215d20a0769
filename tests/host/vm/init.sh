#!/bin/busybox sh
# shellcheck shell=dash
# Process 1 of the virtual machine that tests/host/vm/boot.sh starts. It runs twice: in the initramfs, and then on the root disk.
# If it fails, the kernel panics and boot.sh prints the console.
set -e

mount_root() {
	/bin/busybox --install -s /bin
	mount -t devtmpfs dev /dev
	while read -r module; do
		insmod "/modules/$module.ko"
	done </modules/order
	mount -t ext4 -o noinit_itable /dev/vda /root
	for dir in usr opt; do
		[ ! -d "/root/$dir" ] || mount -t 9p -o ro,trans=virtio,cache=loose,access=client,msize=512000 "$dir" "/root/$dir"
	done
	mount --move /dev /root/dev
	exec switch_root /root /vm/busybox sh /vm/init.sh run
}

# The device of a named virtio serial port. Ports appear a moment after their driver is loaded.
port() { # NAME
	until name_file=$(grep -lx "$1" /sys/class/virtio-ports/*/name 2>/dev/null); do
		sleep 0.1
	done
	echo "/dev/$(basename "$(dirname "$name_file")")"
}

run_command() {
	mount -t proc -o nosuid,nodev,noexec proc /proc
	mount -t sysfs -o nosuid,nodev,noexec sysfs /sys
	mount -t cgroup2 cgroup2 /sys/fs/cgroup
	mkdir /dev/pts /dev/shm
	mount -t devpts -o gid=5,mode=620,ptmxmode=000 devpts /dev/pts
	mount -t tmpfs -o nosuid,nodev tmpfs /dev/shm
	mount -t tmpfs -o nosuid,nodev,noexec,mode=755 tmpfs /run
	mount --make-rshared / # as systemd does
	chmod 666 /dev/fuse
	ln -s /proc/self/fd /dev/fd
	ln -s fd/0 /dev/stdin
	ln -s fd/1 /dev/stdout
	ln -s fd/2 /dev/stderr
	hostname vm
	ip link set lo up
	# systemd's limits
	# shellcheck disable=SC3045
	ulimit -H -n 524288

	# A port can be open only once, so the command gets pipes: it may open /dev/stdout.
	mkfifo -m 666 /run/stdout /run/stderr
	cat /run/stdout >"$(port stdout)" &
	out=$!
	cat /run/stderr >"$(port stderr)" &
	err=$!
	status=0
	setsid /bin/bash /vm/command </dev/null >/run/stdout 2>/run/stderr || status=$?
	# A process that the command left behind may keep the pipes open.
	(sleep 5 && report "$status") &
	wait "$out" "$err"
	report "$status"
}

report() { # STATUS
	echo "$1" >"$(port status)"
	poweroff -n -f
}

if [ "${1-}" = run ]; then run_command; else mount_root; fi
