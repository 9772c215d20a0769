#!/bin/sh
# A test of a replicated store. It passes as it is. Put your own servers into the two steps below, and then run:
#
#   simrun -faults none -v ./cluster.sh    one run without faults, with every node's output
#   simrun hunt ./cluster.sh               look for bugs for a minute
#
# Files and ports are private to each run, and simrun stops the servers when this script ends.

# 1. Start your servers. SIMRUN_NODE makes each a node, which is a target for faults. After a crash, simrun runs
# the node's command again, with the files that it left. Keep each server in the foreground, and do not wait for it.
peers=127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003
for i in 1 2 3; do
	SIMRUN_NODE=n$i python3 -BS example_server.py -port "700$i" -dir "data$i" -peers "$peers" &
done

# 2. Give them work. The workload waits until every target answers, reads and writes keys for 5 s of virtual time,
# and checks that the history is linearizable. "simrun workload -h" lists other workloads.
# Edit the two requests to match your API. Targets with redis://, postgres:// or etcd:// need neither.
# For another API, replace both options by "-- ./http_client.py", and edit that program.
# shellcheck disable=SC2016 # simrun fills in $KEY and $VALUE
simrun workload register -targets http://127.0.0.1:7001,http://127.0.0.1:7002,http://127.0.0.1:7003 -for 5s \
	-http-read 'GET /kv/$KEY' -http-write 'PUT /kv/$KEY $VALUE'
