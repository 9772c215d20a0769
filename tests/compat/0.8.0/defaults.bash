# shellcheck shell=bash disable=SC2154,SC2016
# Runs of 0.8.0 keep their hashes and verdicts where later releases have other defaults.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with defaults
sweep=(-j 1 -seeds 1-2)
passes_with() { echo "all(.verdict == \"pass\" and any(.warnings[]; test(\"$1\")))"; } # WARNING

recorded "a node's panic" "$(passes_with AssertionError)" "${sweep[@]}" -faults none \
	sh -c 'SIMRUN_NODE=db /usr/bin/python3 -IS -c "import time; time.sleep(1); assert 0" & sleep 5'
recorded 'a node that exits and stays down' "$(passes_with 'exited with status 3')" "${sweep[@]}" -faults none \
	sh -c 'SIMRUN_NODE=db sh -c "sleep 1; exit 3" & sleep 5'
recorded 'a node that exits after its restart' "$(passes_with 'exited with status 3')" "${sweep[@]}" \
	-fault crash:node=db,at=1s,downtime=1s sh -c 'SIMRUN_NODE=db sh -c "mkdir lock || exit 3; sleep 99" & sleep 5'

gcc -w -o store "$(tests_of faults/fail_stop)/store.c" || exit 1
cat >load.sh <<'END'
SIMRUN_NODE=db ./store abort &
simrun workload register -targets http://db:7001 -http-write 'PUT /$KEY/$VALUE' -for 1s -rate 20 -within 4s
END
error=disk-error:node=db,call=write,path=log,when=3
recorded 'a stop after a disk error' 'all(.class == "crash")' "${sweep[@]}" -fault "$error" sh load.sh
recorded 'an accepted stop that does not name its error' "$(passes_with 'stopped after a disk error')" "${sweep[@]}" \
	-fault "$error,then=restart" sh load.sh
