#!/usr/bin/env bash
# Prints those of the files that differ from the commit in tools/lint-base.txt, each ended by a NUL.
# Prints all of them if LINT_ALL is set, if a file of their linter's rules in $RULES differs too, or if git lacks that commit.
#
#   tools/changed_files.sh FILE...     relative to the top of the checkout
set -u
cd "$(dirname "$0")/.." || exit 1
[ $# != 0 ] || exit 0
commit=$(tail -n 1 tools/lint-base.txt)
# shellcheck disable=SC2086 # several files
if [ -z "${LINT_ALL-}" ] && git cat-file -e "$commit" 2>/dev/null && { [ -z "${RULES-}" ] || git diff --quiet "$commit" -- $RULES; }; then
	git diff -z --name-only "$commit" -- "$@"
	git ls-files -z --others -- "$@"
else
	printf '%s\0' "$@"
fi
