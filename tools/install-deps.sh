#!/usr/bin/env bash
# Installs the Debian 12 packages that simrun needs. Uses sudo unless it runs as root; does nothing if all are installed.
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

build=(gcc make libc6-dev libseccomp-dev libunwind-dev libcap-dev libjansson-dev libxxhash-dev libzydis-dev libdw-dev
	libelf-dev libiberty-dev libarchive-dev nettle-dev libexpat1-dev dpkg-dev sqlite3)
test=(libcmocka-dev ca-certificates git curl procps iproute2 bsdextrautils bsdutils netcat-openbsd openssl perl python3
	zstd musl python3-numpy libopenblas0-pthread
	python3-pip python3-setuptools python3-wheel python3-yaml python3-pytest python3-pytest-xdist
	g++ clang libclang-rt-14-dev gdb golang-go default-jdk-headless nodejs rustc tshark jq shellcheck mandoc
	bash-completion zsh fish redis-server redis-tools)
ci=(lintian pkg-config
	etcd-server etcd-client nats-server memcached nginx-light mosquitto mosquitto-clients postgresql postgresql-client
	libzookeeper-java slurm-wlm munge chromium expect tmux libpython3.11-testsuite
	cmake libgtest-dev python3-coverage
	python3-psycopg2 cargo maven junit4 libsurefire-java libmaven-compiler-plugin-java
	libmaven-resources-plugin-java clang-format-14 clang-tidy-14 python3-venv)
# Other builds of the nodejs package include npm, and conflict with Debian's npm package.
[ -e /usr/bin/npm ] || ci+=(npm)
soak=(mariadb-server rsync xz-utils valgrind qemu-system-x86 busybox-static cpio e2fsprogs dosfstools debootstrap
	skopeo umoci socat strace fio xfsprogs btrfs-progs python3-django)
services=(fio redis-server etcd nats-server memcached nginx mosquitto postgresql mariadb munge slurmctld slurmd)

die() { # STATUS MESSAGE
	echo "install-deps.sh: $2" >&2
	exit "$1"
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
if [ -n "$list" ]; then
	printf '%s\n' "${packages[@]}"
	exit
fi
command -v dpkg-query >/dev/null || die 1 "this system has no dpkg; install the equivalents of: ${packages[*]}"

missing=()
for package in "${packages[@]}"; do
	[[ $(dpkg-query -W -f '${db:Status-Status} ' "$package" 2>/dev/null) = 'installed '* ]] || missing+=("$package")
done
[ ${#missing[@]} != 0 ] || exit 0
if [ "$(id -u)" != 0 ]; then
	command -v sudo >/dev/null || die 1 "sudo is not installed; run as root: $0 $1"
	echo "install-deps.sh: using sudo to install ${missing[*]}" >&2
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
apt-get install -y -q --no-install-recommends "${missing[@]}"

for service in "${new_services[@]}"; do
	[ -e "/lib/systemd/system/$service.service" ] || continue
	if command -v systemctl >/dev/null; then
		systemctl --quiet disable "$service"
	elif [ -e "/etc/init.d/$service" ]; then
		update-rc.d "$service" disable
	fi
done
