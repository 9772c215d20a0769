#!/bin/sh
# build.sh DIRECTORY: builds the store there.
set -eu
cp cluster.sh "$1"
cc -g -O1 -o "$1/store" store.c storage.c
