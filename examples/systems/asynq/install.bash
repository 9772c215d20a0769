# shellcheck shell=bash
need go redis-server
printf 'module systems/asynq\ngo 1.26.0\n' >build/go.mod
go get -modfile build/go.mod github.com/hibiken/asynq@v0.26.0
CGO_ENABLED=0 go build -modfile build/go.mod -mod mod -buildvcs=false -o build/app .
