# shellcheck shell=bash disable=SC2154,SC2016 # variables of run.sh; scripts for guests
# Descriptors of the supervisor do not keep a program from being executed. tests/guest/programs/exec/exec_after_*.c cover the guests' own.

# The script runs as the node n. A power loss in its future turns the disk model on.
as_node() { # AT SCRIPT
	sim -v -accept idle-fault -fault "power:node=n,at=$1,downtime=1s,policy=all-lost" sh -c 'SIMRUN_NODE=n sh -c "$0" & wait $!' "$2"
}

as_node 1h 'cp /bin/true prog && ./prog && cat /bin/false >prog && { ./prog; [ $? = 1 ]; }'
equal 'a node executes a file that it has written, with disks modelled' "$status $(count '^PASS ')" '0 1'
as_node 1h 'cp /bin/sh shell && printf "#!./shell\n" >script && chmod +x script && ./script'
equal 'and a script whose interpreter it has written' "$status $(count '^PASS ')" '0 1'
as_node 1h 'cp /bin/true prog && exec 3>>prog && ./prog'
equal 'but not while it has the file open' "$status $(count 's n \| .*prog: Text file busy')" '1 1'
as_node 5s 'if [ -e prog ]; then echo "size $(wc -c <prog)"; else
	touch prog; chmod +x prog; sync; cat /bin/sleep >prog; ./prog 10; fi'
equal 'a power loss still undoes the writes to an executed file' "$status $(count 'size 0$')" '0 1'

# The node closes descriptor 3, so only simrun has it until the restart.
sim -v -fault crash:node=n,at=2s,downtime=1s sh -c 'echo "#!/bin/sh" >script; chmod +x script
	SIMRUN_NODE=n sh -c "echo echo started >&3; exec 3>&-; sleep 5" 3>>script &
	sleep 1; ./script; wait; ./script'
equal 'a restarted node can write to an inherited file that was executed' "$status $(count '\| started$')" '0 3'

# Big files of the host are copied lazily only if they are on a disk, and /tmp may not be.
big=$(mktemp -p /var/tmp simrun-runners-XXXXXX)
trap 'cd /; rm -rf "$work" "$big"' EXIT
{ cat /bin/true; head -c 17M /dev/urandom; } >"$big"
chmod +x "$big"
sim -faults none sh -c 'echo >>"$0" && "$0"' "$big"
equal 'a big program of the host is executed after a write' "$status $(count '^PASS ')" '0 1'
