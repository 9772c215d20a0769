#!/usr/bin/env bash
# simrun and its unit tests compile without warnings. Prints TAP.
# Unless WERROR is set, as in CI, they get a build of their own: another flag would make the usual one start again.
set -u
cd "$(dirname "$0")/.." || exit 1
# shellcheck source=tests/lib/tap.sh
. tests/lib/tap.sh
build=build
[ "${WERROR-}" = -Werror ] || build=build/werror
clean "${CC:-cc} has no warnings" "$(make -s -k -j "${JOBS:-$(nproc)}" B=$build WERROR=-Werror $build/simrun-debug units >/dev/null)"
done_testing
