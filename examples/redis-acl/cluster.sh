#!/bin/bash
# Users of a redis, kept by ACL SAVE: it writes a file beside the old one and renames it, but never makes it durable. After a loss of
# power the file of users may be empty, so that nobody is known any more.
#
#     simrun -seeds 1-100 -disk xfs -faults power:rate=60/m examples/redis-acl/cluster.sh
#
# (On ext4 the file keeps its size, and may hold zeros.)
# With SAFE=1 the users stand in redis.conf and are kept by CONFIG REWRITE, which does it as it should be done.
set -u
# shellcheck source=examples/lib/redis.bash
. "$(cd "$(dirname "$0")" && pwd)/../lib/redis.bash"
printf '%s\n' 'port 7001' 'bind 127.0.0.1' "dir $dir" 'save ""' 'daemonize no' "logfile $dir/log" >"$dir/redis.conf"
if [ "${SAFE:-}" = 1 ]; then
	save='config rewrite'
else
	save='acl save'
	echo "aclfile $dir/users" >>"$dir/redis.conf"
	echo 'user default on nopass ~* &* +@all' >"$dir/users"
fi
sync # what was there before the machine's first day is durable
SIMRUN_NODE=redis redis-server "$dir/redis.conf" &
server=$!

run() { # $run: which run of the server this is
	ask info server
	run=$(sed -n 's/^run_id:\([0-9a-f]*\).*/\1/p' <<<"$reply")
}

for i in $(seq 12); do
	run=none before=
	while [ "$run" != "$before" ]; do # again, if the server was started again between making the user and keeping it
		run
		before=$run
		ask acl setuser "user$i" on ">secret$i" '+get' '~*'
		# shellcheck disable=SC2086 # words
		ask $save
		run
	done
	sleep 0.05
done
ask acl users
lost=
for i in $(seq 12); do
	grep -qx "user$i" <<<"$reply" || lost+=" user$i"
done
[ -z "$lost" ] || { echo "kept and lost:$lost"; exit 1; }
echo "12 users are kept"
