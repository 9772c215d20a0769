#!/usr/bin/env bash
# Builds each program with all mutants of its library. Exits with 77 if Go or the libraries are missing.
#
#   build.sh DIRECTORY
#
# The rewritten libraries stay in DIRECTORY/source/vendor.
set -eu
out=$(realpath "$1")
cd "$(dirname "$0")"
# The mutants were selected with Debian 12's Go. Without cgo a program has fewer threads, and needs no loader.
export PATH=/usr/bin:$PATH CGO_ENABLED=0 GOFLAGS='-buildvcs=false -trimpath'

build() { # PROGRAM LIBRARY
	(cd "vendor/$2" && find . -name '*.go' ! -name '*.pb.go' -printf '%P\0' | xargs -0 "$out/mutate")
	# The rewritten comparisons are generic functions, which an older library's go.mod would forbid.
	go build -gcflags="$2/...=-lang=go1.19" -o "$out/$1" "./$1"
}

rm -rf "$out/source"
cp -r . "$out/source"
go mod vendor -o "$out/source/vendor" || exit 77
cd "$out/source"
go build -o "$out/mutate" ./mutate
build consensus go.etcd.io/etcd/raft/v3
build store github.com/syndtr/goleveldb/leveldb
build pool github.com/redis/go-redis/v9
