# shellcheck shell=bash
# Sourced by the check.sh of examples with planted bugs. SEEDS: how many the correct program must pass (default 50).
# TWICE: how many are run twice and compared (default 4). PLANTED: the numbers of the planted bugs to find (default all).
# shellcheck source=tests/lib/command.sh
. "$here/../../tests/lib/command.sh"
sdk=$top/sdk seeds=${SEEDS:-50}
logs=$work time_limit= # logs are not where the runs start: they would see them come

# compile PROGRAM...: C sources of the example.
compile() {
	local p
	for p in "$@"; do
		${CC:-gcc} -std=gnu11 -D_GNU_SOURCE -O1 -g -Wall -Wextra -I"$sdk/c" -I"$here/../lib" -o "$p" "$here/$p.c" "$sdk/c/simrun.c" || exit 1
	done
}

# correct ARGS...: simrun ARGS passes for all seeds, and every property is reached.
correct() {
	out_file=$logs/correct.log succeeds "correct: $seeds seeds pass" simrun -seeds "1-$seeds" -j 2 "$@"
	sed 's/^/# /' "$logs/correct.log"
	[ -e "$logs/twice.log" ] || twice "$@" # of several, the first
}

# twice ARGS...: with its faults, a seed is the same run each time. Properties that so few seeds do not reach are not the point.
twice() {
	local n=${TWICE:-4}
	"$simrun" -seeds "1-$n" -j 2 -check -json "$logs/twice.json" "$@" >"$logs/twice.log" 2>&1
	if [ "$(grep -c '"determinism_hash"' "$logs/twice.json")" = "$n" ] && ! grep -qE '"verdict":"(unrepeatable|error|harness)"|^FAIL.*nondeterminism' "$logs/twice.json" "$logs/twice.log"; then
		ok "correct: $n seeds twice are the same runs"
	else
		not_ok "correct: $n seeds twice are the same runs" <"$logs/twice.log"
	fi
}

# found BUG BUDGET CLASS TEXT ARGS...: BUG=n is found within so many seeds, as this class, with this text; and again. A bug may
# show itself in another way first, as one property of several: then the seeds behind that one are tried.
found() {
	local bug=$1 budget=$2 class=$3 text=$4 line seed=0
	shift 4
	[[ " ${PLANTED:-$bug} " = *" $bug "* ]] || return 0
	while :; do
		"$simrun" -seeds "$((seed + 1))-$budget" -until-fail -env "BUG=$bug" "$@" >"$logs/found.log" 2>&1
		line=$(grep -m 1 '^FAIL seed' "$logs/found.log")
		[[ $line != *"  $class: "*"$text"* && $line =~ ^FAIL\ seed\ ([0-9]+).*\ \ (property|linearizability|liveness):\  ]] || break
		seed=${BASH_REMATCH[1]}
		[ "$seed" -lt "$budget" ] || break
	done
	if [[ $line == *"  $class: "*"$text"* ]]; then
		ok "bug $bug: found, $(cut -d' ' -f1-3 <<<"$line") of $budget, $class"
	else
		not_ok "bug $bug: found within $budget seeds, $class: $text" <"$logs/found.log"
		return
	fi
	out_file=$logs/again.log answers 1 "bug $bug: again by replay" "^FAIL.*  $class: " simrun replay "seed-$(cut -d' ' -f3 <<<"$line")"
}
