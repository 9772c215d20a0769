#!/bin/bash
# A script that uses every subcommand for scripts, and looks simrun up as shells and other programs do.
set -e
command -v simrun
test -x "$(command -v simrun)"
env simrun setup-complete
dir=$(mktemp -d)
# shellcheck disable=SC2016
simrun start ticker -- sh -c 'while :; do simrun event tick; echo >>"$1/ticks"; sleep 0.05; done' sh "$dir" &
ticker=$!
simrun prop eventually 'the node runs' 20s test -s "$dir/ticks"

client() { # NUMBER
	local id n
	for ((n = $(simrun budget 3); n > 0; n--)); do
		id=$(simrun op invoke "$1" put "k$1" "v$(simrun random)")
		sleep 0.05
		if simrun buggify lose; then simrun op unknown "$id"; else simrun op ok "$id"; fi
	done
}
client 1 &
first=$!
client 2
wait "$first"

# What /proc shows of a running subcommand is the same in every build.
simrun prop eventually 'the file exists' 20s test -e "$dir/go" &
waiter=$!
sleep 0.1
cat "/proc/$waiter/"{maps,statm,auxv} >"$dir/seen"
readlink "/proc/$waiter/exe"
touch "$dir/go"
wait "$waiter"
simrun quiet 1s
simrun start missing no-such-program || simrun prop reachable 'a start failed'
kill -9 "$ticker"
[ "${1-}" != fail ] || simrun fail 'as requested'
