# shellcheck shell=bash
# Sourced, in the top directory: builds a program with a thread bug into $out, and sets the commands race and correct.
# `correct` is empty if the program has no corrected twin.
# shellcheck source=tests/threads/races/build.sh
. tests/threads/races/build.sh

# Prints the sources of the programs with a bug. Those of tests/threads/switches/libraries need the Go module proxy.
# bench/scoreboard/ hunts the other programs of tests/threads/races/.
bug_sources() {
	printf '%s\n' tests/threads/races/shared_mapping.c examples/flaky/{c/bank.c,go} tests/threads/switches/programs/*_*.{c,go} \
		tests/threads/switches/programs/*.rs tests/threads/switches/libraries/* examples/flaky/python/test_batch.py
}

bug_name() { # SOURCE
	if [ "$1" = examples/flaky/go ]; then echo hub; else basename "${1%.*}"; fi
}

# shellcheck disable=SC2034 # the callers read race and correct
build_bug() { # SOURCE; status 1: it cannot be built here
	local src=$1 to fixed=-modfile=fixed.mod
	to=$(realpath "$out")/$(bug_name "$src")
	race=("$to") correct=()
	case $src in
	tests/threads/switches/*.c) gcc -O1 -g -pthread -o "$to" "$src" ;;
	tests/threads/switches/*.go) command -v go >/dev/null && go build -o "$to" "$src" ;;
	*.rs) command -v rustc >/dev/null && rustc --edition 2024 -O -o "$to" "$src" ;;
	*.c | *.cc | *.go) build_race "$src" ;;
	*.py) build_race "$PWD/$src" ;;
	*)
		correct=("$to-fixed")
		[ -f "$src/fixed.mod" ] || fixed=-tags=fixed
		command -v go >/dev/null &&
			(cd "$src" && export CGO_ENABLED=0 && go test -c -o "$to" && go test -c "$fixed" -o "$to-fixed")
		;;
	esac
}
