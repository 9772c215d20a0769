#!/bin/bash
# Without simrun: the connection ends while close() waits for a reply. Exits with 0 only if Node.js then runs out of work
# with both promises pending, and if both settle in a second process, which loses nothing.
# shellcheck source=examples/systems/lib/clients/native.bash
. "$(dirname "$0")/../lib/clients/native.bash"
PATH=$here/build/conda/bin:$PATH

settled() {
	NODE_PATH=$here/build/node_modules timeout 60 node -e "
		let count = 0;
		process.on('beforeExit', () => console.log(count));
		require('redis').createClient().on('error', () => {}).connect().then((client) => {
			for (const promise of [client.echo('word'), client.close()]) promise.catch(() => {}).then(() => count++);
		});"
}

start_redis_behind_proxy ECHO
counts="$(settled) $(settled)"
echo "promises settled with and without the loss: $counts"
[ "$counts" = '0 2' ]
