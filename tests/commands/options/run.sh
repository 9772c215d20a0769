#!/usr/bin/env bash
# The options of the commands that make runs, and what run directories record of them.
# TAP; run.sh pairs [COMMAND...]|observers [starved]|damaged.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=/dev/null
. "$top/tests/commands/options/${1:-pairs}.sh"
done_testing
