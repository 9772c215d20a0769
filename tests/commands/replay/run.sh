#!/usr/bin/env bash
# A replay after the host's files have changed, and on another processor. Usage: run.sh store|processor
set -u
# shellcheck source=tests/commands/pack/lib.sh
. "$(dirname "$0")/../pack/lib.sh"
cd "$work" || exit 1
# shellcheck source=/dev/null
. "$here/${1:-store}.bash"
done_testing
