# shellcheck shell=bash disable=SC2154
# A stop after a disk error that 0.6.0 has found stays a failure, unless -fail-stop excuses it.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with disk_errors
gcc -w -o store "$top/tests/faults/fail_stop/store.c" || exit 1
cat >load.sh <<'END'
SIMRUN_NODE=db ./store abort &
simrun workload register -targets http://db:7001 -http-write 'PUT /$KEY/$VALUE' -for 1s -rate 20
END
aborts=(-j 1 -fault 'disk-error:node=db,call=write,path=log,when=3' sh load.sh)
hunted 'an abort after a disk error' '.[1].faults | any(.kind == "disk-error")' "${aborts[@]}"
opens 'an abort after a disk error'
# By default the node is now restarted, and the run does not fail.
accepted 'an abort after a disk error' 'known, in ' hunt -runs 2 "${aborts[@]/%when=3/when=3,then=continue}"
