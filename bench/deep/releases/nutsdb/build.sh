#!/bin/sh
exec ../lib/build_go.sh "$1" github.com/nutsdb/nutsdb 0.12.0 0.13.0 0.14.3
