# shellcheck shell=bash
# What every build.sh of the pool begins with. Its argument is the directory to build into.
set -eu
out=$(realpath "$1")
sdk=$(realpath ../../../sdk)
cache=$(dirname "$out")/pool-cache
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cp simrun.json "$out"
mkdir -p "$out/data" # a directory that a run created would need a sync

# Unpacks a source distribution of PyPI, and moves its C sources to $scratch/VERSION.
pypi_sources() { # NAME VERSION
	[ -e "$cache/$1-$2.tar.gz" ] || python3 -m pip download -q --no-deps --no-binary "$1" -d "$cache" "$1==$2" || exit 77
	tar -C "$scratch" -xf "$cache/$1-$2.tar.gz"
	mv "$scratch/$1-$2/src" "$scratch/$2"
}

debian_package() { # NAME VERSION; it is only unpacked, into $scratch
	(cd "$scratch" && apt-get -qq -o APT::Sandbox::User=root download "$1" && dpkg -x "$1_$2"*.deb .) || exit 77
}

c_server() { # VERSION COMPILER-ARGUMENT...
	cc -g -pthread -I../lib -I"$sdk/c" -o "$out/server-$1" server.c "$sdk"/c/simrun{,_listen}.c "${@:2}"
}
