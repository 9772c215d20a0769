#!/bin/bash
# mosquitto keeps retained messages in a file that it writes anew, makes durable and renames over the old one. That the new one has
# the name is not made durable: a loss of power later the old one may be back.
#
#     simrun -seeds 1-50 -faults power:rate=60/m examples/mosquitto/cluster.sh
#
# With SAFE=1 the machine makes the directory durable now and then (sync of coreutils), and what was saved stays.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=examples/lib/acks.bash
. "$here/../lib/acks.bash"
dir=$(mktemp -d)
trap 'kill "$pid" 2>/dev/null; exec 9>&-; wait; rm -rf "$dir" "$acked"' EXIT
mkdir "$dir/data"
chmod 777 "$dir" "$dir/data" # it gives up root's privileges
printf '%s\n' 'listener 7883 127.0.0.1' 'allow_anonymous true' 'persistence true' "persistence_location $dir/data/" \
	'autosave_on_changes true' 'autosave_interval 1' 'log_type error' >"$dir/conf"
# The machine: the broker, and with SAFE=1 somebody who makes its directory durable.
cat >"$dir/machine" <<X
trap 'kill \$broker; wait; exit' TERM # mosquitto aborts if its directory is removed while it saves
echo start
mosquitto -c "$dir/conf" 9>&- >/dev/null & broker=\$!
while sleep 0.1; do [ -z "${SAFE:-}" ] || sync "$dir/data" || continue; echo round; done
X
PATH=$PATH:/usr/sbin
sync # what was there before the machine's first day is durable
node broker bash "$dir/machine"

publish() { # topic message...: until it is acknowledged
	until timeout 2 mosquitto_pub -p 7883 -q 1 -t "$@" 2>/dev/null; do sleep 0.1; done
}

# Waits until the node has run its loop three more times. A fixed sleep is too short if the node is paused or its disk is slow.
await_sync() {
	local lines goal
	mapfile lines <"$acked"
	goal=$((${#lines[@]} + 3))
	while [ "${#lines[@]}" -lt "$goal" ]; do
		sleep 0.1
		mapfile lines <"$acked"
	done
}

for i in $(seq 8); do
	before=none after=
	while [ "$before" != "$after" ]; do # again, if the broker was started again before it can have saved the message
		publish ping -m ping
		before=$(grep -c start "$acked")
		publish "kept/$i" -r -m "value$i"
		publish ping -m ping # the broker has one thread, so it has saved the message when it answers
		await_sync
		after=$(grep -c start "$acked")
	done
done
# The broker sends retained messages in the order of the subscriptions, so its version marks the end of a complete answer.
got=
until [[ $got = *SYS/broker/version* ]]; do
	sleep 0.1
	got=$(mosquitto_sub -p 7883 -v -C 9 -W 3 -t 'kept/#' -t "\$SYS/broker/version" 2>/dev/null)
done
lost=
for i in $(seq 8); do
	grep -qx "kept/$i value$i" <<<"$got" || lost+=" kept/$i"
done
[ -z "$lost" ] || { echo "saved and lost:$lost"; exit 1; }
echo "8 retained messages are there"
