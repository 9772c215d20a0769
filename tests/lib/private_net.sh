#!/bin/sh
# private_net.sh COMMAND...: runs the command in a new network namespace that has only a loopback interface.
# Native runs of the tests use it, so they need no free port and never reach a server of the host.
set -eu
PATH=$PATH:/usr/sbin:/sbin
# A default container refuses namespaces, but has a network of its own. There the commands take turns.
if { [ -e /.dockerenv ] || [ -e /run/.containerenv ]; } && ! unshare --net --map-current-user true 2>/dev/null; then
	exec flock --close "$0" "$@"
fi
if [ "$(id -u)" = 0 ]; then
	exec unshare --net sh -c 'ip link set lo up && exec "$@"' sh "$@"
fi
exec unshare --net --map-current-user --keep-caps \
	sh -c 'ip link set lo up && exec setpriv --inh-caps=-all --ambient-caps=-all "$@"' sh "$@"
