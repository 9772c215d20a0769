#!/bin/sh
# Usage: test.sh [NAME]. Tests the store with that bug, or the correct one. Run it under simrun, after build.sh.
bin=$(dirname "$0")/bin
simrun start db -ip 10.0.0.2 -restart always "$bin/${1:-correct}" data 7001 &
simrun workload kv -targets tcp://db:7001 -for 5s
