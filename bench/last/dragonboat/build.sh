#!/bin/sh
# build.sh DIRECTORY: builds the server there, with the Dragonboat of 29 December 2022.
set -eu
sdk=$(cd ../../../sdk/go && pwd)
cp cluster.sh main.go "$1"
cd "$1"
export CGO_ENABLED=0 GOFLAGS='-mod=mod -buildvcs=false'
go mod init server
go mod edit -require simrun@v0.0.0 -replace simrun="$sdk"
go get github.com/lni/dragonboat/v4@v4.0.0-20221229082114-168790480b9e || exit 77
go build -o server .
