#!/bin/sh
# Starts three members of ./store as nodes, and runs the register workload against them.
# Build the store first, with "cc -g -O1 -o store *.c". BUG=b1 to BUG=b6 switches on a planted bug.
# Each member creates its directory in the current one, so run this script only under simrun, which discards them.
for n in 1 2 3; do
	SIMRUN_NODE=n$n ./store $n data$n &
done
simrun workload register -targets tcp://n1:7401,tcp://n2:7402,tcp://n3:7403 -clients 3 -keys 8 -for 3s -rate 80 -timeout 2s
