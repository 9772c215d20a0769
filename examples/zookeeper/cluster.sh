#!/bin/bash
# Three servers of ZooKeeper, as Debian packages it, on the JVM. A quorum forms, its own command-line client makes nodes, the leader
# is killed, the other two elect another, and what was acknowledged is there.
#
#     simrun -seeds 1-100 -faults none examples/zookeeper/cluster.sh
set -u
java=/usr/share/java
classpath=/usr/share/java/zookeeper.jar
for j in zookeeper-jute slf4j-api slf4j-simple netty-handler netty-common netty-buffer netty-transport netty-codec netty-resolver \
	netty-transport-native-unix-common netty-transport-native-epoll metrics-core snappy-java commons-cli commons-io; do
	[ ! -e $java/$j.jar ] || classpath+=:$java/$j.jar
done
# UsePerfData is a file in /tmp, beside which a JVM looks at those of other JVMs of the machine.
options=(-XX:-UsePerfData -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dzookeeper.admin.enableServer=false
	-Dzookeeper.4lw.commands.whitelist=srvr -Dzookeeper.jmx.log4j.disable=true -Dorg.slf4j.simpleLogger.defaultLogLevel=error)
dir=$(mktemp -d)
pids=()
trap 'kill -9 "${pids[@]}" 2>/dev/null; wait; rm -rf "$dir"' EXIT

for n in 1 2 3; do
	mkdir "$dir/zk$n"
	echo $n >"$dir/zk$n/myid"
	cat >"$dir/zk$n.cfg" <<-X
		tickTime=1000
		initLimit=20
		syncLimit=10
		dataDir=$dir/zk$n
		clientPortAddress=127.0.0.1
		clientPort=$((21810 + n))
		server.1=127.0.0.1:22881:23881
		server.2=127.0.0.1:22882:23882
		server.3=127.0.0.1:22883:23883
	X
	SIMRUN_NODE=zk$n java "${options[@]}" -cp "$classpath" org.apache.zookeeper.server.quorum.QuorumPeerMain "$dir/zk$n.cfg" \
		>"$dir/zk$n.log" 2>&1 &
	pids[n]=$!
done

role() { # number: what the server says of itself
	exec 3<>"/dev/tcp/127.0.0.1/$((21810 + $1))" || return
	printf srvr >&3
	sed -n 's/^Mode: //p' <&3
	exec 3>&-
}

leader() { # the number of the server that leads, when two or three serve
	local n serve=0 found=
	for n in 1 2 3; do
		case $(role $n 2>/dev/null) in
		leader) found=$n serve=$((serve + 1)) ;;
		follower) serve=$((serve + 1)) ;;
		esac
	done
	[ -n "$found" ] && [ $serve -ge "$1" ] && echo "$found"
}

zk() { # server command...: each on a line of its own
	local port=$((21810 + $1))
	shift
	printf '%s\n' "$@" quit | java "${options[@]}" -cp "$classpath" org.apache.zookeeper.ZooKeeperMain -server 127.0.0.1:$port 2>&1
}

until first=$(leader 3); do sleep 0.5; done
echo "three servers, one of them leads"
follower=$((first % 3 + 1))
zk $follower 'create /demo root' 'create /demo/a 1' 'create /demo/b 2' 'create -s /demo/seq- x' 'set /demo/a 3' >"$dir/client"
if [ "$(grep -c '^Created' "$dir/client")" != 4 ]; then
	cat "$dir/client"
	exit 1
fi
echo "a client made four nodes at a follower"

{ kill -9 "${pids[first]}" && wait "${pids[first]}"; } 2>/dev/null
until second=$(leader 2) && [ "$second" != "$first" ]; do sleep 0.5; done
echo "the leader died, another was elected"
for _ in 1 2 3; do # on a busy host, the client can quit without an answer
	zk "$second" 'get /demo/a' 'get /demo/b' 'ls /demo' 'create /demo/more 4' >"$dir/client"
	! grep -q '^Created' "$dir/client" || break
done
for want in '^3$' '^2$' '^\[a, b, seq-0000000002\]$' '^Created /demo/more$'; do
	if ! grep -q "$want" "$dir/client"; then
		echo "LOST: no line like $want"
		cat "$dir/client"
		exit 1
	fi
done
echo "all nodes survived, and it takes more"
