# shellcheck shell=bash
# The library of the shell suites: a scratch directory, and assertions about a command and what it printed. No
# assertion passes on empty input, unless its name says so.
#
# Sourcing it changes to the empty directory $work/cwd, which is removed at the end, and puts $simrun on the PATH.
# $top is the top of the source tree. A suite may then change these settings:
out_file=out   # holds the output of the last command; put it outside the directory if guests list that
err_file=      # if set, holds the standard error of the last command, which otherwise goes to $out_file
time_limit=300 # wall-clock seconds for one command; empty for no limit

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=tests/lib/tap.sh
. "$top/tests/lib/tap.sh"
simrun=$(realpath "${SIMRUN:-$top/build/simrun}")
work=$(mktemp -d /tmp/simrun-test-XXXXXX)
trap 'cd /; rm -rf "$work"' EXIT
mkdir "$work/bin" "$work/cwd" && ln -s "$simrun" "$work/bin/simrun" && cd "$work/cwd" || exit 1
PATH=$work/bin:$PATH
unset SIMRUN_NODE SIMRUN_IP SIMRUN_OUTPUT GITHUB_STEP_SUMMARY

# Lets an ordinary user enter $work and execute $simrun, which becomes a copy: that user may not reach the build.
share_with_users() {
	chmod 755 "$work" "$work/bin" "$work/cwd" && rm "$work/bin/simrun" && install -m 755 "$simrun" "$work/bin/simrun" || exit 1
	simrun=$work/bin/simrun
}

# Runs a command with its output in $out_file, and returns its status. It reports no result.
capture() { # COMMAND...
	if [ -n "$err_file" ]; then
		${time_limit:+timeout -k 5 "$time_limit"} "$@" >"$out_file" 2>"$err_file" </dev/null
	else
		${time_limit:+timeout -k 5 "$time_limit"} "$@" >"$out_file" 2>&1 </dev/null
	fi
}

exits() { # STATUS NAME COMMAND...
	capture "${@:3}"
	local got=$?
	if [ "$got" = "$1" ]; then
		ok "$2: exit status $1"
	else
		not_ok "$2: exit status $1" "got $got from: ${*:3}"$'\n'"$(show "$out_file" ${err_file:+"$err_file"})"
	fi
}

# exits and says in one result.
answers() { # STATUS NAME REGEX COMMAND...
	capture "${@:4}"
	local got=$?
	if [ "$got" = "$1" ]; then says "$2" "$3"; else not_ok "$2" "status $got, not $1: $(show "$out_file")"; fi
}

# A run, sweep or hunt ends with status 0, and says that runs have passed.
succeeds() { # NAME COMMAND...
	answers 0 "$1" '^PASS |: [1-9][0-9]* passed( \([0-9]+ hit the time horizon\))?, 0 failed' "${@:2}"
}

# Passes if grep ends with STATUS, and FILE is not empty.
expect_grep() { # STATUS GREP_OPTION NAME PATTERN [FILE]
	local file=${5:-$out_file} found=
	[[ -f $file && ! -s $file ]] || found=$(grep -a "$2" -- "$4" "$file" 2>&1 | tr -d '\0' && exit "${PIPESTATUS[0]}")
	if [ $? = "$1" ] && [ -s "$file" ]; then
		ok "$3"
	elif [ "$1" = 0 ]; then
		not_ok "$3" "no line matches '$4': $(show "$file")"
	else
		not_ok "$3" "expected output without '$4': $(head -c 1000 <<<"${found:-$file is empty}")"
	fi
}

says() { expect_grep 0 -E "$@"; }        # NAME REGEX [FILE]: a line matches
silent() { expect_grep 1 -E "$@"; }      # NAME REGEX [FILE]: there is output, and no line of it matches
says_text() { expect_grep 0 -F "$@"; }   # NAME TEXT [FILE]
silent_text() { expect_grep 1 -F "$@"; } # NAME TEXT [FILE]

# Prints "CLASS: MESSAGE", and a line "symptom: TEXT" for each symptom, from the result.json of each stored run that the
# output names.
stored_failures() {
	local dir
	sed -nE 's/^ *(run folder:|reproduce: .* replay) //p' "$out_file" | while IFS= read -r dir; do
		jq -r '"\(.class): \(.message)", "symptom: \(.symptoms[]? | .text, (.heading // empty))"' "$dir/result.json"
	done
}

# These pass if a line of stored_failures matches.
failed_with() { stored_failures >"$work/failures" 2>&1; says "$@" "$work/failures"; }           # NAME REGEX
failed_with_text() { stored_failures >"$work/failures" 2>&1; says_text "$@" "$work/failures"; } # NAME TEXT

# The command ends with status 1, and failed_with passes.
fails_with() { # NAME REGEX COMMAND...
	capture "${@:3}"
	local got=$?
	if [ "$got" = 1 ]; then failed_with "$1" "$2"; else not_ok "$1" "status $got, not 1: $(show "$out_file")"; fi
}

# Prints a regular expression for the last line of a search in which each of the RUNS has passed.
all_pass() { # RUNS
	echo "^PASS  0 failures in $1 runs? \([^)]*\)(\$|; no fault|; not everything|; [0-9]+ runs? had an error)"
}

# Passes if a sentence in the cause.json of a shrunk run matches.
cause_says() { # NAME REGEX [RUN_DIRECTORY]
	jq -r '.[].sentences[]' "${3:-.simrun/seed-1.shrunk}/cause.json" >"$work/sentences"
	says "$1" "$2" "$work/sentences"
}

# Passes if jq's CONDITION is true for at least one of the JSON values in FILE.
json_has() { # NAME CONDITION FILE
	if jq -se "any(.[]; ($2) == true)" "$3" >"$work/jq" 2>&1; then
		ok "$1"
	else
		not_ok "$1" "not true: $2"$'\n'"$(show "$work/jq" "$3" "$out_file")"
	fi
}

# Passes if CONDITION is true for the first cause in the cause.json of a shrunk run.
cause_has() { # NAME CONDITION [RUN_DIRECTORY]
	json_has "$1" ".[0] | $2" "${3:-.simrun/seed-1.shrunk}/cause.json"
}

# exits and json_has in one result. COMMAND begins with simrun, and gets the option -json "$work/results.json".
reports_json() { # STATUS NAME CONDITION COMMAND...
	local words=1 got
	[[ $5 != @(run|hunt|replay|shrink|retest) ]] || words=2
	rm -f "$work/results.json"
	capture "${@:4:words}" -json "$work/results.json" "${@:4+words}"
	got=$?
	if [ "$got" = "$1" ]; then
		json_has "$2" "$3" "$work/results.json"
	else
		not_ok "$2" "status $got, not $1: $(show "$out_file")"
	fi
}

# A search ends with status 0 after so many runs, and each of them has passed. COMMAND is as for reports_json.
passes_runs() { # RUNS NAME COMMAND...
	reports_json 0 "$2" '.verdict == "pass"' "${@:3}"
	equal "$2: the verdicts" "$(jq -sc 'map(.verdict // empty) | [length, unique]' "$work/results.json")" "[$1,[\"pass\"]]"
}

# Passes if the replay of a stored run ends with STATUS and has the recorded hash.
replays_alike() { # STATUS NAME RUN_DIRECTORY [OPTION...]
	reports_json "$1" "$2" ".determinism_hash == $(jq '.determinism_hash // "none"' "$3/result.json")" simrun replay "${@:4}" "$3"
}

# Takes rows of run/behaviours.def away from a stored run, as if an earlier release had recorded it.
drop_behaviours() { # RUN_DIRECTORY NAME...
	local edited
	edited=$(jq '.config.without += $ARGS.positional' "$1/run.json" --args "${@:2}") && echo "$edited" >"$1/run.json"
}

silent_or_empty() { # NAME REGEX [FILE]
	if [[ -f ${3:-$out_file} && ! -s ${3:-$out_file} ]]; then ok "$1"; else silent "$@"; fi
}

# jq prints null for a key that does not exist, so a wrong key would give equal texts for any two files.
only_nulls() { # TEXT
	local filler='([][{},"[:space:]]|"[^"]*":)'
	[[ $1 = *null* && $1 =~ ^$filler*(null$filler*)+$ ]]
}

equal() { # NAME GOT EXPECTED
	if only_nulls "$2"; then
		not_ok "$1" "got only nulls: '$2', expected '$3'; to test that a key is absent, use has(\"KEY\")"
	elif [[ $2 = *[![:space:]]* && $2 = "$3" ]]; then
		ok "$1"
	else
		not_ok "$1" "got '$2', expected '$3'$([ ! -s "$out_file" ] || echo "; the last output: $(show "$out_file")")"
	fi
}

empty() { # NAME GOT
	if [ -z "${2-no second argument}" ]; then ok "$1"; else not_ok "$1" "got '${2-}', expected nothing"; fi
}

holds() { # NAME ARITHMETIC
	if (($2)); then ok "$1"; else not_ok "$1" "not true: $2"$'\n'"$(show "$out_file")"; fi
}

# For use inside clean: complains, and fails, unless each REGEX matches a line of the output.
said() { # REGEX...
	local regex
	for regex; do
		grep -aqE -- "$regex" "$out_file" || { echo "no line matches '$regex': $(show "$out_file")" && return 1; }
	done
}

# Waits up to two minutes for COMMAND to succeed, but only while the process lives.
await() { # PID COMMAND...
	local end=$((SECONDS + 120))
	until "${@:2}"; do
		kill -0 "$1" 2>/dev/null && ((SECONDS < end)) || return 1
		sleep 0.05
	done
}

# shellcheck disable=SC2120 # the argument is optional
hash_line() { # [FILE]
	grep -a '^determinism hash' "${1:-$out_file}"
}

# Prints the hash of the last run in the output.
# shellcheck disable=SC2120 # the argument is optional
last_hash() { # [FILE]
	sed -n 's/^ *determinism hash \([0-9a-f]*\) .*/\1/p' "${1:-$out_file}" | tail -n 1
}

# Whether one short hunt finds a bug depends on its seed and on the host's programs, so this tests a rate.
often_finds() { # NAME ARGUMENTS...
	local seed status finds=0
	for ((seed = 1; seed <= 8 && finds < 3; seed++)); do
		capture simrun hunt -fault-counts -j 1 -seed "$seed" -until-fail -shrink 0 "${@:2}"
		status=$?
		if ((status > 1)) || ! grep -aqE '^[0-9]+ runs: [1-9][0-9]* passed' "$out_file"; then
			not_ok "$1" "seed $seed, status $status: $(show "$out_file")"
			return
		fi
		finds=$((finds + status))
	done
	equal "$1: with three of eight seeds" "$finds" 3
}
