#!/usr/bin/env bash
# Every history of tests/checker/own gets its expected verdict, and so does every public one, if they are there.
# tests/checker/histories.tsv says which model and options a public history needs, and why.
#   HISTORIES   folder with manifest.tsv and the public histories; the first column of that file is a history's path,
#               and the fourth its verdict, ok or bad
#   CHECK       the command (default "simrun check")
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../lib/command.sh"
cd "$top" || exit 99
check=${CHECK:-simrun check} out_file=$work/out time_limit=
dir=${HISTORIES-}
table=tests/checker/histories.tsv

# one FILE OPTIONS EXPECTED
one() {
	# shellcheck disable=SC2086
	set -- "$1" "$3" $2
	file=$1 want=$2
	shift 2
	args=
	for a in "$@"; do args="$args $(printf %s "$a" | tr _ ' ' | sed 's/ /\\ /g')"; done
	eval "set -- $args"
	# shellcheck disable=SC2086 # words
	answers "$want" "$file $*" . $check -timeline none -history "$dir/$file" "$@"
}

tab=$(printf '\t')
while IFS="$tab" read -r file options edit want text; do
	case $file in '#'*) continue ;; esac
	# shellcheck disable=SC2086
	sed "${edit#-}" "tests/checker/own/$file" | $check $options -history - >"$out_file" 2>&1
	got=$?
	clean "own/$file $options: $text" "$([ "$got" = "$want" ] || echo "status $got"; grep -qF -- "$text" "$out_file" || show "$out_file")"
done <tests/checker/own/verdicts.tsv

manifest=$dir/manifest.tsv
if [ -z "$dir" ]; then
	skip 'the public histories' "HISTORIES is not set; they are published on github.com, in \
anishathalye/porcupine, jepsen-io/knossos, jepsen-io/elle and ligurio/elle-cli"
	done_testing
elif [ ! -f "$manifest" ]; then
	not_ok 'the public histories' "$manifest is missing"
	done_testing
fi
while IFS="$tab" read -r path _ _ verdict _; do
	[ "$path" = path ] && continue
	case $verdict in ok*) verdict=0 ;; bad*) verdict=1 ;; *) verdict=none ;; esac
	rows=0
	# The most special row counts: rows with an exact path before those with a glob.
	exact=$(awk -F'\t' -v p="$path" '$1 == p' "$table")
	while IFS="$tab" read -r glob options want why; do
		case $glob in '#'* | '') continue ;; esac
		[ -n "$exact" ] && [ "$glob" != "$path" ] && continue
		# shellcheck disable=SC2254
		case $path in $glob) ;; *) continue ;; esac
		rows=$((rows + 1))
		if [ "$want" = skip ]; then
			skip "$path" "$why"
			continue
		fi
		[ "$want" = manifest ] && want=$verdict
		one "$path" "$options" "$want"
	done <<ROWS
$(sed "s/$tab$tab/$tab-order=realtime$tab/" "$table")
ROWS
	[ $rows != 0 ] || not_ok "$path" "no row in $table"
done <"$manifest"
done_testing
