#!/bin/sh
# Usage: test.sh [BUG]. Tests the broker with that bug, or the correct one. Run it under simrun, after build.sh.
bin=$(dirname "$0")/bin
SIMRUN_NODE=broker "$bin/${1:-correct}" data 7000 &
simrun workload log -targets 7000 -retention 10 -- "$bin/client"
