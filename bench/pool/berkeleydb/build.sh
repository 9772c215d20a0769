#!/usr/bin/env bash
# shellcheck source=bench/pool/lib/build.bash
. ../lib/build.bash
debian_package libdb5.3-dev 5.3.28
c_server 5.3.28 -I"$scratch/usr/include" "$scratch"/usr/lib/*/libdb-5.3.a
mkdir -p "$out"/data/{1,2,3}
