#!/usr/bin/env bash
# shellcheck source=bench/pool/lib/build.bash
. ../lib/build.bash
pypi_sources unqlite 1.2.0
c_server 1.2.0 -w -I"$scratch/1.2.0" ../lib/store.c "$scratch/1.2.0/unqlite.c"
