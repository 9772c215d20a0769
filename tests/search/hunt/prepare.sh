#!/usr/bin/env bash
# prepare.sh EXAMPLE DIRECTORY: builds an example there, unless it is built, and prints the program to run from there.
# A configuration is copied without its member "faults", so that nothing tells hunt where to look.
set -eu
examples=$(cd "$(dirname "$0")/../../../examples" && pwd)
if [ ! -d "$2" ]; then
	mkdir -p "$2"
	"$examples/build.sh" "$1" "$2" >&2
	[ ! -e "$examples/$1/simrun.json" ] || jq 'del(.faults)' "$examples/$1/simrun.json" >"$2/simrun.json"
fi
if [ ! -e "$2/simrun.json" ] || ! jq -e .workload "$2/simrun.json" >/dev/null; then
	echo "$examples/$1/cluster.sh"
fi
