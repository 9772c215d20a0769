#!/bin/bash
# A nats server with JetStream makes its files durable every two minutes. What it acknowledged since may be lost with the power.
#
#     simrun -seeds 1-20 -fault power:node=nats,at=300s examples/nats-sync/cluster.sh
#
# Messages are published right before that. With SAFE=1 they are published two minutes and more before it, and all are there:
# the client publishes them again if the server restarts before its periodic fsync.
# NAP=0 leaves the long sleeps out, which change nothing while no power is lost.
# shellcheck disable=SC2016 # subjects begin with a dollar sign
set -u
NAP=${NAP:-1}
dir=$(mktemp -d)
trap 'kill "$server" 2>/dev/null; wait; rm -rf "$dir"' EXIT
# shellcheck source=examples/lib/nats.bash
. "$(cd "$(dirname "$0")" && pwd)/../lib/nats.bash"
servers=1

printf '%s\n' 'listen: 127.0.0.1:14221' "jetstream { store_dir: \"$dir/js\", max_mem: 16MB, max_file: 64MB }" >"$dir/conf"
SIMRUN_NODE=nats nats-server -c "$dir/conf" >"$dir/log" 2>&1 &
server=$!

create() {
	ask '"name":"ORDERS"' '$JS.API.STREAM.CREATE.ORDERS' '{"name":"ORDERS","subjects":["orders.*"],"storage":"file","retention":"limits"}'
}

publish() {
	local i
	for i in $(seq 20); do
		# A power loss can take the stream itself.
		until answer=$(request 1 orders.new "order $i") && [[ $answer = *'"seq":'[1-9]* ]]; do create; done
		sleep 0.2
	done
}

# Prints the ID of the server, which changes at every start.
server_id() {
	local info
	until { read -r -t 1 info </dev/tcp/127.0.0.1/14221; } 2>/dev/null && [[ $info =~ '"server_id":"'([^\"]*) ]]; do sleep 0.2; done
	echo "${BASH_REMATCH[1]}"
}

# Prints the messages of the stream. Only an answer of the server shows that a message is missing; a timeout does not.
messages() {
	local i last
	ask '"last_seq":([0-9]+)|stream not found' '$JS.API.STREAM.INFO.ORDERS' ''
	last=${BASH_REMATCH[1]:-0}
	for i in $(seq "$last"); do
		ask '"data":"([^"]*)|no message found|stream not found' '$JS.API.STREAM.MSG.GET.ORDERS' "{\"seq\":$i}"
		base64 -d <<<"${BASH_REMATCH[1]}" && echo
	done
}

# Returns after a pause of the server, or a slow fsync, has ended. A read waits for the fsync of its file.
await_store() {
	ask '"data":|no message found|stream not found' '$JS.API.STREAM.MSG.GET.ORDERS' '{"last_by_subj":"orders.new"}'
}

create
if [ "${SAFE:-}" = 1 ]; then
	sleep $((NAP * 10))
	before=none after=
	while [ "$before" != "$after" ]; do
		before=$(server_id)
		create
		publish
		sleep $((NAP * 125))
		await_store
		sleep $((NAP * 5))
		await_store
		after=$(server_id)
	done
	sleep $((NAP * 170))
else
	sleep $((NAP * 295))
	publish
	sleep $((NAP * 10))
fi

# Every order is there; one whose acknowledgement was lost may be there twice.
messages >"$dir/got"
lost=
for i in $(seq 20); do
	grep -qx "order $i" "$dir/got" || lost+=" $i"
done
[ -z "$lost" ] || { echo "acknowledged and lost: orders$lost"; exit 1; }
echo "all 20 are in the stream"
