#!/usr/bin/env bash
# Installs a system into its folder, and hunts it.
#
#   hunt.sh NAME [OPTION...]    the options are those of simrun hunt
#   hunt.sh NAME PIN...         retests pin files of that folder instead
set -eu
here=$(cd "$(dirname "$0")" && pwd)
simrun=$(realpath "${SIMRUN:-$here/../../simrun}")
if [ ! -f "$here/${1-}/simrun.json" ]; then
	echo "usage: hunt.sh NAME [OPTION... | PIN...]; NAME is one of: $(cd "$here" && dirname -- */simrun.json | xargs)" >&2
	exit 2
fi
cd "$here/$1"
shift
../lib/install.sh
[[ ${1-} != *.pin.json ]] || exec "$simrun" retest "$@"
[ ! -f test.sh ] || set -- "$@" ./test.sh
exec "$simrun" hunt -c simrun.json "$@"
