# shellcheck shell=bash
# Sourced by the parts of this suite, whose runs leave the output of -v in ./log. $what names the current run.
# shellcheck source=tests/lib/command.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../lib/command.sh"
share_with_users
out_file=log what=

# Prints the lines of a node, without the times.
lines_of() { sed -n "s/^[0-9.]*s $1 | //p" log; } # NODE

# The node printed exactly these lines.
node_says() { equal "$what: $2" "$(lines_of "$1")" "$3"; } # NODE NAME LINES
