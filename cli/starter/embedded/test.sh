#!/bin/sh
# A test of an embedded store. It passes as it is. Put your own store into server.py, and then run:
#
#   simrun -faults none -v ./test.sh    one run without faults, with the server's output
#   simrun hunt ./test.sh               look for bugs for a minute
#
# Files and ports are private to each run, and simrun stops the server when this script ends.

# SIMRUN_NODE makes the server a node, which crashes, power losses and disk errors can hit. After a crash, simrun runs
# the command again, with the files that it left. Python gets -B because a power loss can damage new .pyc files.
SIMRUN_NODE=db python3 -B server.py &

# The workload reads, writes and deletes keys for 3 s of virtual time. It checks that the history is linearizable,
# and that no value is damaged.
simrun workload kv -targets tcp://db:7001 -for 3s
