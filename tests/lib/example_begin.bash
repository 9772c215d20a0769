# shellcheck shell=bash
# Sourced by what shows an example, from the top of the tree: $simrun, and what a test of examples/NAME/cluster.sh begins with.
# shellcheck source=tests/lib/tap.sh
. tests/lib/tap.sh
simrun=${SIMRUN:-build/simrun}
[[ $simrun = /* ]] || simrun=$PWD/$simrun

# begin NAME PROGRAM...: $cluster, and a directory to be in, $work. Skips all when a program is missing; it may be a file.
begin() {
	local p name=$1
	shift
	cluster=$PWD/examples/$name/cluster.sh
	PATH=$PATH:/usr/sbin:/usr/local/go/bin
	for p in "$@"; do
		if ! command -v "$p" >/dev/null && [ ! -e "$p" ]; then
			skip "$name" "no $p"
			done_testing
		fi
	done
	work=$(mktemp -d /tmp/simrun-example-XXXXXX)
	trap 'cd /; rm -rf "$work"' EXIT
	cd "$work" || exit 1
}
