#!/bin/sh
set -eu
cp simrun.json server.py "$1"
mkdir -p "$1/data"
cc -O1 -o "$1/relay" ../lib/relay.c
for version in 0.3.4 0.3.5 0.3.12 0.3.17; do
	/usr/bin/python3 -m pip install -q --no-deps --upgrade --target "$1/$version" "pysyncobj==$version" || exit 77
done
