#!/bin/sh
exec ../lib/build_go.sh "$1" github.com/dgraph-io/badger 1.6.0 1.6.2
