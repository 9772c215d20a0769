#!/usr/bin/env bash
# shellcheck source=bench/pool/lib/build.bash
. ../lib/build.bash
cp server.go "$scratch"
cd "$scratch" || exit
printf 'module server\nrequire simrun v0.0.0\nreplace simrun => %s\n' "$sdk/go" >go.mod
go get modernc.org/ql@v1.8.0 || exit 77
CGO_ENABLED=0 go build -mod=mod -o "$out/server-1.8.0" .
