#!/bin/bash
# A nats server with JetStream makes its files durable every two minutes. What it acknowledged since may be lost with the power.
#
#     simrun -seeds 1-20 -fault power:node=nats,at=300s examples/nats-sync/cluster.sh
#
# Messages are published right before that. With SAFE=1 they are published two minutes and more before it, and all are there.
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
ask '"name":"ORDERS"' '$JS.API.STREAM.CREATE.ORDERS' '{"name":"ORDERS","subjects":["orders.*"],"storage":"file","retention":"limits"}'

if [ "${SAFE:-}" = 1 ]; then before=10 after=300; else before=295 after=10; fi
sleep $((NAP * before))
for i in $(seq 20); do
	ask '"seq":' orders.new "order $i"
	sleep 0.2
done
sleep $((NAP * after))

# Every order is there; one whose acknowledgement was lost may be there twice.
for i in $(seq 25); do
	answer=$(request 1 '$JS.API.STREAM.MSG.GET.ORDERS' "{\"seq\":$i}")
	[[ $answer =~ '"data":"'([^\"]*) ]] && base64 -d <<<"${BASH_REMATCH[1]}" && echo
done >"$dir/got"
lost=
for i in $(seq 20); do
	grep -qx "order $i" "$dir/got" || lost+=" $i"
done
[ -z "$lost" ] || { echo "acknowledged and lost: orders$lost"; exit 1; }
echo "all 20 are in the stream"
