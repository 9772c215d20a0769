#!/bin/sh
# private_net.sh COMMAND...: runs the command in a new network namespace that has only a loopback interface.
# Native runs of the tests use it, so they need no free port and never reach a server of the host.
set -eu
PATH=$PATH:/usr/sbin:/sbin
if [ "$(id -u)" = 0 ]; then
	exec unshare --net sh -c 'ip link set lo up && exec "$@"' sh "$@"
fi
exec unshare --net --map-current-user --keep-caps \
	sh -c 'ip link set lo up && exec setpriv --inh-caps=-all --ambient-caps=-all "$@"' sh "$@"
