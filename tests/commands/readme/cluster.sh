#!/bin/sh
# A node acknowledges five writes without a sync, so a power loss can discard one. It stands in for the guides'
# cluster.sh, whose runs take fifty times as long. The suite fixes the bug by removing the mark "#fix".
: >log
for key in key1 key2 key3 key4 key5; do
	# shellcheck disable=SC2016 # the node's shell expands it
	acknowledged="${acknowledged-} $(SIMRUN_NODE=primary sh -c '
		echo "$0" >>log || exit
		#fix sync log || exit
		echo "$0"
		sleep 5' "$key")"
done
for key in $acknowledged; do
	grep -aq "$key" log || simrun fail 'an acknowledged write is lost'
done
