#!/bin/sh
# build.sh DIRECTORY: builds the stores and their client there.
set -eu
out=$1
cd "$(dirname "$0")"
sdk=../../../../sdk/c

link() { # PROGRAM SOURCE...
	program=$1
	shift
	cc -D_GNU_SOURCE -O1 -g -Wall -Wextra -I "$sdk" -o "$out/$program" "$@" common/system.c common/net.c "$sdk/simrun.c"
}

link raft raft/server.c raft/storage.c
link lsm lsm/server.c lsm/engine.c
link paxos paxos/server.c common/journal.c common/service.c
link vr vr/server.c common/journal.c common/service.c
link client common/client.c
cp raft.json raft-log.json lsm.json lsm-files.json paxos.json vr.json "$out"
