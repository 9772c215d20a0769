#!/bin/sh
# A store that logs 1 to 20, and prints how many of them it has. With SNAPSHOT_EVERY=5, a restart loses records.
if [ "${1:-}" = node ]; then
	[ "${ENGINE:-}" != none ] || { echo 'no such engine' && exit 1; }
	[ "${ENGINE:-}" != tree ] || echo 'balancing the tree'
	n=0 count=0
	: >>log
	while read -r n; do count=$((count + 1)) last=$n; done <log
	for n in $(seq $((${last:-0} + 1)) 20); do
		[ $((n % ${SNAPSHOT_EVERY:-100})) != 0 ] || : >log
		echo "$n" >>log && count=$((count + 1))
		[ $((n % 5)) != 1 ] || sleep 0.1
	done
	echo $count >count
	exec sleep 999
fi
SIMRUN_NODE=db "$0" node &
sleep 0.01
[ -e log ] || exit 3
simrun setup-complete
sleep 1
simrun quiet 60s
sleep 30
read -r records <count
[ "$records" = 20 ] || simrun fail 'records are lost'
