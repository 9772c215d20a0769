#!/usr/bin/env bash
# Workloads in languages without a library: inert natively, recorded and checked in a simulation.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=examples/lib/check.bash
. "$here/../lib/check.bash"
seeds=${SEEDS:-2}
cp "$here"/* .

language() { # NAME COMMAND...
	local name=$1
	shift
	have "$name" "$1" || return 0
	if out=$(timeout -k 5 60 "$@" 2>&1) && [ -z "$out" ]; then ok "$name: natively"; else not_ok "$name: natively" "$out"; fi
	echo "# $name"
	correct "$@"
	found 1 10 linearizability 'not linearizable (model kv)' "$@"
}

language shell ./workload.sh
language python python3 workload.py
language node node workload.js
if command -v javac >/dev/null && javac Workload.java; then
	language java java -cp . Workload
else
	skip java 'no javac'
fi
PATH=$PATH:$HOME/.cargo/bin
if command -v rustc >/dev/null && rustc --edition 2024 -O workload.rs -o workload_rs; then
	language rust ./workload_rs
else
	skip rust 'no rustc'
fi
if command -v rustc >/dev/null && ${CC:-cc} -c -I"$sdk/c" "$sdk/c/simrun.c" && ar rcs libsimrun.a simrun.o &&
	rustc --edition 2024 -O -L . library.rs -o library_rs; then
	language 'rust with the C library' ./library_rs
else
	skip 'rust with the C library' 'no rustc'
fi
done_testing
