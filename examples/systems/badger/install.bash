# shellcheck shell=bash
go_build server . github.com/dgraph-io/badger/v4@v4.9.6
