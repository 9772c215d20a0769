#!/bin/sh
# Builds the correct store and one store for each bug, into bin/.
set -e
cd "$(dirname "$0")"
mkdir -p bin
cc -g -O1 -Wall -Wextra -o bin/correct store.c
for name in rotation replay index compaction checkpoint cleanup; do
	cc -g -O1 -Wall -Wextra -DBUG_"$(echo $name | tr '[:lower:]' '[:upper:]')" -o bin/$name store.c
done
