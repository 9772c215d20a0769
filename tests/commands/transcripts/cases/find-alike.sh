# shellcheck shell=bash
# A find keeps the same line of two nodes, also if the name of one ends with that of the other.
script node.sh <<'END'
echo >>"$SIMRUN_NODE.starts"
if [ "$(wc -l <"$SIMRUN_NODE.starts")" != 1 ]; then
	sleep "$1"
	echo 'ERROR: the log is lost'
fi
exec sleep 100
END
script test.sh <<'END'
SIMRUN_NODE=mydb ./node.sh 0.1 &
SIMRUN_NODE=db ./node.sh 0.5 &
sleep 3
[ "$(cat ./*.starts | wc -l)" != 4 ] || simrun fail 'both have restarted'
END
mask 's/^ +[0-9]+\.[0-9]{3}s/    TIME/'
hunt='simrun hunt -j 1 -runs 2 -shrink 0 -faults none -fault crash:node=db,at=1s -fault crash:node=mydb,at=1s'
piped sh -c "$hunt ./test.sh 2>&1 | grep ERROR"
