#!/bin/bash
# Prints the directory that holds Debian's kernel (vmlinux) and the modules that tests/host/vm/init.sh loads (modules/, modules/order).
# The first call downloads the kernel package with apt-get and unpacks it; nothing is installed.
#
#   environment: VM_KERNEL   the package (default: the one that linux-image-amd64 depends on)
#                VM_CACHE    default: build/cache/vm
#                VM_ARM      4k or 16k: Debian 13's kernel for 64-bit Arm, with pages of this size
set -euo pipefail
cache=${VM_CACHE:-$(realpath "$(dirname "$0")/../../..")/build/cache/vm}
modules=(virtio_pci virtio_blk virtio_console 9pnet_virtio 9p crc32c_generic ext4 overlay loop fuse
	vfat nls_cp437 nls_ascii nls_utf8 veth)

die() {
	echo "tests/host/vm/kernel.sh: $*" >&2
	exit 1
}

# Copies a module after those that it depends on. A module without a file is built into the kernel.
add_module() { # NAME
	local name=$1 file dependency
	[ ! -e "$work/out/modules/$name.ko" ] || return 0
	file=$(find "$work/package" -name "${name//[-_]/[-_]}.ko*" -print -quit)
	if [ -z "$file" ]; then
		grep -q "/${name//[-_]/[-_]}.ko" "$(find "$work/package" -name modules.builtin)" || die "$package has no module $name"
		return 0
	fi
	xz -dcf "$file" >"$work/out/modules/$name.ko"
	for dependency in $(tr '\0' '\n' <"$work/out/modules/$name.ko" | sed -n 's/^depends=//p' | tr ,- ' _'); do
		add_module "$dependency"
	done
	echo "$name" >>"$work/out/modules/order"
}

# Under emulation, decompressing a bzImage takes longer than the rest of the boot. The offsets are those of the x86 boot protocol.
extract_vmlinux() { # BZIMAGE
	local sectors offset length unpack=(xz -dc --single-stream)
	sectors=$(od -An -tu1 -j $((0x1f1)) -N1 "$1")
	read -r offset length < <(od -An -tu4 -j $((0x248)) -N8 "$1")
	offset=$(((sectors + 1) * 512 + offset))
	[ "$(od -An -tx1 -j "$offset" -N2 "$1")" != ' 28 b5' ] || unpack=(zstd -dc)
	# The last four bytes are the unpacked size.
	dd if="$1" iflag=skip_bytes,count_bytes skip="$offset" count=$((length - 4)) bs=1M status=none | "${unpack[@]}"
}

if [ -n "${VM_ARM-}" ]; then
	downloaded=$("$(dirname "$0")/../arm/packages.sh" "kernel-$VM_ARM")
	VM_KERNEL=arm64-${downloaded##*/}
fi
package=${VM_KERNEL:-$(apt-cache depends linux-image-amd64 2>/dev/null | awk '/Depends:/ { print $2; exit }' || true)}
[ -n "$package" ] || die "apt does not know linux-image-amd64; run apt-get update"
dir=$cache/$package-$(cksum <<<"${modules[*]}" | cut -d' ' -f1)
mkdir -p "$cache"
exec 9>"$cache/kernel.lock"
flock 9
if [ ! -d "$dir" ]; then
	work=$(mktemp -d "$cache/unpack-XXXXXX")
	trap 'rm -rf "$work"' EXIT
	mkdir -p "$work/out/modules"
	if [ -n "${VM_ARM-}" ]; then
		dpkg-deb -x "$downloaded/kernel.deb" "$work/package"
		cp "$work"/package/boot/vmlinuz-* "$work/out/vmlinux"
	else
		(cd "$work" && apt-get -qq download "$package" 2>log) || die "cannot download $package: $(tail -n 1 "$work/log")"
		dpkg-deb -x "$work"/*.deb "$work/package"
		extract_vmlinux "$work"/package/boot/vmlinuz-* >"$work/out/vmlinux"
	fi
	for name in "${modules[@]}"; do
		add_module "$name"
	done
	mv "$work/out" "$dir"
fi
echo "$dir"
