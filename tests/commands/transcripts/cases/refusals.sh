# shellcheck shell=bash
# Invalid options and variables of workloads, switches and nodes.
piped simrun workload set -fill 1 -- cat
piped simrun workload kv -fill 1G -- cat
piped simrun workload lock -retention 3 -- true
piped simrun workload kv -retention 3 -- true
piped simrun workload log -retention 0 -- true
piped simrun workload log -lease 1s -- true
piped simrun -switch at=main,split=no true
piped simrun -switch at=main,stall=1s,split=on true
mask '/^(run folder:|page:|reproduce:|determinism hash) /d'
for variable in SIMRUN_AGE=old SIMRUN_VALUE_SIZE=1M; do
	piped simrun -q -trace off -faults none -env "$variable" simrun workload kv -targets tcp://db:7001
done
piped simrun -q -trace off -faults none sh -c 'SIMRUN_MAY_EXIT=yes SIMRUN_NODE=db sh -c "sleep 0.5; exit 3" & wait'

# Options that do not apply, and a configuration whose secret is missing.
piped simrun shrink -j 2 seed-1
piped simrun pack -all upload -private
# shellcheck disable=SC2016 # simrun expands it
echo '{"workload": {"name": "w", "cmd": "true", "env": {"A": "${SIMRUN_ENV:WORD}"}}}' >secret.json
unset WORD
piped simrun -c secret.json

# Options of test runners. These runners are never executed.
mkdir bin
for runner in mvn pytest; do script "bin/$runner" </dev/null; done
PATH=$PWD/bin:$PATH
piped simrun flaky -list pytest --setup-only
piped simrun flaky -list mvn test -DskipTests
