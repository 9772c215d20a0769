#!/usr/bin/env bash
# A correct program, a crash, a deadlock and a race for each runtime, in the release on the PATH and in Debian's.
# Each failure must have status 1, and name the line that a comment marks in the program.
# run.sh [LANGUAGE...]; RELEASES may be "default" or "debian".
# The races of Debian's releases need the longest hunts, so they are tested only if RELEASES is set.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
here=$top/tests/real/runtimes out_file=$work/out

# The language, its program, the tool that builds or runs that, and the cases.
table='
c       guest.c     gcc      correct crash deadlock race
c++     guest.cc    g++      correct crash deadlock race
go      guest.go    go       correct crash deadlock race
rust    guest.rs    rustc    correct crash deadlock race
python  guest.py    python3  correct crash deadlock race
java    Guest.java  javac    correct crash deadlock race
node    guest.js    node     correct crash deadlock await
'

# Builds the program in the current directory, and sets `guest` to the command that runs it.
build() { # LANGUAGE SOURCE TOOL
	guest=(./guest)
	case $1 in
	c) "$3" -O2 -g -pthread -o guest "$2" ;;
	c++) "$3" -std=c++23 -O2 -g -pthread -o guest "$2" ;;
	go) env -u GOROOT CGO_ENABLED=0 "$3" build -o guest "$2" ;;
	rust) "$3" --edition 2021 -O -g -o guest "$2" ;;
	python) guest=("$("$3" -c 'import sys; print(sys.executable)')" -S "$2") ;;
	java) guest=("${3%c}" -Xshare:auto -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp . Guest) &&
		"$3" -J-XX:TieredStopAtLevel=1 -d . "$2" ;;
	node) guest=("$3" "$2") ;;
	esac
}

# Prints the status of a case, and what the result says: its verdict, or the source line that it blames.
result_of() { # CASE
	local location=.location
	rm -rf .simrun result.json
	case $1 in
	correct)
		capture simrun -json result.json "${guest[@]}" "$1"
		echo "$? $(jq -r .verdict result.json) $(grep -a '^counted' "$out_file")"
		;;
	race)
		capture simrun hunt -q -j 1 -faults none -until-fail -runs 400 -finds result.json "${guest[@]}" "$1"
		echo "$? $(jq -r '.causes[] | select(.kind == "race") | .key' result.json)"
		;;
	await)
		# The thread that loses this race is in the runtime's pool, so only the symptom has a line of the program.
		capture simrun hunt -q -j 1 -until-fail -runs 400 -shrink 0 -finds result.json "${guest[@]}" "$1"
		echo "$? $(jq -r .symptom.location result.json)"
		;;
	*)
		# JavaScript's frames are no part of the symptom of a deadlock, so only its heading has their line.
		[ "$language $1" != 'node deadlock' ] || location='.heading | capture("[(](?<at>[^()]*)[)]$").at'
		capture simrun -json result.json "${guest[@]}" "$1"
		echo "$? $(jq -r ".symptoms[0] | $location" result.json)"
		;;
	esac
}

expected_of() { # CASE SOURCE
	local line
	line=$2:$(grep -nE "(//|/\*|#) $1( \*/)?\$" "$2" | cut -d: -f1)
	case $1 in
	correct) echo '0 pass counted 2' ;;
	race) echo "1 race $line $line" ;;
	*) echo "1 $line" ;;
	esac
}

while read -r language source tool cases; do
	[[ $language && ($# = 0 || " $* " = *" $language "*) ]] || continue
	for release in ${RELEASES:-default debian}; do
		path=$tool
		[ "$release" = default ] || path=/usr/bin/$tool
		have "$language, $release" "$path" || continue
		mkdir "$work/cwd/$language-$release" && cd "$work/cwd/$language-$release" && cp "$here/$source" . || exit 1
		if ! build "$language" "$source" "$path" >"$out_file" 2>&1 </dev/null; then
			not_ok "$language, $release: the program builds" "$(show "$out_file")"
			continue
		fi
		for name in $cases; do
			[[ -n ${RELEASES-} || $release = default || ! $name =~ race|await ]] || continue
			equal "$language, $release: $name" "$(result_of "$name")" "$(expected_of "$name" "$source")"
		done
	done
done <<<"$table"
done_testing
