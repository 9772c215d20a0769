#!/usr/bin/env bash
# The plans that searches make: the ids of a user's faults, the link to a client, and how simple a shrunk fault is.
# shellcheck disable=SC2016 # guests expand what is in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

# Fails if the node was started twice.
cat >twice.sh <<'END'
SIMRUN_NODE=n sh -c 'echo up >>starts; sleep 100' &
sleep 10
[ "$(wc -l <starts)" = 1 ]
END
chain=(-fault 'clock-jump:node=n,at=1s,by=1s' -fault 'pause:node=n,at=2s,for=1s' -fault 'crash:node=n,end-of=pause.1')
exits 1 'default ids: a run' simrun "${chain[@]}" sh twice.sh
exits 1 'default ids: a hunt' simrun hunt -v -timeout 300 -runs 3 -shrink 0 -faults none "${chain[@]}" sh twice.sh
says 'default ids: count the faults of one kind' '^  ([a-z]+:)? +crash:id=crash\.1,node=n,end-of=pause\.1$'

# The node syncs 30 times. A restart is fatal only while the file "fragile" exists: during the syncs FROM to TO.
cat >fragile.sh <<'END'
SIMRUN_NODE=n bash -c '[ ! -e fragile ] || { echo >broken; exit; }
for ((i = $(wc -l <log) + 1; i <= 30; i++)); do
	((i < FROM || i > TO)) || : >fragile
	echo >>log
	sync log
	[ ! -e fragile ] || rm fragile
done'
[ ! -e broken ]
END
: >log
series=(-fault 'crash:node=n,downtime=3ms,call=fsync,on=n,when=2..29+3')
exits 1 'a series' simrun -env FROM=14 -env TO=15 "${series[@]}" sh fragile.sh
exits 1 'a series: shrink' simrun shrink -v -timeout 300 seed-1
says 'a series: becomes the one occurrence that matters' '^  ([a-z]+:)? +crash:id=crash\.1,node=n,downtime=1ms,call=fsync,when=14$'

# Fails if the node was started three times.
cat >thrice.sh <<'END'
SIMRUN_NODE=n bash -c 'echo up >>starts; for i in 1 2 3 4 5 6; do echo tick; sleep 1; done'
[ "$(wc -l <starts)" -lt 3 ]
END
exits 1 'two restarts' simrun -fault 'stop:node=n,grace=5ms,output=tick,lag=3ms,when=2..12+2' sh thrice.sh
exits 1 'two restarts: shrink' simrun shrink -v -timeout 300 seed-1
says 'two restarts: keep two occurrences, and no lag' '^  ([a-z]+:)? +stop:id=stop\.1,node=n,grace=5ms,downtime=1ms,output=tick,when=2\.\.4\+2$'

exits 1 'a failing syscall' simrun -fault 'errno:node=n,errno=EIO,p=90%,call=fsync' \
	sh -c 'SIMRUN_NODE=n sh -c "for i in 1 2 3 4; do sync . || : >failed; done" 2>/dev/null; [ ! -e failed ]'
exits 1 'a failing syscall: shrink' simrun shrink -v -timeout 300 seed-1
says 'a failing syscall: needs one occurrence, and no probability' '^  ([a-z]+:)? +errno:id=errno\.1,node=n,errno=EIO,call=fsync,when=1$'

# The client repeats a request that got no answer, and the server counts it twice.
requires 'the link to a client' python3
cat >server.py <<'END'
import _socket
listener = _socket.socket()
listener.bind(("127.0.0.1", 7001))
listener.listen(16)
count = 0
while True:
    client = _socket.socket(fileno=listener._accept()[0])
    try:
        count += bool(client.recv(64))
        client.send(b"%d\n" % count)
    except OSError:
        pass
    client.close()
END
cat >client.sh <<'END'
SIMRUN_NODE=server python3 -S server.py &
trap '' PIPE
for i in 1 2 3 4 5 6 7 8; do
	until { echo add >&3 && read -r -t 0.2 count <&3; } 3<>/dev/tcp/127.0.0.1/7001; do sleep 0.1; done 2>/dev/null
	[ "$count" = "$i" ] || { echo "a request was applied twice"; exit 1; }
	sleep 0.1
done
END
hunt=(simrun hunt -timeout 300 -shrink 0 -faults 'cut,partition')
exits 1 'one server: a hunt cuts the link to the driver' "${hunt[@]}" -v -until-fail -runs 60 bash client.sh
says 'one server: the fault names the driver' '^  ([a-z]+:)? +(cut|partition):.*driver'
exits 2 'a kind for UDP alone' simrun hunt -fault-counts -timeout 300 -runs 2 -max-stall 0 -faults reorder bash client.sh
says 'a kind for UDP alone: the links are not denied' '^  reorder \(no target that they could affect'
exits 2 'exempt=driver' "${hunt[@]}" -fault-counts -runs 3 -max-stall 0 -faults exempt=driver bash client.sh
says 'exempt=driver: the summary says what is missing' '^  the links between the nodes and the clients that are exempt$'
done_testing
