# shellcheck shell=bash disable=SC2154
# The Debian package and the binary archive.

test_deb() {
	have deb dpkg-shlibdeps lintian apt-get pkg-config || return
	local deb root=$work/dpkg
	DEBEMAIL='no address' run_make deb
	ended_with 'deb: an invalid DEBEMAIL is refused' 2 'invalid DEBEMAIL'
	DEBEMAIL='' DEBFULLNAME='' run_make deb
	ended_with 'make deb' 0 "_$(dpkg --print-architecture).deb"
	deb=$(tail -n 1 "$out")
	run lintian --allow-root --no-cfg --fail-on error,warning "$deb"
	ended_with 'deb: lintian has no errors or warnings' 0
	run apt-get install --simulate -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= "$deb"
	ended_with 'deb: apt can satisfy its dependencies' 0 simrun

	# A private root with its own database, which lacks the dependencies.
	mkdir -p "$root"/var/lib/dpkg/{info,updates} && touch "$root/var/lib/dpkg/status"
	local dpkg=(env PATH="$PATH:/usr/sbin:/sbin" dpkg --root="$root" --log=/dev/null --force-depends --force-not-root)
	run "${dpkg[@]}" --install "$deb"
	ended_with 'deb: dpkg installs it' 0
	says_text 'deb: it has the schemas' '"simrun_pin"' "$root/usr/share/simrun/schemas/pin.schema.json"
	clean 'deb: its links work' "$("$top/tools/doc_paths.py" --installed "$root/usr")"
	hunt_as_user deb "$root/usr/bin"
	use_c_sdk deb env PKG_CONFIG_SYSROOT_DIR="$root" PKG_CONFIG_LIBDIR="$root/usr/lib/$HOSTTYPE-linux-gnu/pkgconfig"
	run "${dpkg[@]}" --remove simrun
	clean 'deb: dpkg removes all of it' "$(find "$root" -path "$root/usr/*")"
}

use_c_sdk() { # NAME PREFIX...
	local flags
	read -ra flags < <("${@:2}" pkg-config --cflags --libs simrun)
	printf '#include <simrun.h>\nint main(void) { SIMRUN_ALWAYS(1, "true"); return 0; }\n' >sdk.c
	run "${CC:-cc}" -o sdk sdk.c "${flags[@]}"
	ended_with "$1: pkg-config finds the C SDK" 0
}

# Runs a command as an ordinary user, with $root as the root directory. After chroot, user namespaces would be refused.
in_root() { # COMMAND...
	# shellcheck disable=SC2016 # the inner shell expands them
	run unshare --mount sh -ec '
		mount --bind "$0" "$0" && cd "$0"
		for dir in dev proc sys; do mount --rbind /$dir $dir; done
		pivot_root . old && umount -l /old && cd /home
		exec "$@"' "$root" "${as_user[@]}" env -i PATH=/usr/local/bin:/usr/bin "$@"
}

# Copies programs and their libraries into $root.
add_to_root() { # FILE...
	{ printf '%s\n' "$@" && ldd "$@" | grep -oE '\s/\S+' | tr -d ' \t'; } | sort -u | xargs cp -L --parents -t "$root"
}

# An archive that is built on a later system needs that system's glibc.
host_glibc=$(getconf GNU_LIBC_VERSION | cut -d' ' -f2)
oldest_glibc=$([ "$host_glibc" = 2.36 ] && echo 2.34 || echo "$host_glibc")

unpack_bindist() { # DIRECTORY
	run_make bindist GLIBC="$oldest_glibc"
	ended_with 'make bindist' 0 "linux-$HOSTTYPE.tar.gz"
	mkdir -p "$1" && tar -C "$1" --strip-components=1 -xf "$(tail -n 1 "$out")"
}

# Gives $root the programs that in_root needs, these, and a link to the simrun in /opt/moved.
fill_root() { # PROGRAM...
	mkdir -p "$root"/{dev,proc,sys,old,etc,usr/{bin,lib,lib64,local/bin}} && mkdir -m 1777 "$root"/{tmp,home}
	ln -s usr/{bin,lib,lib64} "$root"
	add_to_root /usr/bin/{env,setpriv,sh,sleep,umount} "$@" "/lib/$HOSTTYPE-linux-gnu/libm.so.6"
	ln -s /opt/moved/bin/simrun "$root/usr/local/bin"
}

test_symbols() {
	run "$top/packaging/needed_glibc.sh" "$oldest_glibc" "$simrun"
	ended_with "the program needs no later glibc than $oldest_glibc" 0
	run "$top/packaging/needed_glibc.sh" 2.4 "$simrun"
	ended_with 'a later symbol is named' 1 'needs glibc 2.34 for __libc_start_main'
}

# The root has no other glibc, so guests use that one too.
test_old_glibc() {
	local root=$work/old-root sysroot=$work/conda/x86_64-conda-linux-gnu/sysroot file
	[ "$(id -u) $HOSTTYPE $oldest_glibc" = '0 x86_64 2.34' ] || { skip 'glibc 2.34' 'needs root on Debian 12 for x86-64' && return; }
	have 'glibc 2.34' dpkg-query micromamba sqlite3 || return
	have_namespaces 'glibc 2.34' 'the test makes mounts' || return
	run micromamba create -q -y -p "$work/conda" --override-channels -c conda-forge sysroot_linux-64=2.34
	ended_with "glibc 2.34: conda-forge's sysroot is installed" 0
	unpack_bindist "$root/opt/moved"
	fill_root /usr/bin/{sqlite3,wc}
	for file in ld-linux-x86-64.so.2 libc.so.6 libm.so.6; do
		find "$root/usr" -name "$file" -delete
		cp "$sysroot/lib64/$file" "$root/usr/lib64/"
	done
	find "$root/usr/lib" -name 'lib*.so*' -exec mv -t "$root/usr/lib64" {} +
	cp "$top/examples/first/commit.sh" "$root/home"
	in_root /lib64/libc.so.6
	ended_with 'glibc 2.34: the root has that version' 0 'version 2.34'
	in_root simrun hunt -j 1 -until-fail -runs 200 ./commit.sh
	ended_with "glibc 2.34: the archive finds the README's bug" 1 'a committed row is lost' 'was never made durable'
	in_root simrun pack -o find.tar.zst "$(sed -n 's/^reproduce: simrun replay //p' "$out" | tail -n 1)"
	ended_with 'glibc 2.34: pack works' 0
	in_root simrun replay find.tar.zst
	ended_with 'glibc 2.34: the find replays' 1 'a committed row is lost'
}

test_bindist() {
	have bindist dpkg-query pkg-config || return
	local root=$work/root library
	local unpacked=$root/opt/moved
	run_make bindist GLIBC=2.33
	ended_with 'bindist: fails if a file needs too new a glibc' 2 'simrun needs glibc 2.34 for' 'libdw.so.1 needs'
	unpack_bindist "$unpacked"
	says_text 'bindist: it has the schemas' '"simrun_pin"' "$unpacked/share/simrun/schemas/pin.schema.json"
	clean 'bindist: each library has its licence and its source' "$(
		cd "$unpacked/share/doc/simrun/bundled" || exit
		for library in "$unpacked"/lib/simrun/lib*; do
			[ -s "$(awk -v name="${library##*/}" '$1 == name && $3 ~ /=/ { print $2 }' README).copyright" ] || echo "$library"
		done
		grep -ohE 'common-licenses/[A-Za-z0-9.-]*[A-Za-z0-9]' ./*.copyright | sort -u | while read -r text; do
			[ -s "${text#*/}" ] || echo "no $text"
		done
	)"
	use_c_sdk bindist env PKG_CONFIG_LIBDIR="$unpacked/lib/pkgconfig"

	[ "$(id -u)" = 0 ] || { skip 'bindist: a root without the libraries' 'needs root' && return; }
	have_namespaces 'bindist: a root without the libraries' 'the test makes mounts' || return
	fill_root /usr/bin/{bash,true}
	clean 'bindist: the root has none of the bundled libraries' \
		"$(for library in "$unpacked"/lib/simrun/lib*; do find "$root/usr" -name "${library##*/}"; done)"
	cp "$here/lost_write.sh" "$root/home"
	in_root simrun hunt -until-fail -runs 200 -faults crash ./lost_write.sh
	ended_with "bindist: an ordinary user's hunt finds the bug" 1 'the record is incomplete'
	in_root simrun pack -o find.tar.zst "$(dirname "$(find "$root/home/.simrun" -name run.json -printf '.simrun/%P\n' | head -n 1)")"
	ended_with 'bindist: pack has libarchive' 0
	in_root simrun replay find.tar.zst
	ended_with 'bindist: the archive replays' 1 'the record is incomplete'
	in_root env LD_DEBUG=libs simrun -version
	ended_with 'bindist: the program uses the bundled libdw' 0 'calling init: /opt/moved/bin/../lib/simrun/libdw.so.1'
	in_root simrun -faults none bash -c 'simrun -version'
	ended_with 'bindist: a guest can execute the real program' 0 "$("$unpacked/bin/simrun" -version)"
}
