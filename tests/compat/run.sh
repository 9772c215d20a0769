#!/usr/bin/env bash
# Compatibility between builds and versions: see docs/compatibility.md.
#
#   run.sh                  the built-in tool, the list of the present interface, and the releases' files in files/
#   run.sh builds           the present build against a build by clang
#   run.sh formatN          the present build against the release of tools/releases.tsv that wrote this format version
#   run.sh formatN PART...  only these parts, or folders of parts; the end of this file has those of each release
#
# Each find is replayed, also from its archive, and its pin file is retested. The other commands get only the first
# find and the first of some parts, and the most expensive finds and most workloads are left out, unless
# EVERY_FIND is set.
# shellcheck disable=SC2034,SC2317 # the parts use the variables and functions
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../lib/command.sh"
PATH=${PATH#*:} # each test chooses the simrun that its guests find
cache=$top/build/compat
chmod 755 "$work"
out=$work/out out_file=$work/out
as=() # the prefix that runs a command as another user

# Runs a command with a time limit. Its output goes to $out and its exit status to $status.
run() {
	timeout -k 5 600 "${as[@]}" "$@" >"$out" 2>&1 </dev/null
	status=$?
}

# Passes if the last command had this status and printed each text.
ended() { # NAME STATUS [TEXT...]
	local text
	equal "$1: exit status $2" "$status" "$2"
	for text in "${@:3}"; do says_text "$1: $text" "$text"; done
}

# Prints a complaint for each run directory that BINARY does not replay to its hash and verdict.
replay_complaints() { # BINARY DIR...
	local dir fields='[.determinism_hash, .host_calls, .verdict, .class]'
	[ $# -gt 1 ] || echo 'no run directory'
	for dir in "${@:2}"; do
		rm -f "$work/reports/replay.json"
		run "$1" replay -q -json "$work/reports/replay.json" "$dir"
		if ((status > 1)) || [ ! -s "$work/reports/replay.json" ] || [ "$(jq -c "$fields" "$dir/result.json")" != "$(jq -c "$fields" "$work/reports/replay.json")" ]; then
			echo "$dir: status $status"
			tail -n 8 "$out"
		fi
	done
}

# Makes a directory for a test and enters it.
enter() { # NAME
	mkdir -p "$work/$1" && cd "$work/$1" || exit 1
}

# Replaces a binary as a linker or `make install` does.
install_as() { # FROM TO
	mkdir -p "${2%/*}" && rm -f "$2" && cp "$1" "$2" || exit 1
}

# Builds the commit $RELEASE once, and sets $release to its source tree.
build_release() {
	release=$cache/$RELEASE
	[ ! -x "$release/simrun" ] || return 0
	if ! git -C "$top" cat-file -e "$RELEASE^{commit}" 2>/dev/null; then
		not_ok "$RELEASE is in the history" "commit $RELEASE is missing; this test needs a git clone with the
full history: in a shallow clone, run git fetch --unshallow"
		done_testing
	fi
	rm -rf "$release"
	mkdir -p "$release"
	git -C "$top" archive "$RELEASE" | tar -x -C "$release"
	# The default compiler also builds the present simrun, which some runs need in order to replay.
	# Since gcc 14, the hooks for CPython of 0.2.0 and 0.3.0 link only without the vectorizer.
	local compiler=${CC:-cc}
	[ "$($compiler -dumpversion | cut -d . -f 1)" -lt 14 ] || compiler+=' -fno-tree-vectorize'
	MAKEFLAGS='' timeout 1200 make -C "$release" -j "$(nproc)" SAN= WERROR= CFLAGS=-O0 CC="$compiler" >"$out" 2>&1 && return
	not_ok "$RELEASE builds" < <(tail -n 20 "$out")
	done_testing
}

# Puts Debian's runtimes first on the PATH. The releases were tested with these, and cannot read those that came later.
prefer_debian_runtimes() {
	local program
	mkdir -m 755 "$work/runtimes"
	for program in /usr/bin/{go,java,javac,python3}; do
		[ ! -x "$program" ] || ln -s "$program" "$work/runtimes/"
	done
	PATH=$work/runtimes:$PATH
	unset GOROOT
}

mkdir -m 777 "$work/reports"
format=1 parts=(tool interface files)
if [[ ${1-} = format* ]]; then
	have_namespaces "$1" 'the releases need them' || done_testing
	format=${1#format} parts=(stored)
	shift
	prefer_debian_runtimes
	((format < 2)) || parts+=(searches clients)
	((format < 3)) || parts+=(workloads scenarios threads flaky)
	((format < 4)) || parts+=(finds inputs)
	((format < 5)) || parts+=(answers sandboxes pins conversations)
	((format != 5)) || parts+=(guessed)
	((format < 6)) || parts+=(transports)
	((format != 6)) || parts+=(misread)
	((format != 7)) || parts+=(0.6.0)
	((format != 8)) || parts+=(0.7.0)
	((format != 9)) || parts+=(0.8.0)
	((format != 10)) || parts+=(0.9.0)
	parts+=(schemas)
fi
if ! read -r _ RELEASE release_name < <(grep "^$format"$'\t' "$top/tools/releases.tsv"); then
	not_ok "format$format" 'tools/releases.tsv has no such release'
	done_testing
fi
[ $# != 0 ] || set -- "${parts[@]}"
for part; do
	part_files=("$here/$part.bash")
	[ ! -d "$here/$part" ] || part_files=("$here/$part"/*.bash)
	for part_file in "${part_files[@]}"; do
		# shellcheck disable=SC1090
		if [ -f "$part_file" ]; then . "$part_file"; else not_ok "$part" 'unknown part'; fi
	done
done
done_testing
