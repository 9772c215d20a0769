#!/bin/bash
# Prints a directory into which Debian's arm64 packages are unpacked. The first call downloads them from apt's mirror, with
# package lists of its own. Nothing is installed, and no script of a package runs.
#
#   tests/host/arm/packages.sh sysroot         the libraries of the build, from this system's release like the cross compiler
#   tests/host/arm/packages.sh root            those, and the programs of the virtual machine
#   tests/host/arm/packages.sh kernel-4k       Debian 13's kernel package, as kernel.deb; also kernel-16k
#
#   environment: VM_CACHE    as for tests/host/vm/kernel.sh
set -euo pipefail
cd "$(dirname "$0")/../../.."
umask 022
cache=$(realpath -m "${VM_CACHE:-build/cache/vm}/arm64")
programs=(base-files base-passwd busybox-static bash dash coreutils diffutils findutils grep sed mawk tar gzip zstd util-linux mount
	libc-bin hostname procps iproute2 netbase tzdata perl-base curl jq netcat-openbsd strace gcc make dpkg dpkg-dev
	sqlite3 redis-server python3 python3-pytest nodejs default-jre-headless)

die() {
	echo "tests/host/arm/packages.sh: $*" >&2
	exit 1
}

get() { # ARGUMENTS_OF_APT_GET...
	apt-get -c "$work/apt.conf" -qq "$@" >"$work/log" 2>&1 || die "cannot download the $set of $release: $(tail -n 1 "$work/log")"
}

# The host's proxy applies, but not its sources, architectures and hooks.
start_apt() {
	local mirror
	# shellcheck disable=SC2016
	mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
	# A fresh system has no package lists, and so no labels.
	# shellcheck disable=SC2016
	[ -n "$mirror" ] || mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $own_release" | sed -n 1p)
	[ -n "$mirror" ] || die "apt knows no mirror of Debian; run apt-get update"
	mkdir -p "$cache/lists-$release/partial" "$work/archives/partial" "$work/out"
	echo "deb [target=Packages signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $release main" >"$work/sources.list"
	cat >"$work/apt.conf" <<-EOF
		#clear APT::Update;
		#clear APT::Architectures;
		#clear DPkg;
		APT { Architecture arm64; Architectures { arm64; }; Install-Recommends false; Update::Error-Mode any; };
		Dir::Etc { SourceList "$work/sources.list"; SourceParts /dev/null; };
		Dir::State "$work" { Lists "$cache/lists-$release"; Status "$work/status"; };
		Dir::Cache "$work" { PkgCache packages.bin; };
	EOF
	: >"$work/status"
	get update
}

unpack() {
	local name
	get -y --download-only install "${packages[@]}"
	for name in bin sbin lib; do
		mkdir -p "usr/$name"
		ln -s "usr/$name" .
	done
	for name in "$work"/archives/*.deb; do
		dpkg-deb --fsys-tarfile "$name" | tar -x --keep-directory-symlink --exclude=./usr/share/{info,locale,man}
	done
	# The cross linker would follow an absolute link to the host's file.
	find usr/lib/aarch64-linux-gnu -maxdepth 1 -lname '/*' -printf '%p %l\n' | while read -r name target; do
		ln -sfn "../../..$target" "$name"
	done
}

# dpkg's database, from which simrun's package gets its dependencies.
register() {
	local deb name file info=var/lib/dpkg/info
	mkdir -p "$info"
	echo 1 >"$info/format"
	for deb in "$work"/archives/*.deb; do
		rm -rf "$work/control"
		dpkg-deb --control "$deb" "$work/control"
		name=$(sed -n 's/^Package: //p' "$work/control/control")
		! grep -qx 'Multi-Arch: same' "$work/control/control" || name+=:arm64
		printf '%s\nStatus: install ok installed\n\n' "$(<"$work/control/control")" >>var/lib/dpkg/status
		dpkg-deb --fsys-tarfile "$deb" | tar -t | sed 's,^\./$,./.,; s,^\.,,; s,/$,,' >"$info/$name.list"
		for file in shlibs symbols; do
			[ ! -e "$work/control/$file" ] || cp "$work/control/$file" "$info/$name.$file"
		done
	done
}

# What the packages' scripts would do.
configure() {
	cp usr/share/base-passwd/passwd.master etc/passwd
	cp usr/share/base-passwd/group.master etc/group
	cp usr/share/libc-bin/nsswitch.conf etc/
	echo '127.0.0.1 localhost vm' >etc/hosts
	ln -s mawk usr/bin/awk
	ln -s gcc usr/bin/cc
	ln -s nc.openbsd usr/bin/nc
	ln -s which.debianutils usr/bin/which
	ln -s ../lib/jvm/default-java/bin/java usr/bin/
	/usr/bin/python3 -m compileall -q -s . -p / -x 'pygments/lexers|lib2to3' ./usr/lib/python3* >&2
}

download_kernel() {
	get download "$(LC_ALL=C apt-cache -c "$work/apt.conf" depends "${packages[0]}" | awk '/Depends:/ && !n++ { print $2 }')"
	mv ./*.deb kernel.deb
}

set=$*
own_release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
release=$own_release
mapfile -t packages < <(awk -F '\t' '!/^#/ { print $3 }' tools/libraries.tsv)
packages+=(libcmocka-dev)
case $set in
sysroot) steps=(unpack) ;;
root) steps=(unpack register configure) packages+=("${programs[@]}") ;;
kernel-4k) steps=(download_kernel) release=trixie packages=(linux-image-arm64) ;;
kernel-16k) steps=(download_kernel) release=trixie packages=(linux-image-arm64-16k) ;;
*) die "usage: tests/host/arm/packages.sh sysroot|root|kernel-4k|kernel-16k" ;;
esac
dir=$cache/$set-$release-$(cksum <<<"${packages[*]}" | cut -d' ' -f1)
if [ ! -d "$dir" ]; then
	mkdir -p "$cache"
	exec 9>"$cache/lock"
	flock 9
fi
if [ ! -d "$dir" ]; then
	work=$cache/unpack
	rm -rf "$work"
	trap 'rm -rf "$work"' EXIT
	start_apt
	cd "$work/out"
	for step in "${steps[@]}"; do
		"$step"
	done
	mv "$work/out" "$dir"
fi
echo "$dir"
