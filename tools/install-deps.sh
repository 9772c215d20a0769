#!/usr/bin/env bash
# Installs the Debian packages that simrun needs. Uses sudo unless it runs as root; does nothing if all are installed.
# On a system without apt it names the libraries, and fails unless they are there.
#
#   tools/install-deps.sh [-list] GROUP
#
#   build   make, and the example of the README
#   test    the above and make check
#   ci      the above and make check-long, make check-san, make lint
#   soak    the above and the virtual machines of make soak
#   -list   print the packages and install nothing
#
# The tests start their own servers. A server that this script installs is not started, and is not enabled at boot.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin

build=(gcc make dpkg-dev sqlite3)
"$(dirname "$0")/find-compiler.sh" >/dev/null || build+=(clang-22)
libraries=
while IFS=$'\t' read -r name version package _; do
	[[ $name != '#'* ]] || continue
	build+=("$package")
	[ "$version" = - ] || name+=" >= $version"
	libraries+=${libraries:+, }$name
done <"$(dirname "$0")/libraries.tsv"
# @clang@ and @python3@ stand for the version of that package which the system has.
test=(libcmocka-dev ca-certificates git curl procps iproute2 bsdextrautils bsdutils netcat-openbsd openssl perl python3
	zstd musl python3-numpy libopenblas0-pthread
	python3-pip python3-setuptools python3-wheel python3-yaml python3-pytest python3-pytest-xdist
	g++ clang libclang-rt-@clang@-dev gdb golang-go default-jdk-headless nodejs rustc tshark jq tzdata shellcheck mandoc
	bash-completion zsh fish redis-server redis-tools)
ci=(lintian pkg-config dwz mold libdebuginfod1
	etcd-server etcd-client nats-server memcached nginx-light mosquitto mosquitto-clients postgresql postgresql-client
	libzookeeper-java slurm-wlm munge chromium expect tmux libpython@python3@-testsuite
	lcov cmake libgtest-dev python3-coverage python3-jsonschema
	python3-psycopg2 cargo maven junit4
	clang-22 libclang-rt-22-dev clang-format-22 clang-tidy-22 python3-venv python3-django)
# Other builds of the nodejs package include npm, and conflict with Debian's npm package.
[ -e /usr/bin/npm ] || ci+=(npm)
soak=(mariadb-server rsync xz-utils valgrind qemu-system-x86 busybox-static cpio e2fsprogs dosfstools debootstrap
	wget skopeo umoci socat strace fio xfsprogs btrfs-progs ruby ruby-rspec chromium-headless-shell
	openssh-server openssh-client)
if [ "$HOSTTYPE" = x86_64 ]; then
	ci+=(gcc-aarch64-linux-gnu libc6-dev-arm64-cross)
	soak+=(qemu-system-arm)
fi
services=(fio redis-server etcd nats-server memcached nginx mosquitto postgresql mariadb munge slurmctld slurmd ssh)

die() { # STATUS MESSAGE
	echo "install-deps.sh: $2" >&2
	exit "$1"
}

# Replaces the placeholders in $packages. They stay if apt has no package lists yet.
resolve_versions() {
	local name version
	for name in clang python3; do
		[[ ${packages[*]} = *@$name@* ]] || continue
		version=$(LC_ALL=C apt-cache depends "$name" 2>/dev/null |
			sed -nE 's/^ *Depends: (clang-|python)([0-9.]+)$/\2/p') || continue
		[ -z "$version" ] || packages=("${packages[@]/@$name@/$version}")
	done
}

find_missing() {
	local package
	missing=()
	for package in "${packages[@]}"; do
		[[ $(dpkg-query -W -f '${db:Status-Status} ' "$package" 2>/dev/null) = 'installed '* ]] || missing+=("$package")
	done
}

# Succeeds if the build can go on, so that the README's commands work once the user has installed the libraries.
without_apt() { # GROUP
	local others=("${packages[@]:${#build[@]}}")
	# shellcheck disable=SC2086 # as in make, each may have several words
	if ! { hash make sqlite3 && "$(dirname "$0")/check-libraries.sh" ${CC:-$("$(dirname "$0")/find-compiler.sh")} ${CPPFLAGS-} ${LDFLAGS-}; } 2>/dev/null; then
		die 1 "this system has no apt; install GCC 16 or clang 22, make, sqlite3, and these libraries with their headers: $libraries"
	fi
	[ "$1" = build ] || echo "install-deps.sh: this system has no apt; the tests need the equivalents of: ${others[*]/@*@/N}" >&2
}

list=
[ "${1-}" != -list ] || { list=1 && shift; }
case $*. in
build.) packages=("${build[@]}") ;;
test.) packages=("${build[@]}" "${test[@]}") ;;
ci.) packages=("${build[@]}" "${test[@]}" "${ci[@]}") ;;
soak.) packages=("${build[@]}" "${test[@]}" "${ci[@]}" "${soak[@]}") ;;
*) die 2 'usage: install-deps.sh [-list] build|test|ci|soak' ;;
esac
resolve_versions
if [ -n "$list" ]; then
	printf '%s\n' "${packages[@]}"
	exit
fi
if ! hash dpkg-query apt-get 2>/dev/null; then
	without_apt "$1"
	exit
fi

find_missing
[ ${#missing[@]} != 0 ] || exit 0
if [ "$(id -u)" != 0 ]; then
	command -v sudo >/dev/null || die 1 "sudo is not installed; run as root: $0 $1"
	echo "install-deps.sh: using sudo to install ${missing[*]/@*@/N}" >&2
	exec sudo "$0" "$1"
fi

new_services=()
for service in "${services[@]}"; do
	[ -e "/lib/systemd/system/$service.service" ] || new_services+=("$service")
done

# Packages ask policy-rc.d before they start a service. This one refuses only during this installation, so it does no
# harm if it outlives the script. An administrator's own policy stays in place.
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
	trap 'rm -f "$policy"' EXIT
	# shellcheck disable=SC2016 # the policy script expands it
	printf '%s\n' '#!/bin/sh' '[ -z "${SIMRUN_INSTALL_DEPS-}" ] || exit 101' >"$policy"
	chmod 755 "$policy"
fi
export SIMRUN_INSTALL_DEPS=1 DEBIAN_FRONTEND=noninteractive
apt-get update -q || echo 'install-deps.sh: apt-get update failed; using the package lists that are present' >&2
resolve_versions
find_missing
apt-get install -y -q --no-install-recommends "${missing[@]}" ||
	die $? "apt-get failed; if this system lacks a package, install the equivalents of: $0 -list $1"

for service in "${new_services[@]}"; do
	[ -e "/lib/systemd/system/$service.service" ] || continue
	if command -v systemctl >/dev/null; then
		systemctl --quiet disable "$service"
	elif [ -e "/etc/init.d/$service" ]; then
		update-rc.d "$service" disable
	fi
done
