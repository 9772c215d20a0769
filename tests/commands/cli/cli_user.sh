#!/usr/bin/env bash
# Runs tests/commands/cli/cli.sh as an ordinary user, on a copy, because that user may be unable to read the checkout.
set -u
cd "$(dirname "$0")/../../.." || exit 1
# shellcheck source=tests/lib/tap.sh
. tests/lib/tap.sh
if [ "$(id -u)" != 0 ]; then
	skip 'the command line as another user' 'needs root'
	done_testing
fi
home=$(mktemp -d /tmp/simrun-user-XXXXXX)
trap 'rm -rf "$home"' EXIT
cp "${SIMRUN:-build/simrun}" "$home/simrun" &&
	cp --parents tests/commands/cli/cli.sh tests/lib/{tap,command}.sh tests/guest/programs/{thread/thread_idle.c,guest.h,machine.h} "$home" &&
	chown -R 65534:65534 "$home" &&
	setpriv --reuid=65534 --regid=65534 --clear-groups env "SIMRUN=$home/simrun" "HOME=$home" USER=nobody "$home/tests/commands/cli/cli.sh"
