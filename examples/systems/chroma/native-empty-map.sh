#!/bin/bash
# Without simrun: a kill before the first write to index_metadata.pickle, which Chroma has just truncated.
# Exits with 0 only if the collection then cannot be read.
# shellcheck source-path=SCRIPTDIR source=native.bash
. "$(dirname "$0")/native.bash"

start -P "$index/index_metadata.pickle" -e trace=write -e inject=write:signal=KILL
write_twenty | uniq -c
crash
start
get 1 | grep 'Error deserializing pickle file'
