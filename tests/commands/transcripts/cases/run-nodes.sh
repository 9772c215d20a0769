# shellcheck shell=bash
# What runs say about nodes that exit, a driver that does not finish, and a fault that sees no message.
mask '/^(FAIL|PASS|INCONCLUSIVE) seed|^(run folder:|reproduce:|determinism hash) |^  (page|debug):/d'
piped simrun -faults none sh -c 'SIMRUN_NODE=web sh -c "exit 3" & sleep 1'
echo '{"nodes": [{"name": "db", "cmd": "exit 3", "restart": "always"}], "duration": "1s"}' >restarts.json
piped simrun -faults none -c restarts.json sleep 0.5
echo '{"nodes": [{"name": "db", "cmd": "sleep 999"}], "duration": "3s", "workload": {"name": "w", "cmd": "true"}}' >ends.json
piped simrun -faults none -c ends.json sleep 100
piped simrun -faults none -fault crash:node=db,data=DELETE sh -c 'SIMRUN_NODE=db sleep 9 & sleep 1'
