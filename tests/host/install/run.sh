#!/usr/bin/env bash
# Installation, packages and archives: see docs/guides/install.md. The parts run make on the build that holds $SIMRUN.
#
#   run.sh           commit, prefix, completion, libraries, packages and symbols
#   run.sh long      deb, bindist, dist and clone; the last is a full build
#   run.sh old_glibc the binary archive on glibc 2.34; needs micromamba
#   run.sh PART...
# shellcheck disable=SC2034,SC2317 # the parts use the variables and functions
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
here=$top/tests/host/install out=$work/out out_file=$work/out time_limit=1500
chmod 755 "$work"
PATH=${PATH#*:} # the parts choose which simrun they test
as_user=()
[ "$(id -u)" != 0 ] || as_user=(setpriv --reuid 65534 --regid 65534 --clear-groups)

# Runs a command with a time limit. Its output goes to $out and its exit status to $status.
run() {
	capture "$@"
	status=$?
}

# Passes if the last command had this status and printed each text.
ended_with() { # NAME STATUS [TEXT...]
	local text why=
	[ "$status" = "$2" ] || why="status $status, expected $2"$'\n'
	for text in "${@:3}"; do
		grep -qF -- "$text" "$out" || why+="missing: $text"$'\n'
	done
	if [ -z "$why" ]; then ok "$1"; else not_ok "$1" "$why$(tail -n 25 "$out")"; fi
}

# Other suites use the program at the same time, so make must take it and its objects as they are (-o).
run_make() { # ARGUMENT...
	local build
	build=$(realpath --relative-to="$top" "${simrun%/*}")
	MAKEFLAGS='' run make -s -C "$top" B="$build" DISTDIR="$work/dist" \
		-o "$build/simrun" -o "$build/cli/main.o" -o "$build/commit.o" -o "$build/libsimrun.a" "$@"
}

in_git() { git -c user.name=test -c user.email=test@example.invalid -c commit.gpgSign=false -C "$@"; }

# Makes a repository of the sources as they are, with uncommitted changes, or without .git.
make_repository() { # DIRECTORY PATH...
	mkdir -p "$1"
	tar -C "$top" -c --anchored --exclude={./.git,./build,./build-san,./simrun} --no-anchored --exclude=.simrun "${@:2}" |
		tar -C "$1" -x --no-same-owner
	# shellcheck disable=SC2016 # git archive expands it
	echo '$Format:%H %ct$' >"$1/packaging/archived-commit"
	in_git "$1" init -q && in_git "$1" add -A && in_git "$1" commit -q -m sources
}

# An ordinary user finds a bug with the simrun in DIRECTORY, and replays it.
hunt_as_user() { # NAME DIRECTORY
	local home
	home=$(mktemp -d "$work/home-XXXXXX")
	cp "$here/lost_write.sh" "$home" && chmod 777 "$home"
	local user=("${as_user[@]}" env -i -C "$home" HOME="$home" PATH="$2:/usr/bin:/bin")
	run "${user[@]}" simrun hunt -until-fail -runs 200 -faults crash ./lost_write.sh
	ended_with "$1: an ordinary user's hunt finds the bug" 1 'the record is incomplete' 'reproduce:'
	found=$(dirname "$(find "$home/.simrun" -name run.json | sort | head -n 1)")
	run "${user[@]}" simrun replay "$found"
	ended_with "$1: the find replays" 1 'the record is incomplete'
}

case ${1-} in
'') set -- commit prefix completion libraries packages symbols ;;
long) set -- deb bindist dist clone ;;
esac
# shellcheck source=tests/host/install/source.bash
. "$here/source.bash"
# shellcheck source=tests/host/install/packages.bash
. "$here/packages.bash"
# shellcheck source=tests/host/install/completion.bash
. "$here/completion.bash"
# shellcheck source=tests/host/install/libraries.bash
. "$here/libraries.bash"
for part; do
	cd "$work" || exit 1
	if declare -F "test_$part" >/dev/null; then "test_$part"; else not_ok "$part" 'no such part'; fi
done
done_testing
