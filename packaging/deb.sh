#!/usr/bin/env bash
# Writes a Debian package of the program that make has built.
# shellcheck source=packaging/common.bash
. packaging/common.bash
need dpkg-shlibdeps dpkg-dev
identify

# Debian requires a maintainer. The project has none, and .invalid is reserved (RFC 2606).
maintainer=${DEBEMAIL:-nobody@simrun.invalid}
[[ $maintainer = *'<'* ]] || maintainer="${DEBFULLNAME:-Unmaintained} <$maintainer>"
[[ $maintainer =~ ^[^[:cntrl:]\<\>]+\ \<[^[:space:]\<\>]+@[^[:space:]\<\>]+\>$ ]] ||
	die "invalid DEBEMAIL or DEBFULLNAME; expected DEBEMAIL=USER@HOST or DEBEMAIL='NAME <USER@HOST>'"

# "~" sorts before the release. The commit's time orders the builds of one version.
version=${VERSION//-/\~}${commit:++$(date -u -d "@$commit_time" +%Y%m%d%H%M%S).${full_version#*+}}

make_stage deb
root=$stage/debian/simrun
doc=$root/usr/share/doc/simrun
lib=lib/$(dpkg-architecture -q DEB_HOST_MULTIARCH)
architecture=$(dpkg --print-architecture)
LIB_SUBDIR=$lib ZSH_SUBDIR=share/zsh/vendor-completions packaging/install.sh stage "$root" /usr
strip --strip-unneeded --remove-section=.comment "$root/usr/bin/simrun"
strip --strip-debug --remove-section=.comment --enable-deterministic-archives "$root/usr/$lib/libsimrun.a"

rm "$doc/LICENSE"
install -m 644 packaging/debian/copyright "$doc"
cat >"$doc/changelog" <<END
simrun ($version) unstable; urgency=medium

  * Build of simrun $full_version.
    CHANGELOG.md lists the changes.

 -- $maintainer  $(date -u -R -d "@$SOURCE_DATE_EPOCH")
END
gzip -9n "$doc/changelog" "$root"/usr/share/man/man*/*

mkdir "$root/DEBIAN"
echo 'Source: simrun' >"$stage/debian/control"
depends=$(cd "$stage" && dpkg-shlibdeps -O debian/simrun/usr/bin/simrun)
path=$(library_path libarchive.so.13) # simrun loads it with dlopen(), so dpkg-shlibdeps does not see it
depends="${depends#shlibs:Depends=}, $(package_of "$path")"
{
	printf '%s: %s\n' Package simrun Version "$version" Maintainer "$maintainer" Depends "$depends" \
		Installed-Size "$(find "$root/usr" -printf '%y %s\n' | awk '{ k += $1 == "f" ? int(($2 + 1023) / 1024) : 1 } END { print k }')"
	echo "Architecture: $architecture"
	cat packaging/debian/control
} >"$root/DEBIAN/control"
(cd "$root" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)

chmod -R g-s "$root" # inherited from a setgid checkout
dpkg-deb --root-owner-group --build "$root" "$stage/simrun_${version}_$architecture.deb" >/dev/null
publish "simrun_${version}_$architecture.deb"
