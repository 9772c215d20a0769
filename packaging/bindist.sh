#!/usr/bin/env bash
# Writes a binary archive that works wherever it is unpacked. It holds simrun's libraries and their licences.
# shellcheck source=packaging/common.bash
. packaging/common.bash
command -v dpkg-query >/dev/null || die "this system has no dpkg, which supplies the libraries' licences; build on Debian or Ubuntu"
identify
machine=$(uname -m)
name=simrun-$full_version-linux-$machine
make_stage bindist
root=$stage/$name
bundle=$root/lib/simrun
licences=$root/share/doc/simrun/bundled

# Adds the package's licence, and a line that names its source.
describe() { # FILE PACKAGE
	local notice=/usr/share/doc/$2/copyright
	[ -f "$notice" ] || die "$notice is missing, and the archive must hold it; reinstall $2 with its documentation"
	install -m 644 "$notice" "$licences/$2.copyright"
	# shellcheck disable=SC2016 # dpkg-query expands them
	printf '%-24s %-16s %s\n' "$1" "$2" \
		"$(dpkg-query -W -f '${source:Package}=${source:Version}' "$2:$(dpkg --print-architecture)")" >>"$licences/README"
}

packaging/install.sh stage "$root" ''
# shellcheck disable=SC2016 # pkg-config expands it
sed -i 's|^prefix=.*|prefix=${pcfiledir}/../..|' "$root/lib/pkgconfig/simrun.pc"
install -m 755 "$B/relocatable/simrun" "$root/bin/simrun"
strip --strip-debug "$root/bin/simrun"

paths=$(env -u LD_LIBRARY_PATH -u LD_PRELOAD ldd "$root/bin/simrun" | awk '$2 == "=>" { print $3 }' | sort -u)

mkdir -p "$bundle" "$licences"
cat >"$licences/README" <<'END'
lib/simrun holds unmodified copies of the libraries below. Each has its own licence: see PACKAGE.copyright here, and
the licence texts beside it. You can replace a library with another build, or delete it to use the system's.

Some are under the LGPL or the GPL. If you distribute this archive, offer their source with it. On the distribution that
built the archive, "apt-get source SOURCE" fetches it.

END
# shellcheck source=/dev/null
printf 'Built on: %s\n\n' "$(. /etc/os-release && echo "$PRETTY_NAME")" >>"$licences/README"
printf '%-24s %-16s %s\n' LIBRARY PACKAGE SOURCE >>"$licences/README"
while IFS= read -r path; do
	case ${path##*/} in
	libc.so.* | libm.so.* | libdl.so.* | libpthread.so.* | librt.so.*) continue ;; # they must match the host's dynamic linker
	esac
	package=$(package_of "$path")
	install -m 644 -t "$bundle" "$path"
	describe "${path##*/}" "$package"
done <<<"$paths"
printf '\nbin/simrun is linked statically with these libraries:\n\n' >>"$licences/README"
for package in libarchive-dev libexpat1-dev libiberty-dev; do
	describe bin/simrun "$package"
done
for text in /usr/share/common-licenses/*; do
	# The LGPL 3 consists of additions to the GPL 3.
	if [ "${text##*/}" = GPL-3 ] || grep -qF "$text" "$licences"/*.copyright; then install -m 644 "$text" "$licences"; fi
done

needed=$(packaging/needed_glibc.sh "$GLIBC" "$root/bin/simrun" "$bundle"/*) ||
	die "the archive must run on glibc $GLIBC; avoid these symbols, build on Debian 12, or set GLIBC to a later version"
cat >"$root/README" <<END
simrun $full_version for ${machine/_/-} Linux, with glibc $needed or later.

Put this directory anywhere, and add its bin/ to the PATH, or make a symbolic link to bin/simrun.
"simrun doctor" checks the host. The documentation starts at share/doc/simrun/README.md.
share/doc/simrun/bundled has the licences of the libraries in lib/simrun.
END

tar -C "$stage" -c --sort=name --owner=0 --group=0 --numeric-owner --mode=g-s --mtime="@$SOURCE_DATE_EPOCH" "$name" |
	gzip -n >"$stage/$name.tar.gz"
publish "$name.tar.gz"
