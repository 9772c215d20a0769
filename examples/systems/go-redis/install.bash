# shellcheck shell=bash
need go redis-server
printf 'module systems/go-redis\ngo 1.26.0\n' >build/go.mod
go get -modfile build/go.mod github.com/redis/go-redis/v9@v9.24.1
CGO_ENABLED=0 go build -modfile build/go.mod -mod mod -buildvcs=false -o build/app .
