#!/usr/bin/env bash
# Each target natively and with faults; what simrun says of partitions is compared with the probes, and so is something untrue;
# reads that any replica answers are found to be stale; the simulator knows no target.
# SEEDS: how many of each (default 2). With more, each run is a whole campaign.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/example_begin.bash
. "$here/../../tests/lib/example_begin.bash"
seeds=${SEEDS:-2}
begin campaign python3
export SIMRUN=$simrun
[ "$seeds" -gt 2 ] || export LOAD=5 # seconds
load=(-j 2)
[ "$seeds" -gt 2 ] || load+=(-env LOAD)

# campaign TARGET SEEDS OPTIONS...: into log, in a folder of its own
campaign() {
	rm -rf "${work:?}/$1"
	mkdir "$work/$1"
	cd "$work/$1" || exit 1
	"$here/campaign.sh" "$@" "${load[@]}" >"$work/log" 2>&1 </dev/null
}

while read -r target program; do
	have "$target" "$program" || continue
	LOAD=1 "$private_net" timeout -k 5 100 "$cluster" "$target" >"$work/native" 2>&1 </dev/null &
	campaign "$target" "$seeds"
	status=$?
	grep -q '^[1-9].* operations: [1-9]' "$work/log" || status=1
	clean "$target: $(grep ' operations: ' "$work/log"); $(grep '^partitions:' "$work/log")" "$([ $status = 0 ] || show "$work/log")"
	wait $!
	clean "$target: natively" "$(grep -qE '^[1-9][0-9]* acknowledged' "$work/native" || show "$work/native")"
	[ "$seeds" -le 2 ] || clean "$target: 4 seeds, each twice" "$(campaign "$target" 4 -check || show "$work/log")"
done <<'X'
etcd etcd
nats nats-server
redis redis-server
X

if command -v redis-server >/dev/null; then
	campaign redis 4
	clean 'every partition is proved by a probe' "$(grep -q '^partitions: [1-9][0-9]* proved by a probe, 0 let' "$work/log" || show "$work/log")"
	# A partition that never was.
	for plan in "$work"/redis/.simrun/seed-*/plan.json; do
		printf '{"faults":[{"id":"x","kind":"partition","groups":"redis1|redis2","for":"1h","first_ns":1,"applied":1}]}' >"$plan"
	done
	out=$(python3 -I "$here/proved.py" "$work"/redis/.simrun/seed-* 2>&1)
	clean 'one that let something through is told' "$([[ $? = 1 && $out == *' datagrams came through'* ]] || echo "$out")"
fi
if command -v nats-server >/dev/null; then
	READS=direct campaign nats 20 -until-fail
	clean 'nats: a read that any replica answers is stale' \
		"$(grep -q '^FAIL seed .* linearizability: .*stale read' "$work/log" || show "$work/log")"
fi

cd "$top" || exit 1
# The gateway knows wire protocols, one of which has the name of Redis.
clean 'no target is known to the simulator' \
	"$(grep -rniE 'etcd|nats|redis' netsim kernel checker vclock tracer --include='*.[ch]' --exclude-dir=gateway
		grep -rniE 'etcd|nats' netsim/gateway --include='*.[ch]')"
done_testing
