#!/bin/sh
# member.sh N: starts a member as Debian's systemd unit does. A state transfer by rsync does not work as root.
[ "$(id -u)" != 0 ] || exec setpriv --reuid nobody --regid nogroup --clear-groups "$0" "$@"
usr=$PWD/build/usr data=$PWD/data/$1
export PATH="$usr/bin:$PATH" LD_LIBRARY_PATH="$usr/lib/x86_64-linux-gnu"
set -- "$usr/sbin/mariadbd" --defaults-file="$PWD/build/$1.cnf" --basedir="$usr" --datadir="$data" \
	--wsrep-provider="$usr/lib/galera/libgalera_smm.so"
if [ -e "$data/new-cluster" ]; then
	# A second bootstrap would found a second cluster.
	rm "$data/new-cluster" && sync "$data" && exec "$@" --wsrep-new-cluster
fi
[ -e "$data/grastate.dat" ] || exec "$@"
# A member that returns before the others have dropped it can fail to rejoin for minutes of virtual time.
sleep 4
log=$("$@" --wsrep-recover 2>&1) || { echo "$log" >&2 && exit 1; }
exec "$@" --wsrep-start-position="$(echo "$log" | sed -n 's/.*WSREP: Recovered position: *//p')"
