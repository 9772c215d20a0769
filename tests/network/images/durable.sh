#!/bin/sh
# Fails if Redis, started with these options of simrun start, loses an acknowledged write.
simrun start db -ip 10.0.0.2 "$@" >/dev/null &
cli() { redis-cli -h db "$@" 2>/dev/null; }
for i in 1 2 3 4; do
	until [ "$(cli set "key$i" "$i")" = OK ]; do sleep 0.5; done
	sleep 0.3
done
until keys=$(cli dbsize) && [ "$keys" -ge 0 ] 2>/dev/null; do sleep 0.5; done
echo "$keys keys"
[ "$keys" = 4 ]
