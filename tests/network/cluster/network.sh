#!/usr/bin/env bash
# The network between nodes: addresses, names, links. Every run is made twice and compared.
set -u
# shellcheck source=tests/network/cluster/common.bash
. "$(dirname "$0")/common.bash"
export PATH=$PATH:$PWD
requires 'network' python3

# probe serve NAME PORT [ADDRESS]: answers every connection with its name and what it sees of the client.
# probe ask HOST...: what is said at their port $PORT, or 8080. probe connect, bind ADDRESS...: what becomes of that.
cat >probe <<'PY'
#!/usr/bin/env python3
import errno, os, select, socket, sys, time
cmd, args = sys.argv[1], sys.argv[2:]
def said(*a): print(*a, flush=True)
def name(e): return errno.errorcode.get(e.errno, str(e.errno)) if not isinstance(e, socket.gaierror) else 'gaierror %d' % e.errno
if cmd == 'serve':
    s = socket.socket()
    s.bind((args[2] if len(args) > 2 else '0.0.0.0', int(args[1])))
    s.listen()
    while True:
        c, a = s.accept()
        c.sendall(('%s to %s from %s' % (args[0], c.getsockname()[0], a[0])).encode())
        c.close()
elif cmd == 'echo':
    s = socket.create_server(('', 8081))
    while True:
        c = s.accept()[0]
        while True:
            d = c.recv(100)
            if not d: break
            c.sendall(d)
elif cmd == 'through': # a loss of power from second 2 to second 12
    c = socket.create_connection((args[0], 8081), 10)
    c.sendall(b'x')
    said(c.recv(1).decode())
    k = socket.create_connection((args[0], 8081))
    k.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for o, v in (socket.TCP_KEEPIDLE, 1), (socket.TCP_KEEPINTVL, 1), (socket.TCP_KEEPCNT, 2): k.setsockopt(socket.IPPROTO_TCP, o, v)
    time.sleep(3)
    c.settimeout(1)
    try: said(c.recv(1))
    except socket.timeout: said('nothing is heard')
    try: k.recv(1)
    except OSError as e: said(name(e), 'by keepalive')
    t = time.time()
    try: socket.create_connection((args[0], 8081))
    except OSError as e: said(name(e), round(time.time() - t, 1))
    c.settimeout(60)
    c.sendall(b'y')
    try: said(c.recv(1))
    except OSError as e: said(name(e))
    t = socket.create_connection((args[0], 8081), 10)
    t.sendall(b'z')
    said(t.recv(1).decode())
elif cmd == 'asleep': # a connection that is kept alive, and whose ends both wait
    l = socket.create_server(('', 8082))
    c = [socket.create_connection(('127.0.0.1', 8082)), l.accept()[0]]
    for s in c: s.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    c[0].recv(1)
elif cmd == 'ask':
    for a in args:
        try: said(socket.create_connection((a, int(os.environ.get('PORT', 8080))), 10).recv(100).decode())
        except OSError as e: said(a, name(e))
elif cmd == 'group': # GROUP,... AFTER TO,...: what comes to groups (all: to everybody) within four seconds, and tells others meanwhile
    socks = []
    for a in args[0].split(','):
        s = socket.socket(socket.AF_INET6 if ':' in a else socket.AF_INET, socket.SOCK_DGRAM)
        s.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        if ':' in a: s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        s.bind(('', 5353))
        if ':' in a: s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_JOIN_GROUP, socket.inet_pton(s.family, a) + bytes(4))
        elif a != 'all': s.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton(a) + bytes(4))
        socks.append(s)
    end = time.time() + 4
    tell = time.time() + int(args[1]) if args[1:] else end + 1
    while time.time() < end:
        for s in select.select(socks, [], [], max(0, min(tell, end) - time.time()))[0]:
            d, a = s.recvfrom(100)
            said(d.decode(), 'from', a[0])
        if time.time() >= tell:
            tell = end + 1
            for a in args[2:]:
                s = socks[-1] if ':' in a else socks[0]
                s.sendto(('hello ' + a).encode(), (a, 5353))
elif cmd == 'took':
    t = time.time()
    socket.create_connection((args[0], int(args[1])))
    said(round(time.time() - t, 1))
elif cmd == 'connect':
    for a in args:
        t = time.time()
        try: socket.create_connection((a, 8080)); r = 'ok'
        except OSError as e: r = name(e)
        said(a, r, round(time.time() - t, 1))
elif cmd == 'bind':
    for a in args:
        try: socket.socket().bind((a, 0)); said(a, 'ok')
        except OSError as e: said(a, name(e))
elif cmd == 'devices': # which interfaces hear port 8079 of this node, and from where
    for d in 'lo', 'eth0':
        s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        s.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, d.encode())
        s.bind(('', 8079)) # each has the port for itself
        s.settimeout(1)
        if d == 'lo': socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(b'x', (args[0], 8079))
        try: said(d, s.recvfrom(9)[1][0])
        except OSError: said(d, 'nothing')
        globals()[d] = s
elif cmd == 'mtu': # what goes there in one packet
    s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    s.connect((args[0], 8079))
    s.setsockopt(socket.IPPROTO_IP, 10, 2) # IP_MTU_DISCOVER, IP_PMTUDISC_DO
    try: said(s.getsockopt(socket.IPPROTO_IP, 14), s.send(bytes(1473)))
    except OSError as e: said(s.getsockopt(socket.IPPROTO_IP, 14), name(e))
elif cmd == 'tell':
    for i in range(20): socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(b'y', (args[0], 8079)); time.sleep(0.1)
elif cmd == 'who':
    said(socket.gethostname(), socket.gethostbyname(socket.gethostname()))
elif cmd == 'names':
    for a in args:
        try: said(a, *sorted({i[4][0] for i in socket.getaddrinfo(a, 8080)}))
        except OSError as e: said(a, name(e))
PY
chmod +x probe

# sim WHAT OPTIONS...: one run, with all output in ./log, as -v shows it.
sim() {
	what=$1
	shift
	rm -rf .simrun
	if ! simrun -faults none -seed "${seed:-1}" -timeout 120s -check -v "$@" >verdict 2>log </dev/null; then
		not_ok "$what: passes" "$(cat verdict log)"
	fi
}
# ---- addresses and names ----
cat >addresses <<'E'
simrun start n1 -ip 10.0.0.1 -- probe serve n1 8080 &
simrun start n2 -ip 10.0.0.2,fd00::2 -- probe serve n2 8080 10.0.0.2 &
SIMRUN_NODE=plain probe serve plain 8080 &
sleep 1
probe ask n1 n2 10.0.0.1 127.0.0.1 driver
probe connect 10.0.0.9 8.8.8.8 fd00::9
probe bind 127.0.0.2 10.0.0.254 10.0.0.1
probe names n1 n2 elsewhere.example
grep -cw '^127.0.0.1.*localhost' /etc/hosts
simrun start n3 -ip 10.0.0.3 -- bash -c 'probe who; probe ask n1 localhost driver
	probe bind 10.0.0.3 10.0.0.254; probe names n3; cat /proc/net/route | grep -c eth0
	cat /proc/net/dev | grep -c eth0; cat /sys/class/net/eth0/address'
E
sim addresses -env "PATH=$PATH" bash ./addresses
node_says driver 'of the driver' 'n1 to 10.0.0.1 from 10.0.0.254
n2 to 10.0.0.2 from 10.0.0.254
n1 to 10.0.0.1 from 10.0.0.254
plain to 127.0.0.1 from 127.0.0.1
plain to 10.0.0.254 from 10.0.0.254
10.0.0.9 EHOSTUNREACH 3.0
8.8.8.8 ENETUNREACH 0.0
fd00::9 EHOSTUNREACH 3.0
127.0.0.2 ok
10.0.0.254 ok
10.0.0.1 EADDRNOTAVAIL
n1 10.0.0.1
n2 10.0.0.2 fd00::2
elsewhere.example gaierror -2
1'
node_says n3 'of a node with its own' 'n3 10.0.0.3
n1 to 10.0.0.1 from 10.0.0.3
localhost ECONNREFUSED
plain to 10.0.0.254 from 10.0.0.3
10.0.0.3 ok
10.0.0.254 EADDRNOTAVAIL
n3 10.0.0.3
1
1
02:00:0a:00:00:03'

# From the configuration: names are known before their nodes are up. The address of a node that the script starts, too.
cat >simrun.json <<'E'
{
	"nodes": [
		{"name": "a", "ip": "192.168.1.1", "cmd": "probe names a b c; probe serve a 8080"},
		{"name": "b", "ip": "192.168.1.2", "cmd": "probe serve b 8080"},
		{"name": "c", "ip": "192.168.1.3"}
	],
	"workload": {"name": "w", "ip": "192.168.1.9", "cmd": "sleep 1; probe ask a b c"}
}
E
sim configured -c simrun.json -env "PATH=$PATH" bash -c 'SIMRUN_NODE=c probe serve c 8080 & sleep 3'
node_says a 'all names are known from the start' 'a 192.168.1.1
b 192.168.1.2
c 192.168.1.3'
node_says w 'all are reached' 'a to 192.168.1.1 from 192.168.1.9
b to 192.168.1.2 from 192.168.1.9
c to 192.168.1.3 from 192.168.1.9'

# ---- resolvers that read the files themselves: Go's, without the C library, and Java's ----
cat >resolve.go <<'E'
package main

import (
	"fmt"
	"io"
	"net"
	"os"
)

func main() {
	links, _ := net.Interfaces()
	for _, link := range links {
		addrs, _ := link.Addrs()
		fmt.Println(link.Name, addrs)
	}
	for _, name := range os.Args[1:] {
		addrs, err := net.LookupHost(name)
		if err != nil {
			fmt.Println(name, "is not known")
			continue
		}
		said := []byte{}
		if c, err := net.Dial("tcp", name+":8080"); err == nil {
			said, _ = io.ReadAll(c)
		}
		fmt.Printf("%s %v %s\n", name, addrs, said)
	}
}
E
cat >Resolve.java <<'E'
import java.net.*;

class Resolve {
	public static void main(String[] names) throws Exception {
		for (String name : names)
			try (Socket s = new Socket()) {
				InetAddress a = InetAddress.getByName(name);
				s.connect(new InetSocketAddress(a, 8080));
				System.out.println(a + " " + new String(s.getInputStream().readAllBytes()));
			} catch (UnknownHostException e) {
				System.out.println(name + " is not known");
			}
	}
}
E
commands=() want='' # of those that are there
if command -v go >/dev/null && CGO_ENABLED=0 GOFLAGS=-mod=mod go build -o resolve resolve.go 2>log; then
	commands+=('./resolve n1 elsewhere.example')
	want=$'lo [127.0.0.1/8 ::1/128]\neth0 [10.0.0.2/8]\nn1 [10.0.0.1] n1 to 10.0.0.1 from 10.0.0.2\nelsewhere.example is not known'
else
	skip 'names: Go' 'no go'
fi
if command -v javac >/dev/null && javac Resolve.java 2>log; then
	commands+=('java -Xshare:auto -cp . Resolve n1 elsewhere.example')
	want+=${want:+$'\n'}$'n1/10.0.0.1 n1 to 10.0.0.1 from 10.0.0.2\nelsewhere.example is not known'
else
	skip 'names: Java' 'no javac'
fi
if [ ${#commands[@]} != 0 ]; then
	printf '%s\n' "${commands[@]}" >resolve-all
	sim names -env "PATH=$PATH" bash -c 'simrun start n1 -ip 10.0.0.1 -- probe serve n1 8080 &
		sleep 1; simrun start n2 -ip 10.0.0.2 -- bash ./resolve-all'
	node_says n2 'found by resolvers that read the files themselves' "$want"
fi

if have 'ip addr' ip; then
	sim 'ip addr' -env "PATH=$PATH" bash -c 'simrun start n1 -ip 10.0.0.1 -- sh -c "ip addr | grep -o inet.[0-9./]*/8"; exit'
	node_says n1 'ip addr shows the addresses' $'inet 127.0.0.1/8\ninet 10.0.0.1/8'
fi

# Links: each direction has what the file says of it, and a lossy one only makes a stream slower.
cat >links.json <<'E'
{
	"nodes": [{"name": "s", "ip": "10.0.0.1", "cmd": "probe serve s 8080"}],
	"workload": [
		{"name": "far", "ip": "10.0.0.2", "cmd": "sleep 1; probe took s 8080"},
		{"name": "near", "ip": "10.0.0.3", "cmd": "sleep 1; probe took s 8080"},
		{"name": "bad", "ip": "10.0.0.4", "cmd": "sleep 1; probe ask s"}
	],
	"network": {
		"latency": "1ms",
		"links": [
			{"from": "far", "to": "s", "latency": {"min": "100ms", "max": "100ms", "distribution": "uniform"}},
			{"from": "s", "to": "far", "latency": "300ms"},
			{"between": ["b*", "*"], "loss": 0.3, "jitter": "5ms", "bandwidth": "1mbit", "duplicate": 0.1, "reorder": 0.1}
		]
	}
}
E
sim links -c links.json -epoch 2027-01-01 -env "PATH=$PATH" -pcap captures
node_says far 'each direction has its latency' '0.4'
node_says near 'others have the common one' '0.0'
node_says bad 'a lossy link keeps a stream whole' 's to 10.0.0.1 from 10.0.0.4'

if grep -qE '^link bad > s: of [0-9]+ packets [0-9]+ lost' verdict && ! grep -q '^link .*near' verdict; then
	ok 'links: what they lost is in the report'
else
	not_ok 'links: what they lost is in the report' "$(cat verdict)"
fi

if simrun -c <(echo '{"network": {"links": [{"between": ["driver", "nobdy"], "loss": 0.1}]}}') true 2>&1 |
	grep -qx "warning: network: there was no node 'nobdy'"; then
	ok 'links: a name that no node has'
else
	not_ok 'links: a name that no node has'
fi

equal 'captures: a file for each node' "$(cd captures && echo ./*)" './bad.pcap ./driver.pcap ./far.pcap ./near.pcap ./s.pcap'
equal 'captures: guests do not see them' "$(simrun -q -pcap captures test ! -e captures | grep -c ^PASS)" 1
# What the file says, by a reader of our own: "TIME FLAGS" of each TCP packet, relative to the first.
cat >reader <<'PY'
import struct, sys
d = open(sys.argv[1], 'rb').read()
magic, major, minor, _, _, snap, link = struct.unpack('<IHHIIII', d[:24])
assert (magic, major, minor, link) == (0xa1b23c4d, 2, 4, 1)
at, first = 24, None
while at < len(d):
    s, ns, n, full = struct.unpack('<IIII', d[at:at + 16])
    p = d[at + 16:at + 16 + n]
    at += 16 + n
    t = s * 10**9 + ns
    first = t if first is None else first
    if p[12:14] == b'\x08\x00' and p[23] == 6:
        print('%.3f %02x' % ((t - first) / 1e9, p[47] & 0x17))
assert at == len(d)
PY
equal 'captures: times are virtual: the handshake takes what the link takes' \
	"$(python3 reader captures/far.pcap | sed -n 1,3p)" '0.000 02
0.400 12
0.400 10'
equal 'captures: what a link lost is in the capture of the sender only' \
	"$([ "$(python3 reader captures/bad.pcap | wc -l)" -gt 7 ] && echo more than seven packets)" 'more than seven packets'
if command -v tshark >/dev/null; then
	fields=(-T fields -e frame.time_epoch -e tcp.dstport -e tcp.flags.syn -e tcp.flags.ack)
	checked=(-o tcp.check_checksum:TRUE -o ip.check_checksum:TRUE)
	equal 'captures: tshark reads them' "$(tshark -r captures/far.pcap "${fields[@]}" 2>/dev/null | head -n 2 |
		sed 's/True/1/g; s/False/0/g' | awk '{ printf "%s %d %s %s\n", strftime("%F %H:%M", $1, 1), $2 == 8080, $3, $4 }')" '2027-01-01 00:00 1 1 0
2027-01-01 00:00 0 1 1'
	empty 'captures: tshark finds nothing malformed and no wrong checksum' "$(for f in captures/*.pcap; do
		[ -s "$f" ] || show "$f"
		tshark -r "$f" "${checked[@]}" -Y '_ws.malformed || tcp.checksum.status == 0 || ip.checksum.status == 0' 2>/dev/null
	done)"
	equal 'captures: tshark sees what was sent again' \
		"$(tshark -r captures/bad.pcap -Y tcp.analysis.retransmission 2>/dev/null | grep -c . | sed 's/[1-9].*/some/')" some
else
	skip 'captures: tshark reads them' 'no tshark'
fi

# ---- groups and broadcasts reach the LAN's machines ----
cat >groups <<'E'
simrun start n1 -ip 10.0.0.1,fd00::1 -- probe group 239.1.1.1,ff12::5 &
simrun start n2 -ip 10.0.0.2,fd00::2 -- probe group 239.1.1.1 2 239.1.1.1 10.255.255.255 &
simrun start n3 -ip 10.0.0.3,fd00::3 -- probe group all,ff12::6 1 239.1.1.1 ff12::5 255.255.255.255 &
wait
E
sim groups -env "PATH=$PATH" bash ./groups
node_says n1 'a member hears all, of both families' 'hello 239.1.1.1 from 10.0.0.3
hello 255.255.255.255 from 10.0.0.3
hello ff12::5 from fd00::3
hello 239.1.1.1 from 10.0.0.2
hello 10.255.255.255 from 10.0.0.2'
node_says n3 'who is no member hears broadcasts only, also its own' 'hello 255.255.255.255 from 10.0.0.3
hello 10.255.255.255 from 10.0.0.2'

sim devices -env "PATH=$PATH" bash -c 'simrun start n1 -ip 10.0.0.1 -- probe devices 10.0.0.1 & simrun start n2 -ip 10.0.0.2 -- bash -c "probe mtu n2; probe mtu n1; probe tell n1"; wait'
node_says n1 'a socket may keep to one' 'lo 10.0.0.1
eth0 10.0.0.2'
node_says n2 'packets are as long as they let them be' '65535 1473
1500 EMSGSIZE'

# ---- a machine without power ----
sim 'no power' -env "PATH=$PATH" -fault power:node=n1,at=2s,downtime=10s bash -c 'simrun start n1 -ip 10.0.0.1 -- probe echo & sleep 1; probe through n1'
node_says driver 'it is silent, not there for new connections, and knows nothing of old ones afterwards' 'x
nothing is heard
ETIMEDOUT by keepalive
EHOSTUNREACH 3.0
ECONNRESET
z'

# Connections that are kept alive do not hide that nothing happens any more.
simrun -seed 1 -q probe asleep >verdict 2>&1
if grep -q '^FAIL.*deadlock\|no thread can run' verdict; then ok 'keepalive: a deadlock is one'; else not_ok 'keepalive: a deadlock is one' "$(cat verdict)"; fi

# An ordinary user may not write /etc/hosts, and yet the names are there.
if [ "$(id -u)" = 0 ] && command -v setpriv >/dev/null; then
	chmod 777 "$PWD"
	what='ordinary user'
	if setpriv --reuid=65534 --regid=65534 --clear-groups env HOME="$PWD" USER=nobody \
		simrun -seed 1 -faults none -v -check -env "PATH=$PATH" -env PORT=8080 \
		bash -c 'simrun start n1 -ip 10.0.0.1 -- probe serve n1 8080 & sleep 1; probe ask n1' >verdict 2>log; then
		node_says driver 'finds names' 'n1 to 10.0.0.1 from 10.0.0.254'
	elif grep -q 'simrun doctor' log; then
		skip "$what" 'no user namespaces'
	else
		not_ok "$what: passes" "$(cat verdict log)"
	fi
fi

# ---- mistakes ----
refused() { # WHAT WANT COMMAND...
	local got want=$2
	what=$1
	shift 2
	got=$("$@" 2>&1 >/dev/null)
	if [ $? = 129 ] && grep -qF -- "$want" <<<"$got"; then ok "$what"; else not_ok "$what" "$got"; fi
}
refused 'an address that is none' 'expected one such as 10.0.0.1' simrun start n1 -ip 10.0.0.300 -- true
refused 'an address that means something else' "cannot be a machine's own" simrun start n1 -ip 127.0.0.1 -- true
printf '{"nodes": [\n{"name": "a", "ip": "10.0.0.1"},\n{"name": "b", "ip": "10.0.0.1"}], "duration": "1s"}\n' >two.json
refused 'an address given twice' 'two.json:3: nodes[1].ip: another program has' simrun -c two.json true

wrong() { # WHAT WANT NETWORK
	printf '{"network": %s}\n' "$3" >wrong.json
	refused "$1" "wrong.json:1: network$2" simrun -c wrong.json true
}
wrong 'a member that is none' '.latancy: unknown member; expected one of links, latency, jitter, bandwidth, loss,' '{"latancy": "1ms"}'
wrong 'a latency' ".latency: invalid duration 'fast'; expected one such as 20s" '{"latency": "fast"}'
wrong 'a mean below the least' '.latency: "mean" is less than "min"' '{"latency": {"min": "2ms", "mean": "1ms"}}'
wrong 'a bandwidth' ".bandwidth: invalid bandwidth '100'; expected a rate per second such as 100mbit" '{"bandwidth": "100"}'
wrong 'a chance' '.loss: a probability must be from 0 to 1' '{"loss": 2}'
wrong 'a link of nobody' '.links[0]: no link given' '{"links": [{"loss": 0.5}]}'

# Members that are understood when the whole file has been read know their line, too.
printf '{\n"sched": "luck"}\n' >wrong.json
refused 'a policy' 'wrong.json:2: sched: unknown policy; expected auto, random' simrun -c wrong.json true
printf '{\n\n"checker": {"model": "luck"}}\n' >wrong.json
refused 'a model' "wrong.json:3: checker: unknown model 'luck'; expected one of kv, cas," simrun -c wrong.json true

done_testing
