#!/usr/bin/env bash
# The tests of liburing 2.3, from Debian 12's source package. Those in liburing.tsv must not pass, and all others must.
#
#     [LIBURING=DIR] liburing.sh [TEST...]     DIR has the sources, already built
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
known=$top/tests/faults/uring/liburing.tsv
time_limit=600

# With package lists of its own, so that the host's stay as they are.
build_liburing() {
	local apt=(apt-get -q -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$PWD/lists"
		-o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=)
	echo 'deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian bookworm main' >sources.list
	mkdir -p lists/partial && "${apt[@]}" update && "${apt[@]}" source liburing && cd liburing-2.3 &&
		./configure && make -C src CFLAGS=-O1 && make -C test CFLAGS=-O1
}

if [ -z "${LIBURING-}" ]; then
	requires liburing apt-get dpkg-source
	LIBURING=$work/source/liburing-2.3
	mkdir "$work/source"
	(cd "$work/source" && build_liburing) >"$out_file" 2>&1 || not_ok 'liburing builds' "$(show "$out_file")"
fi

# Without syzkaller's reproducers, which have hexadecimal names, and the tests that need /sys or a serial port.
all_tests() {
	local source
	for source in "$LIBURING"/test/*.c "$LIBURING"/test/*.cc; do
		[[ ! -e ${source%.*}.t || ${source##*/} =~ ^[0-9a-f]{12} ]] || grep -q '/sys/\|ttyS' "$source" || basename "${source%.*}"
	done
}

mapfile -t tests < <(if [ $# = 0 ]; then all_tests; else printf '%s\n' "$@"; fi)
[ $# != 0 ] || holds 'the tests are there' "${#tests[@]} >= 125"
for name in "${tests[@]}"; do
	reason=$(sed -n "s/^$name\t//p" "$known")
	if [ -n "$reason" ]; then
		exits 1 "$name: $reason" simrun -faults none -timeout 9m "$LIBURING/test/$name.t"
	else
		succeeds "$name" simrun -faults none -timeout 9m "$LIBURING/test/$name.t"
	fi
done
done_testing
