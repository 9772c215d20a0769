#!/usr/bin/env bash
# shellcheck source=bench/pool/lib/build.bash
. ../lib/build.bash
pypi_sources lsm_db 0.7.3
c_server 0.7.3 -w -DNDEBUG -I"$scratch/0.7.3" ../lib/store.c "$scratch"/0.7.3/*.c
