#!/bin/sh
# Builds the client, the correct broker and one broker for each bug, into bin/.
set -e
cd "$(dirname "$0")"
mkdir -p bin
cc -g -O1 -Wall -Wextra -o bin/client client.c
for name in correct group-commit torn-tail empty-segment retention-race commit-compaction producer-state; do
    cc -g -O1 -Wall -Wextra -pthread -DBUG="$(echo $name | tr a-z- A-Z_)" -o bin/$name broker.c
done
