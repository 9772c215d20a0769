#!/bin/bash
# Without simrun: a kill while Chroma saves its vector index, after the header and before the lists of links.
# Exits with 0 only if the collection then cannot be read. With MODE=control, the kill comes before the header.
# shellcheck source-path=SCRIPTDIR source=native.bash
. "$(dirname "$0")/native.bash"
# The loader takes sizes from uninitialized memory. Without this limit, it maps terabytes, and the next save can fill the disk.
ulimit -v 8000000

file=link_lists.bin
[ "${MODE-}" != control ] || file=header.bin
start -P "$index/$file" -e trace=write -e inject=write:signal=KILL
write_twenty | uniq -c
crash
start
get 1 | grep 'Error loading hnsw index'
