#!/bin/sh
# A guest for the pages: three nodes that log, and a stale read at 4 s. The argument is the driver's exit status.
# shellcheck disable=SC2016 # the nodes' shells expand these
for node in a b c; do
	SIMRUN_NODE=$node sh -c 'for i in 1 2 3 4 5 6 7 8 9; do echo "tick $i of $SIMRUN_NODE"; sleep 1; done' &
done
op() { # SECONDS OUTCOME OUTPUT CLIENT F KEY [INPUT]
	seconds=$1 outcome=$2 output=$3
	shift 3
	id=$(simrun op invoke "$@")
	sleep "$seconds"
	simrun op "$outcome" "$id" ${output:+"$output"}
}
hostile='</script><img src=x onerror="window.injected=1"><!--'
op 0.5 ok '' 1 put k old
op 0.5 ok '' 2 put k new
op 1 unknown '' "$hostile" put other "$hostile"
op 0.01 fail '' 2 put other 2
printf '%s \033[2J \342\200\256 \377\n' "$hostile"
sleep 1.5
op 0.5 ok old 1 get k
simrun op invoke 2 get other >/dev/null
sleep 2.5
exit "${1:-0}"
