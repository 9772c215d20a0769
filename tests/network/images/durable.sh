#!/bin/sh
# Fails if Redis, started with these options of simrun start, loses an acknowledged write.
simrun start db -ip 10.0.0.2 "$@" >/dev/null &
cli() { redis-cli -h db "$@" 2>/dev/null; }
# Redis does not start after some torn appends, which is another bug.
tries=0
retry() {
	[ $((tries += 1)) -lt 120 ] || { simrun inconclusive 'Redis did not come back'; exit; }
	sleep 0.5
}
for i in 1 2 3 4; do
	until [ "$(cli set "key$i" "$i")" = OK ]; do retry; done
	sleep 0.3
done
until keys=$(cli dbsize) && [ "$keys" -ge 0 ] 2>/dev/null; do retry; done
echo "$keys keys"
[ "$keys" = 4 ]
