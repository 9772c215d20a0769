#!/usr/bin/env bash
# Checks the source tree against the order of folders in tools/layers.txt. Prints one line for each violation, and exits
# with status 1 if there is one.
#
#   tools/layers.sh        checks the folders and the include lines
#   tools/layers.sh BUILD  also checks the symbols of the objects in the build directory BUILD, which must be up to date
set -u
export LC_ALL=C
[ $# -le 1 ] || { echo 'usage: tools/layers.sh [BUILD]' >&2 && exit 2; }
build=
[ $# = 0 ] || build=$(realpath -e "$1") || exit 2
cd "$(dirname "$0")/.." || exit 2

# Every top-level folder holds source of simrun, except these. Of sdk/, simrun links sdk/c.
mapfile -t files < <(find . -regextype posix-extended -regex '\./(\..*|build.*|bench|docs|examples|tests|tools|sdk/[^/]*)' \
	! -path ./sdk/c -prune -o -path './*/*' -type f -printf '%P\n' | sort)
mapfile -t sources < <(printf '%s\n' "${files[@]}" | grep -E '\.(c|h|S|def)$')
[ ${#sources[@]} != 0 ] || { echo 'no source files found' && exit 1; }

# The symbols of each source file's object. The vDSO and the runtimes' hooks are linked on their own and have none.
# Nor have the SDK's listener, which only guests link, and the files of other architectures.
symbols() {
	local file objects=() machine
	machine=$(uname -m)
	for file in "${sources[@]}"; do
		[[ $file = *.[cS] && $file != tracer/guest/vdso/* && $file != tracer/guest/jvm/*.c ]] || continue
		[ "$file" != sdk/c/simrun_listen.c ] || continue
		[[ $file != tracer/guest/cpython/* || $file = */blob.S ]] || continue
		[[ $file != arch/*/* || $file = "arch/$machine/"*.c ]] || continue
		if [ -f "$build/${file%.?}.o" ]; then objects+=("${file%.?}.o"); else echo "error $file: no object in $build"; fi
	done
	(cd "$build" && nm -A -g -P "${objects[@]}" || echo 'error nm failed') | sed '/^error /!s/^/symbol /'
	find tests -name '*.[ch]' \( -path 'tests/unit/*' -o -path 'tests/fuzz/*' -o -path 'tests/commands/options/*' -o -path tests/search/snapshots/oracle.c \) -exec grep -ohE '\w+' {} + |
		sort -u | sed 's/^/tested /'
	# The compiler drops the calls that only another architecture makes, so these files' text is read too.
	grep -lw --include='*.c' ARCH_X86_CODE "${sources[@]}" | xargs -r grep -oHP '^\s*(/\*|\* ).*(*SKIP)(*F)|\b\w+(?=\()' |
		sed 's/^/call /; s/c:/o /'
}

{
	sed -E '/^(#|$)/d; s/^/layer /' tools/layers.txt
	printf 'file %s\n' "${files[@]}"
	grep -nHE '^\s*#\s*include\s*["<]' "${sources[@]}" | sed -E 's/^([^:]*:[0-9]+):[^"<]*(["<])([^">]*).*/include \1 \2 \3/'
	[ -z "$build" ] || symbols
} | awk -f tools/layers.awk | sort | { ! grep .; }
