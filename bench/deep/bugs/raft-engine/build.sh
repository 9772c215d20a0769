#!/bin/sh
# One manifest has both versions, so that they share the builds of their dependencies.
set -eu
project=$(mktemp -d)
trap 'rm -rf "$project"' EXIT
cp simrun.json "$1"
cc -O1 -I../../../../sdk/c -o "$1/kvclient" kvclient.c ../../../../sdk/c/simrun.c
cp Cargo.toml server.rs "$project"
cd "$project"
cargo fetch -q || exit 77
for version in broken fixed; do
	cargo build -q --features "$version"
	cp "${CARGO_TARGET_DIR:-target}/debug/server" "$1/server-$version"
done
