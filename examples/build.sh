#!/usr/bin/env bash
# build.sh NAME [DIRECTORY]: builds the programs of an example, into the current directory if no other is named.
set -eu
examples=$(cd "$(dirname "$0")" && pwd)
name=${1:?usage: build.sh NAME [DIRECTORY]}
to=$(realpath "${2:-.}")
cd "$examples/$name"
if [ -x build ]; then
	"$PWD/build" "$to"
elif [ -e go.mod ]; then
	CGO_ENABLED=0 go build -o "$to/$name" .
else
	for p in "$PWD"/*.c; do
		[ ! -e "$p" ] || ${CC:-gcc} -std=gnu11 -D_GNU_SOURCE -O1 -g -I../../sdk/c -I../lib \
			-o "$to/$(basename "$p" .c)" "$p" ../../sdk/c/simrun.c
	done
fi
