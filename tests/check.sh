#!/usr/bin/env bash
# Runs the suites of tests/suites.tsv. Prints what fails or is skipped, and ends with "N passed, N failed, N skipped".
#
#   tests/check.sh [-tier TIER] [SUITE...]   the suites of one tier (default: check), or only those named
#   tests/check.sh [-tier TIER] FOLDER...    its suites in these folders, such as tests/search
#   tests/check.sh -total TIER...            the failures and the sum of the last runs of these tiers
#   tests/check.sh -costs TIER...            the CPU time of their suites in those runs, and the ten most expensive
#
#   SIMRUN         the binary (default: build/simrun)
#   JOBS           suites at a time (default: the number of CPUs; soak and check-systems: 1)
#   LIMIT          wall-clock seconds for one suite (default: 1800; check-systems: no limit)
#   FAIL_ON_SKIP   if set, a skipped test fails unless tests/allowed-skips.tsv lists it
#   LEAVE_TO_SOAK  if set, the rows that end with "# left to soak" do not run; soak has them as TIER-SUITE
#
# The output of each suite is in build/TIER/SUITE.log. Without SUITE or FOLDER, the tiers soak and check-systems resume:
# they count the earlier results of each suite that has passed with the same command and the same code of simrun.
set -u
cd "$(dirname "$0")/.." || exit 1
table=tests/suites.tsv
passed=0 failed=0 skipped=0

die() {
	echo "check.sh: $1" >&2
	exit 2
}

# Prints the rows of the table, and after them a row of soak for each one that is left to soak.
rows() {
	sed "${LEAVE_TO_SOAK:+/\\t# left to soak\$/d}" "$table"
	echo
	sed -nE 's/^([^#\t]+)\t(.*)\t# left to soak$/soak\t\1-\2/p' "$table"
}

# Prints the last line and exits.
finish() {
	echo "$passed passed, $failed failed, $skipped skipped"
	exit $((failed != 0))
}

total() { # TIER...
	local tier p f s
	for tier; do
		if [ -s "build/$tier/total" ]; then
			read -r p f s <"build/$tier/total"
			echo "# $tier: $p passed, $f failed, $s skipped"
		else
			p=0 f=1 s=0
			echo "not ok - $tier did not run to its end"
		fi
		[ ! -s "build/$tier/failures" ] || sed 's/^/#   /' "build/$tier/failures"
		passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
	done
	finish
}

costs() { # TIER...
	local target name _
	while IFS=$'\t' read -r target name _; do
		[[ " $* " = *" $target "* && -s build/$target/$name.time ]] || continue
		awk -v row="$target $name" 'END { print $2 + $3, row }' "build/$target/$name.time"
	done < <(rows) | sort -rn | awk 'NR <= 10 { printf "# %6.0f CPU s  %s %s\n", $1, $2, $3 } { sum += $1 }
		END { printf "# %.1f CPU minutes in %d suites\n", sum / 60, NR }'
}

# A suite that no row calls would never run.
check_table() {
	local script rows
	rows=$(grep -v '^#' "$table")
	for script in tests/{*,*/*,*/*/*}/run.sh examples/*/check.sh; do
		[[ -e $script && $rows != *"$script"* ]] || continue
		echo "not ok - $script is in no row of $table" | tee -a "$logs/failures"
		failed=$((failed + 1))
	done
}

skip_is_allowed() { # SUITE LINE
	local suite pattern reason
	while IFS=$'\t' read -r suite pattern reason; do
		# shellcheck disable=SC2053 # the column is a glob
		[[ $suite = "$1" && $2 = $pattern && -n $reason ]] && return
	done <tests/allowed-skips.tsv
	return 1
}

# Counts the results in the log of a suite that has ended. A suite must also exit with 0 and keep to its plan.
report() { # SUITE STATUS
	local log=$logs/$1.log p f s=0 plan line unlisted problem='' notes='' times='' is_whole=1
	p=$(grep -aE '^ok ' "$log" | grep -avc '# SKIP')
	f=$(grep -acE '^not ok ' "$log")
	plan=$(sed -nE 's/^1\.\.([0-9]+).*/\1/p' "$log" | tail -n 1)
	if [ "$f" != 0 ]; then
		:
	elif [ "$2" != 0 ]; then
		problem="ended with status $2"
	elif [ "$plan" != "$(grep -acE '^ok ' "$log")" ]; then
		problem="its results do not match its plan (${plan:-none})"
	elif [ "$plan" = 0 ] && ! grep -aq '^1\.\.0 # SKIP' "$log"; then
		problem='ran no test'
	fi
	while IFS= read -r line; do
		unlisted=
		skip_is_allowed "$1" "$line" || unlisted=1 is_whole=
		if [[ -z $unlisted || -z ${FAIL_ON_SKIP-} ]]; then
			s=$((s + 1)) notes+="# skipped: $line"$'\n'
		else
			f=$((f + 1)) notes+="not ok - $1: skipped, and not in tests/allowed-skips.tsv: $line"$'\n'
		fi
	done < <(sed -nE '/# SKIP/s/^(ok [0-9]* *- |ok [0-9]* *|1\.\.0 )//p' "$log")
	if [ -n "$problem" ]; then
		f=$((f + 1)) notes+="not ok - $1: $problem"$'\n'$(tail -n 12 "$log" | sed 's/^/# /')$'\n'
	fi
	[ ! -s "$logs/$1.time" ] || times=$(awk 'END { printf " (%.0f s, %.0f CPU s)", $1, $2 + $3 }' "$logs/$1.time")
	{
		echo "# $1: $p passed, $f failed, $s skipped$times"
		grep -a -A 12 '^not ok ' "$log" | grep -av '^ok '
		printf '%s' "$notes"
	} | if [ "$f" = 0 ]; then cat; else tee -a "$logs/failures"; fi
	passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
	# A suite with an unlisted skip runs again, because its programs may have been installed since.
	[[ -z $resumes || $f != 0 || -z $is_whole ]] || stamp "$1" >"$logs/$1.passed"
}

# Prints what must stay the same for the result of a suite to count in a later run.
stamp() { # SUITE
	echo "$code_sum ${commands[$1]}"
}

start() { # SUITE COMMAND
	rm -f "$logs/$1".{time,passed}
	# shellcheck disable=SC2016 # the inner shell expands it
	timeout -k 10 "$limit" bash -c 'TIMEFORMAT="%R %U %S"; { time $3 bash -c "$1" 2>&1; } 2>"$2"' - "$2" "$logs/$1.time" \
		"$wrapper" >"$logs/$1.log" </dev/null &
	running[$!]=$1
}

# Waits until at most COUNT suites are running.
wait_for() { # COUNT
	local pid
	while [ ${#running[@]} -gt "$1" ]; do
		wait -n
		for pid in "${!running[@]}"; do
			! kill -0 "$pid" 2>/dev/null || continue
			wait "$pid"
			report "${running[$pid]}" $?
			unset "running[$pid]"
		done
	done
}

# Prints the tier and suite of each row that has this name, or whose script is in this folder.
rows_of() { # SUITE|FOLDER
	local folder=${1#./}
	awk -F '\t' -v name="$1" -v folder=" ${folder%/}/" \
		'/^[^#]/ && ($2 == name || index(" " $3, folder)) { print $1, $2 }' <(rows)
}

# Reduces $suites to those that the arguments select.
select_suites() { # SUITE|FOLDER...
	local word suite found tiers selected=()
	for word; do
		found=$(rows_of "$word" | sed -n "s/^$tier //p")
		tiers=$(rows_of "$word" | cut -d ' ' -f 1 | uniq | xargs)
		[ -n "$tiers" ] || die "$tier has no suite '$word'; expected a name of $table, or a folder such as tests/search"
		[ -n "$found" ] || die "$tier has no suite '$word'; use one of the targets: $tiers"
		for suite in $found; do
			[[ " ${selected[*]} " = *" $suite "* ]] || selected+=("$suite")
		done
	done
	suites=("${selected[@]}")
}

tier=check
case ${1-} in
-total) shift && total "${@:-check}" ;;
-costs) shift && costs "${@:-check}" && exit ;;
-tier) tier=${2-} && shift $(($# < 2 ? 1 : 2)) ;;
esac
declare -A commands=() running=()
suites=()
while IFS=$'\t' read -r row_tier suite command; do
	[[ $row_tier =~ ^(#.*|check|check-long|check-san|check-systems|lint|soak)?$ ]] ||
		die "$table: unknown tier '$row_tier'; expected a make target, a name and a command, separated by tabs"
	[[ -n $tier && $row_tier = "$tier" ]] || continue
	[[ -n $command && -z ${commands[$suite]-} ]] || die "$table: $tier $suite: expected one row, with a command"
	commands[$suite]=$command
	suites+=("$suite")
done < <(rows)
[ ${#suites[@]} != 0 ] || die "$table has no tier '$tier'"
[ $# = 0 ] || select_suites "$@"

SIMRUN=$(realpath -m "${SIMRUN:-build/simrun}")
export SIMRUN
# The suites read this to skip what needs namespaces. It also keeps simrun from mentioning its choice in every output.
! "$SIMRUN" doctor 2>/dev/null | grep -q '^OK *sandbox *plain' || export SIMRUN_SANDBOX=plain
unset MAKEFLAGS MAKELEVEL MFLAGS # some tests run make themselves
unset DEBUGINFOD_URLS            # not every suite sources tests/lib/tap.sh
jobs=${JOBS:-$(nproc)} limit=${LIMIT:-1800} resumes=
[ "$tier" != check-systems ] || limit=${LIMIT:-0}
if [[ $tier = soak || $tier = check-systems ]]; then
	jobs=${JOBS:-1} resumes=1
	# Unlike the binary, its library does not name the commit, so a commit that only repairs a test keeps the other results.
	code=${SIMRUN%/*}/libsimrun.a
	[ -f "$code" ] || code=$SIMRUN
	code_sum=$(cksum <"$code")
else
	export LOAD_NICE=${LOAD_NICE:-19} # the suites are each other's load
fi
[[ $jobs =~ ^[1-9][0-9]*$ ]] || die "invalid JOBS '$jobs': expected a number greater than zero"
logs=build/$tier wrapper=
[ "$tier" != check-san ] || wrapper=tests/lib/sanitizers/watch.sh
mkdir -p "$logs" && rm -f "$logs/total" "$logs/failures" || exit 2
# Each suite has its own process group, which ^C does not reach. timeout passes the signal on to the group.
trap 'kill "${!running[@]}" 2>/dev/null; wait; exit 130' INT TERM HUP

check_table
for suite in "${suites[@]}"; do
	wait_for $((jobs - 1))
	if [[ -n $resumes && $# = 0 ]] && stamp "$suite" | cmp -s - "$logs/$suite.passed"; then
		report "$suite" 0
		continue
	fi
	if reason=$(grep -soP "^suite\t$suite\t\K.*" "tests/skip-$(uname -m).tsv"); then
		commands[$suite]="echo '1..0 # SKIP' ${reason@Q}"
	fi
	start "$suite" "${commands[$suite]}"
done
wait_for 0
echo "$passed $failed $skipped" >"$logs/total"
[[ -z $resumes || $# != 0 ]] || costs "$tier"
echo "# $tier: $SECONDS s"
finish
