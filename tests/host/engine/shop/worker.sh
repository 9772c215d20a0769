#!/bin/sh
# Stores each order of the queue. An early acknowledgement removes the order before it is stored, so a crash can lose it.
redis() { redis-cli -e -h queue "$@"; }

while sleep 0.1; do
	order=$(redis blmove orders orders left left 0) || continue # waits for the first order, and leaves it in the queue
	[ "$ACKNOWLEDGE" != early ] || redis lrem orders 1 "$order" >/dev/null
	sleep 3 # the work
	until psql -q -h db -U postgres -c "insert into numbers values ($order)"; do sleep 1; done
	[ "$ACKNOWLEDGE" = early ] || redis lrem orders 1 "$order" >/dev/null
done
