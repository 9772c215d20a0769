#!/usr/bin/env bash
# simrun in default containers of Debian's Docker. This script gathers the files; inside.sh has the tests, and runs in one
# virtual machine. Docker and AppArmor are downloaded with apt-get and unpacked. Neither is installed or started on the host.
#
#   run.sh [PART...]        parts: defaults root user profile
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
PATH=$PATH:/usr/sbin:/sbin
requires 'Docker in a virtual machine' go qemu-system-x86_64 busybox cpio apt-get
cache=${VM_CACHE:-$top/build/cache/vm}

add_packages() (
	set -e
	packages=(docker.io containerd runc apparmor libdevmapper1.02.1)
	# Debian 13 has the client in a package of its own.
	[[ $(apt-cache depends docker.io) != *' docker-cli'* ]] || packages+=(docker-cli)
	dir=$cache/docker-$(apt-get download --print-uris "${packages[@]}" | cksum | cut -d' ' -f1)
	mkdir -p "$cache"
	exec 9>"$cache/docker.lock"
	flock 9
	if [ ! -d "$dir" ]; then
		rm -rf "$dir.new"
		apt-get -qq download "${packages[@]}"
		for package in ./*.deb; do dpkg-deb -x "$package" "$dir.new"; done
		mv "$dir.new" "$dir"
	fi
	cp -r "$dir" with/packages
)

# Emulation makes each megabyte of the image expensive.
add_image() (
	set -e
	mkdir -p image/{bin,tmp}
	chmod 1777 image/tmp
	strip -o image/bin/simrun "$simrun"
	cp "$(command -v busybox)" image/bin/
	for name in sh cat sleep true; do ln -s busybox "image/bin/$name"; done
	archive=$(ldconfig -p | awk '/libarchive.so.13 .*x86-64/ { print $NF; exit }')
	# The image has no ld.so.cache, so it needs the libraries of the default folders.
	{ echo "$archive" && printf '%s\n' "$simrun" "$archive" | xargs -n 1 ld.so --inhibit-cache --list | grep -oP '(?<!\S)/\S+'; } |
		sort -u | xargs cp -L --parents -t image
	tar -c --owner 0 --group 0 -f with/image.tar -C image .
	cp image/bin/simrun with/
)

add_program() {
	CGO_ENABLED=0 go build -o with/store "$top/tests/host/docker/store.go"
}

umask 022
mkdir with
for step in add_packages add_image add_program; do
	"$step" >out 2>&1
	status=$? # in a condition, set -e would have no effect
	[ "$status" = 0 ] || { not_ok "$step" "$(show out)"; done_testing; }
done
"$top/tests/host/vm/boot.sh" -icount -with "$PWD/with" tests/host/docker/inside.sh "$@"
