#!/bin/sh
# Stores each order of the queue. An early acknowledgement removes the order before it is stored, so a crash can lose it.
redis() { redis-cli -e -h queue "$@" 2>/dev/null; }

while sleep 1; do
	if [ "$ACKNOWLEDGE" = early ]; then order=$(redis lpop orders); else order=$(redis lindex orders 0); fi || continue
	[ "$order" ] || continue
	sleep 2 # the work
	until psql -q -h db -U postgres -c "insert into numbers values ($order)"; do sleep 1; done
	[ "$ACKNOWLEDGE" = early ] || redis lrem orders 1 "$order" >/dev/null
done
