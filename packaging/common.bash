# shellcheck shell=bash disable=SC2034 # the scripts that source this file use its variables
# Shared by the scripts that packaging/rules.mk runs, at the top of the source tree, with the variables of PACKAGING.
set -euo pipefail
shopt -s inherit_errexit
umask 022
export LC_ALL=C
: "${B:?run this script through make}" "${VERSION:?}" "${DISTDIR:?}"

die() { # MESSAGE
	echo "${0##*/}: $1" >&2
	exit 1
}

need() { # PROGRAM PACKAGE
	command -v "$1" >/dev/null || die "$1 is not installed (Debian: $2)"
}

# Sets commit, commit_time and full_version, which is what simrun -version prints.
identify() {
	read -r commit commit_time <<<"$(packaging/commit.sh)"
	full_version=$VERSION${commit:++g${commit:0:12}}
	[[ $commit != *.dirty ]] || full_version+=.dirty
	export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-${commit_time:-$(date +%s)}}
}

# Makes the empty directory $stage. It is in the build tree, so the next build or make clean removes it after kill -9.
make_stage() { # NAME
	stage=$(realpath -m "$B/stage/$1")
	rm -rf "$stage"
	mkdir -p "$stage" "$DISTDIR"
	trap 'rm -rf "$stage"' EXIT
}

# Moves a finished file from the stage to $DISTDIR, and prints its path.
publish() { # NAME
	mv -f "$stage/$1" "$DISTDIR/$1"
	echo "$DISTDIR/$1"
}

library_path() { # SONAME
	local path
	path=$(PATH=$PATH:/usr/sbin:/sbin ldconfig -p |
		awk -v name="$1" -v machine="$(uname -m | tr _ -)" '$1 == name && index(tolower($2), machine) && !n++ { print $NF }')
	[ -n "$path" ] || die "$1 is not installed; run tools/install-deps.sh build"
	echo "$path"
}

# Prints the Debian package that holds a library. dpkg knows it under /lib or /usr/lib, not under both.
package_of() { # PATH
	local real owner
	real=$(realpath "$1")
	owner=$(dpkg-query -S "$real" 2>/dev/null || dpkg-query -S "${real#/usr}" 2>/dev/null) ||
		die "$real belongs to no Debian package"
	echo "${owner%%:*}"
}
