#!/bin/sh
# Prints a command from the first code blocks of README.md, so that tests run it as written.
#
#   tools/readme_command.sh 1   the command that installs, builds and runs an example
#   tools/readme_command.sh 2   the command that runs the tests
set -eu
case ${1-} in
1 | 2) ;;
*) echo 'usage: readme_command.sh 1|2' >&2 && exit 2 ;;
esac
readme=$(dirname "$0")/../README.md
# The commands are the first two indented or fenced lines that call make.
command=$(awk -v wanted="$1" '
	/^```/ { fenced = !fenced; next }
	(fenced || /^    /) && /(^| )make( |$)/ && ++found == wanted { sub(/^ +/, ""); print; exit }' "$readme")
[ -n "$command" ] || { echo "readme_command.sh: README.md has no command $1" >&2 && exit 1; }
printf '%s\n' "$command"
