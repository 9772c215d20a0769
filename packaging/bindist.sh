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

packaging/install.sh stage "$root" ''
# shellcheck disable=SC2016 # pkg-config expands it
sed -i 's|^prefix=.*|prefix=${pcfiledir}/../..|' "$root/lib/pkgconfig/simrun.pc"
install -m 755 "$B/relocatable/simrun" "$root/bin/simrun"
strip --strip-debug "$root/bin/simrun"

loaded=()
for library in "${loaded_libraries[@]}"; do
	loaded+=("$(library_path "$library")")
done
paths=$({ printf '%s\n' "${loaded[@]}" && env -u LD_LIBRARY_PATH -u LD_PRELOAD ldd "$root/bin/simrun" "${loaded[@]}" |
	awk '$2 == "=>" { print $3 }'; } | sort -u)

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
	libstdc++.so.* | libgcc_s.so.*) place=$bundle/fallback ;; # see run/image/libarchive.c
	*) place=$bundle ;;
	esac
	package=$(package_of "$path")
	notice=/usr/share/doc/$package/copyright
	[ -f "$notice" ] || die "$notice is missing, and the archive must hold it; reinstall $package with its documentation"
	install -D -m 644 -t "$place" "$path"
	install -m 644 "$notice" "$licences/$package.copyright"
	# shellcheck disable=SC2016 # dpkg-query expands them
	printf '%-24s %-16s %s\n' "${path##*/}" "$package" \
		"$(dpkg-query -W -f '${source:Package}=${source:Version}' "$package:$(dpkg --print-architecture)")" >>"$licences/README"
done <<<"$paths"
printf '\nbin/simrun is linked statically with the demanglers of libiberty; see libiberty-dev.copyright.\n' >>"$licences/README"
install -m 644 /usr/share/doc/libiberty-dev/copyright "$licences/libiberty-dev.copyright"
for text in /usr/share/common-licenses/*; do
	# The LGPL 3 consists of additions to the GPL 3.
	if [ "${text##*/}" = GPL-3 ] || grep -qF "$text" "$licences"/*.copyright; then install -m 644 "$text" "$licences"; fi
done

glibc=$(find "$root/bin/simrun" "$bundle" -type f -exec objdump -p {} + | grep -oE 'GLIBC_[0-9.]+' | sort -V | tail -n 1)
cat >"$root/README" <<END
simrun $full_version for ${machine/_/-} Linux, with glibc ${glibc#GLIBC_} or later.

Put this directory anywhere, and add its bin/ to the PATH, or make a symbolic link to bin/simrun.
"simrun doctor" checks the host. The documentation starts at share/doc/simrun/README.md.
share/doc/simrun/bundled has the licences of the libraries in lib/simrun.
END

tar -C "$stage" -c --sort=name --owner=0 --group=0 --numeric-owner --mode=g-s --mtime="@$SOURCE_DATE_EPOCH" "$name" |
	gzip -n >"$stage/$name.tar.gz"
publish "$name.tar.gz"
