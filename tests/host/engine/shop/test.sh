#!/bin/sh
# Queues three orders, and checks that all reach the database after the faults have ended.
simrun exec queue redis-cli rpush orders 1 2 3 >/dev/null
sleep 10
simrun quiet 1h
for _ in 1 2 3; do
	[ "$(simrun exec db psql -U postgres -At -c 'select count(distinct n) from numbers')" != 3 ] || exit 0
	sleep 15
done
simrun fail 'an order is lost'
