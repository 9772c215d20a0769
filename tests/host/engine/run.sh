#!/usr/bin/env bash
# Tests simrun with Debian's Docker, a registry and Compose. This script gathers the files, and inside.sh has the tests.
#
#   run.sh [PART...]        parts: probes rebuild container dockerfile
#
# Docker and the registry are downloaded with apt-get and unpacked, not installed. They run in new pid, mount, network, IPC,
# UTS and cgroup namespaces, and in a new child of this script's cgroup. The suite removes that cgroup at its end.
set -u
here=$(realpath "$(dirname "$0")")
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
PATH=$PATH:/usr/sbin:/sbin
requires 'a real container engine' apt-get unshare findmnt ip gcc psql redis-server
cache=$top/build/cache/engine
compose=${COMPOSE:-$(command -v docker-compose)}
cgroups=$(findmnt -n -o TARGET -t cgroup2 | head -n 1)
[ $# -gt 0 ] || set -- probes rebuild container dockerfile

missing=
[[ $compose && $("$compose" version --short) != 1.* ]] || missing='docker-compose 2 or later on the PATH, or its path in COMPOSE'
[ "$cgroups" ] || missing='cgroups of version 2'
[ "$(id -u)" = 0 ] && [ "${SIMRUN_SANDBOX-}" != plain ] || missing='root, and namespaces'
if [ "$missing" ]; then
	skip 'a real container engine' "needs $missing"
	done_testing
fi

# Runs MAKE DIRECTORY.new and renames its result, unless DIRECTORY exists.
cached() { # DIRECTORY MAKE
	[ ! -d "$1" ] || return 0
	rm -rf --one-file-system "$1.new"
	mkdir "$1.new"
	"$2" "$1.new"
	mv "$1.new" "$1"
}

# shellcheck disable=SC2317 # cached calls it
unpack_packages() { # DIRECTORY
	apt-get -qq download "${packages[@]}"
	for package in ./*.deb; do dpkg-deb -x "$package" "$1"; done
	rm ./*.deb
}

# Writes base.tar, a minimal Debian, and a repository with the packages that packaging/Dockerfile installs.
# shellcheck disable=SC2317 # cached calls it
make_base() { # DIRECTORY
	local codename mirror wanted
	codename=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
	# shellcheck disable=SC2016 # apt-get expands it
	mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' "Codename: $codename" | head -n 1)
	DEBOOTSTRAP_DIR=$work/packages/usr/share/debootstrap unshare --mount --pid --fork --mount-proc \
		"$work/packages/usr/sbin/debootstrap" --variant=minbase "$codename" "$work/base" "$mirror"
	rm "$work"/base/var/cache/apt/archives/*.deb
	echo 'deb [trusted=yes] http://127.0.0.1:8000/ ./' >"$work/base/etc/apt/sources.list"
	tar -C "$work/base" -cf "$1/base.tar" .
	mkdir -p "$1/repository/partial"
	# The list lacks the compiler if this host has one, but the base image has none.
	mapfile -t wanted < <("$top/tools/install-deps.sh" -list build && echo clang-22)
	apt-get install -qq -y --download-only --no-install-recommends -o Dir::State::status="$work/base/var/lib/dpkg/status" \
		-o Dir::Cache::archives="$1/repository" -o Dir::Cache::pkgcache= -o Debug::NoLocking=1 "${wanted[@]}"
	(cd "$1/repository" && dpkg-scanpackages . >Packages)
}

gather() (
	set -e
	packages=(docker.io containerd runc tini docker-registry libdevmapper1.02.1 debootstrap musl musl-dev)
	# Debian 13 has the client in a package of its own.
	[[ $(apt-cache depends docker.io) != *' docker-cli'* ]] || packages+=(docker-cli)
	mkdir -p "$cache"
	exec 9>"$cache/lock"
	flock 9
	unpacked=$cache/packages-$(apt-get download --print-uris "${packages[@]}" | cksum | cut -d' ' -f1)
	cached "$unpacked" unpack_packages
	ln -s "$unpacked" "$work/packages"
	install "$compose" "$work/bin/docker-compose"
	[[ " $* " = *' dockerfile '* ]] || exit 0
	base=$cache/base-$("$top/tools/install-deps.sh" -list build | cat - /etc/debian_version | cksum | cut -d' ' -f1)
	cached "$base" make_base
	ln -s "$base" "$work/debian"
)

describe_host() {
	ip -o link | cut -d: -f2
	findmnt -rn -o TARGET
	cat /proc/sys/net/ipv4/ip_forward /proc/sys/kernel/keys/root_max* /proc/sys/kernel/hostname
	ls -d /etc/docker /var/lib/docker /opt/containerd /run/docker* /run/containerd 2>&1
}

umask 022
share_with_users
gather "$@" >out 2>&1
status=$? # in a condition, set -e would have no effect
[ "$status" = 0 ] || { not_ok 'the packages are fetched' "$(show out)"; done_testing; }

describe_host >host.before
cgroup=$(mktemp -d "$cgroups$(sed -n 's/^0:://p' /proc/self/cgroup)/simrun-engine-XXXXXX") || exit 1
remove_cgroup() {
	for _ in {1..100}; do # the kernel is still killing the namespace's processes
		find "$cgroup" -depth -type d -exec rmdir {} + 2>/dev/null && return
		[ -d "$cgroup" ] || return 0
		sleep 0.1
	done
	echo "cannot remove $cgroup" >&2
	return 1
}
trap 'remove_cgroup; cd /; rm -rf --one-file-system "$work"' EXIT
(
	echo "$BASHPID" >"$cgroup/cgroup.procs" || exit 1
	SIMRUN=$simrun ENGINE_FILES=$work exec setpriv --pdeathsig KILL unshare --pid --mount --net --ipc --uts --cgroup \
		--propagation private --fork --mount-proc --kill-child "$here/inside.sh" "$@"
) | tee inside.tap | grep -v '^1\.\.'
tap_n=$(grep -cE '^(not )?ok ' inside.tap)
tap_failed=$(grep -c '^not ok ' inside.tap)
says 'the tests in the namespaces have reached their end' '^1\.\.[1-9]' inside.tap
if [[ " $* " = *' container '* ]]; then
	answers 1 "the container's find replays on the host, without its project or images" '^the same run as recorded' \
		env XDG_CACHE_HOME="$work/cache" simrun replay "$work/find.tar.zst"
fi
clean "the host's network, mounts, settings and cgroups are as they were" "$(remove_cgroup && describe_host | diff host.before -)"
done_testing
