#!/usr/bin/env bash
# shellcheck source=bench/pool/lib/build.bash
. ../lib/build.bash
debian_package libkyotocabinet-dev 1.2.79
c_server 1.2.79 -I"$scratch/usr/include" ../lib/store.c "$scratch"/usr/lib/*/libkyotocabinet.a \
	-lstdc++ -lm -l:libz.so.1 -l:liblzma.so.5 -l:liblzo2.so.2
