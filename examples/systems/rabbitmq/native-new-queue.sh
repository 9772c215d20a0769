#!/bin/bash
# Without simrun: declares a quorum queue, publishes a message, and kills the node when the message is confirmed.
# Exits with 0 if the queue does not answer after the restart, and is empty once an election has been forced.
# With WAIT=2, the kill comes two seconds later, and the message survives.
# shellcheck disable=SC2119 # start needs no tracer
# shellcheck source-path=SCRIPTDIR source=native.bash
. "$(dirname "$0")/native.bash"

start
sleep 2 # until the metadata store has saved its own name
answer=$(request '{"type":"enqueue","value":7}')
[ -z "${WAIT-}" ] || sleep "$WAIT"
crash
grep enqueue_ok <<<"$answer"
start
if request '{"type":"dequeue"}'; then exit 1; fi
grep 'Starting member as a new one' server.log
HOME=$here/build PATH=$here/build/conda/bin:$PATH LANG=C.UTF-8 "$here/build/conda/lib/rabbitmq/sbin/rabbitmqctl" -n rabbit@localhost \
	eval "ra:trigger_election({'%2F_jobs', node()})."
request '{"type":"dequeue"}' | tee answer
grep -q '"value":null' answer
