#!/usr/bin/env bash
# A hunt's first run begins again at `simrun workload`, unless simrun.json has faults_after_setup.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

mkdir scripts
prepare='dd if=/dev/zero of=/dev/null count=5000 status=none' # 10,000 syscalls
arguments='ids -clients 1 -for 1s -rate 4 -generate "echo \$\$"'
echo "simrun workload $arguments" >scripts/load.sh

first_run() { # NAME PREPARATIONS FAULTS_AFTER_SETUP LAST_LINE [OPTION...]
	printf '%s\n' "$prepare" 'SIMRUN_NODE=server sleep 99 &' "$4" >scripts/test.sh
	rm -rf .simrun
	capture simrun hunt -fault-counts -j 1 -seed 1 -runs 1 -keep -snapshots stats "${@:5}" sh scripts/test.sh
	says "$1" '1 passed'
	equal "$1: preparations" "$(($(sed -n 's/.*syscalls executed: //p' "$out_file") / 10000))" "$2"
	equal "$1: whether faults wait" "$(jq '.config.scenario.faults_after_setup == true' .simrun/hunt-1-1/run.json)" "$3"
}

first_run 'a workload' 2 true "simrun workload $arguments"
says 'the hunt says how to save that' 'begins again at simrun workload; "faults_after_setup"'
echo '{"faults_after_setup": true}' >setup.json
answers 0 'it is the run with faults_after_setup' "hash $(jq -r .determinism_hash .simrun/hunt-1-1/result.json)" \
	simrun -c setup.json -seed 1 -faults none sh scripts/test.sh
first_run 'with faults_after_setup' 1 true "simrun workload $arguments" -c setup.json
first_run 'in a second script' 2 true "simrun setup-complete; sh \"\${0%/*}/load.sh\""
first_run 'a workload that is not reached' 1 false 'true || simrun workload'
json_has 'leaves no warning and no gap' '.verdict == "pass" and .warnings + .gaps + [] == []' .simrun/hunt-1-1/result.json
capture simrun hunt -j 1 -runs 1 -json runs.json sh -c 'exit 3; simrun workload'
equal 'a failure before it keeps its class' "$(jq -r '.class // empty' runs.json | head -n 1)" exit
done_testing
