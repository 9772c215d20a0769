#!/usr/bin/env bash
# Prints the PARTS of make check that test the files which differ from a commit, by the first table of tests/README.md.
# The unit tests are always among them.
#
#   tools/changed_suites.sh [COMMIT]     default: HEAD
set -eu -o pipefail
cd "$(dirname "$0")/.."
changed=$(git diff --name-only --no-renames "${1:-HEAD}" -- && git ls-files --others --exclude-standard)

# Prints a folder of suites, and a folder whose files they test, on each line.
pairs() {
	local group folder name
	# shellcheck disable=SC2016 # backticks of Markdown
	sed -nE 's/^\| `([a-z]+)\/` \|.*\| (`.*`) \|$/\1 \2/p' tests/README.md | sed 's/`,\{0,1\}//g' | while read -ra group; do
		for folder in "${group[@]:1}"; do
			[[ $folder =~ ^(.*)\{(.*)\}/$ ]] || { echo "tests/${group[0]} $folder" && continue; }
			for name in ${BASH_REMATCH[2]//,/ }; do echo "tests/${group[0]} ${BASH_REMATCH[1]}$name/"; done
		done
	done
	printf '%s\n' 'tests/checker checker/' 'tests/sdk sdk/'
	grep -oP '^check\t.*?\s\K(tests/[a-z]+(/[\w-]+(?=/))?|examples/[\w-]+)' tests/suites.tsv | sed 's|.*|& &/|'
}

pairs | while read -r suites folder; do
	[[ $'\n'$changed != *$'\n'"$folder"* ]] || echo "$suites"
done | sort -u | xargs echo units
