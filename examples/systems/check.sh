#!/usr/bin/env bash
# Installs each system, and shows that each of its pin files still fails in the same way. TAP.
#
#   check.sh [NAME...]
#
# PHASES selects from: pins; native, the confirmations without simrun; repeat, ten runs of hunt -check.
# shellcheck disable=SC2317 # the phases are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../tests/lib/command.sh"
shopt -s nullglob
out_file=$work/out time_limit=1800
phases=${PHASES:-pins native repeat}

pins() { # NAME
	local pin
	for pin in *.pin.json; do
		# Another build of the system has another timing, so only a neighbour of the stored plan may fail.
		capture simrun retest -runs 1 "$pin"
		grep -q 'in the same way' "$out_file" || capture simrun retest -runs 40 "$pin"
		says "$1: $pin fails" 'fails? in the same way'
	done
}

native() { # NAME
	local script
	for script in native-*.sh; do exits 0 "$1: $script" "./$script"; done
}

repeat() { # NAME
	local driver=()
	[ ! -f test.sh ] || driver=(./test.sh)
	capture simrun hunt -fault-counts -c simrun.json -check -runs 10 -shrink 0 "${driver[@]}"
	says "$1: hunt -check makes 10 runs" '^10 runs: [1-9]'
	silent "$1: each repeats" 'nondetermini|disturbed'
	[ ! -f log.json ] || succeeds "$1: the workload log passes" simrun -c log.json -faults none
}

cd "$top/examples/systems" || exit 1
[ $# != 0 ] || set -- */simrun.json
for name in "${@%/*}"; do
	cd "$top/examples/systems/$name" || exit 1
	capture ../lib/install.sh
	case $? in
	0) for phase in $phases; do "$phase" "$name"; done ;;
	77) skip "$name" "$(tail -n 1 "$out_file")" ;;
	*) not_ok "$name: installs" "$(show "$out_file")" ;;
	esac
done
done_testing
