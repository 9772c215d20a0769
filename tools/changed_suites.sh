#!/usr/bin/env bash
# Prints the suites that test the files which differ from a commit. Each line has a make target and its PARTS; a line
# without PARTS stands for the whole target. Prints nothing if no file differs.
#
#   tools/changed_suites.sh [COMMIT]     default: HEAD
#
# A file selects the suites of its row in tests/claims.tsv, and the unit tests if it is C. A file of a suite or an example
# selects the suites in its folder, and those whose scripts name it. Any other file selects all of make check.
set -eu -o pipefail
shopt -s extglob
cd "$(dirname "$0")/.."
changed=$(git diff --name-only --no-renames "${1:-HEAD}" -- && git ls-files --others --exclude-standard)
mapfile -t claims < <(grep -vE '^(#|$)' tests/claims.tsv)

# Prints the names and folders of the suites that test the file, or fails if none claims it.
suites_of() { # FILE
	local claim
	for claim in "${claims[@]}"; do
		# shellcheck disable=SC2053 # the column is a glob
		[[ $1 = ${claim%%$'\t'*} ]] || continue
		[[ $1 != *.[ch] ]] || echo units
		echo "${claim#*$'\t'}"
		return
	done
	[[ $1 =~ ^(tests/(unit|fuzz|checker|sdk|compat)|tests/[^/]+/[^/]+|examples/[^/]+)/ ]] || return 1
	grep -qF "${BASH_REMATCH[1]}/" tests/suites.tsv || return 1
	echo "${BASH_REMATCH[1]}"
	git grep -lF -e "$1" -- 'tests/*/*sh' | sed 's|/[^/]*$||' || true
}

words=
while IFS= read -r file; do
	[ -z "$file" ] || words+=" $(suites_of "$file" || echo ALL)"
done <<<"$changed"

awk -F '\t' -v words="${words//$'\n'/ }" '
	BEGIN { for (i = split(words, list, " "); i; i--) wanted[list[i]] }
	$1 ~ /^(check|check-long|lint)$/ {
		for (word in wanted)
			if ($2 == word || index(" " $3, " " word "/")) {
				parts[$1] = parts[$1] " " $2
				break
			}
	}
	END {
		if ("ALL" in wanted)
			parts["check"] = ""
		split("check check-long lint", tiers, " ")
		for (i = 1; i in tiers; i++)
			if (tiers[i] in parts)
				print tiers[i] parts[tiers[i]]
	}' tests/suites.tsv
