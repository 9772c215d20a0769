#!/bin/bash
# A node writes a record in two steps, and does not repair it after a crash between them. Needs only bash and sleep.
if [ "${1-}" = node ]; then
	if [ ! -e record ]; then
		echo begin >record
		sleep 5
		echo end >>record
	fi
	exec sleep 1000
fi
simrun start writer -- "$0" node &
sleep 300
[[ ! -s record || $(<record) = *end ]] || simrun fail 'the record is incomplete'
