#!/bin/sh
# build_go.sh DIRECTORY MODULE VERSION...: builds the current folder as server-VERSION with each version of the module.
set -eu
out=$1 module=$2
shift 2
cc -O1 -o "$out/relay" ../lib/relay.c
cp simrun.json "$out"
for version; do
	cp go.mod "$out/build.mod"
	cp go.sum "$out/build.sum"
	go get -modfile "$out/build.mod" "$module@v$version" || exit 77
	go build -buildvcs=false -mod=mod -modfile "$out/build.mod" -o "$out/server-$version" .
done
