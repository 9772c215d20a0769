# shellcheck shell=bash
# For tests of triage that need failures in a given order. Source it after command.sh.

# A hunt of three runs: one without faults, one with the faults FIRST, and one with SECOND. Each is a list of faults of a
# plan, in jq's syntax. It reports whether the last two runs failed, and leaves the hunt's output in $out_file.
# With -runs among the arguments, the further runs have SECOND too. $ordered_simrun names another binary, and
# $ordered_status another exit status than 1.
#
# An earlier hunt puts FIRST into a corpus, whose failures a hunt tries before its own plan. A corpus belongs to one
# command line, so both plans have the same file name.
# shellcheck disable=SC2154 # command.sh sets $work
ordered_hunt() { # NAME FIRST SECOND ARGUMENTS...
	local dir=$work/ordered
	local hunt=("${ordered_simrun:-simrun}" hunt -j 1 -max-stall 0 -corpus "$dir/corpus" -plan "$dir/plan.json")
	rm -rf "$dir" && mkdir "$dir"
	jq -n "{faults: [$2]}" >"$dir/plan.json"
	capture "${hunt[@]}" -runs 2 -until-fail -shrink 0 "${@:4}"
	jq -n "{faults: [$3]}" >"$dir/plan.json"
	exits "${ordered_status:-1}" "$1" "${hunt[@]}" -v -runs 3 -json "$dir/runs.json" "${@:4}"
	equal "$1: both plans fail, in their order" \
		"$(jq -c 'select(.run <= 3 and .verdict == "fail") | [.run, (.faults | del(.reseed) | keys)]' "$dir/runs.json")" \
		"$(jq -nc "[2, [$2]], [3, [$3]] | .[1] |= (map(.kind) | unique)")"
}
