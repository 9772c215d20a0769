#!/usr/bin/env bash
# Runs install.bash of the current folder with the functions below, unless build/ is newer than the sources.
# Exits with 77 if a tool is missing.
set -eu
lib=$(cd "$(dirname "$0")" && pwd)

need() { # PROGRAM...
	for program; do
		command -v "$program" >/dev/null && continue
		echo "${PWD##*/} needs $program on the PATH: see examples/systems/README.md" >&2
		exit 77
	done
}

need_root() {
	[ "$(id -u)" != 0 ] || return 0
	echo "${PWD##*/} needs root: see examples/systems/README.md" >&2
	exit 77
}

debian_packages() { # NAME...; they are only unpacked, so they start no service
	need apt-get dpkg
	(cd build && apt-get -qq -o APT::Sandbox::User=root download "$@")
	for package in build/*.deb; do dpkg -x "$package" build && rm "$package"; done
}

go_build() { # PROGRAM PACKAGE MODULE@VERSION...
	need go
	printf 'module systems\nrequire simrun v0.0.0\nreplace simrun => ../../sdk/go\ngo 1.26.0\n%s\n' \
		"${GO_MOD_LINE-}" >build/go.mod
	[ $# = 2 ] || go get -modfile build/go.mod "${@:3}"
	CGO_ENABLED=0 go build -modfile build/go.mod -mod mod -buildvcs=false -o "build/$1" "$2"
}

rust_build() { # CRATE@VERSION...
	need cargo socat
	CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-$lib/build} \
		"$lib/../../lib/build_rust.sh" server.rs build/server serde_json@1.0.145 "$@"
}

conda_package() { # NAME=VERSION
	need micromamba
	micromamba create -q -y -p "$PWD/build/conda" --override-channels -c conda-forge "$1"
}

jars() { # GROUP:ARTIFACT:VERSION...
	need curl java
	for jar; do
		IFS=: read -r group name version <<<"$jar"
		curl -fsS -o "build/$name.jar" "https://repo.maven.apache.org/maven2/${group//.//}/$name/$version/$name-$version.jar"
	done
}

sources() { find . "$lib" "$lib/lists" "$lib/clients" -maxdepth 1 -type f ! -name '*.json' ! -name 'native*' "$@"; }
[ ! -e build/installed ] || [ -n "$(sources -newer build/installed)" ] || exit 0
echo "installing ${PWD##*/} into $PWD/build" >&2
rm -rf build data
mkdir build data # a directory that a run created would need a sync
# shellcheck source=/dev/null
. ./install.bash
touch build/installed
