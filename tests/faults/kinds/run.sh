#!/usr/bin/env bash
# Injected faults: what each kind does to small programs (tests/faults/kinds/probe.c), measured where it is done; that the same seed
# gives the same run, and the plan of a run the same run again; how faults are written, and what is wrong with them.
# "sample" ends after the first kinds.
# shellcheck disable=SC2016 # what guests shall expand stands in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# Scripts run in ./run, which holds nothing else: what they see must not depend on what is tested.
mkdir run
out_file=a.out
${CC:-gcc} -O1 -g -std=gnu11 -D_GNU_SOURCE -pthread -o run/probe "$top/tests/faults/kinds/probe.c" || exit 1

# Every script begins with this: `n NAME ARGS` runs the probe as a node; its output is in o.NAME.
cat >run/lib.sh <<'END'
n() { SIMRUN_NODE=$1 ./probe "${@:2}" >"o.$1" 2>&1 & }
END

script() { # TEXT: becomes run/s.sh
	printf '. ./lib.sh\n%s\n' "$1" >run/s.sh
}

field() { # FILE NAME
	sed -n "s/.*\"$2\": *\"\{0,1\}\([^\",}]*\).*/\1/p" "$1" | head -n 1
}

run() { # OUT OPTIONS...: s.sh with seed 5
	local out=$1
	shift
	rm -rf run/.simrun
	# shellcheck disable=SC2086 # CONF is words
	(cd run && timeout -k 5 60 "$simrun" -faults none -seed "${SEED:-5}" -keep ${CONF:-} -json "../$out.json" "$@" bash ./s.sh >"../$out.out" 2>"../$out.err" </dev/null)
}

# try NAME EFFECT OUTPUT OPTIONS...: ./s.sh with these faults; EFFECT is a condition on e (the effects of all faults together,
# by name), a (times applied) and p (the faults of the plan); OUTPUT a regular expression that a line must match. Then again,
# and from its plan: three times the same.
try() {
	local name=$1 effect=$2 output=$3 why
	shift 3
	run a "$@"
	if ! grep -q '^PASS' a.out; then
		not_ok "$name" "$(tail -n 5 a.out a.err)"
		return
	fi
	cp run/.simrun/seed-*/plan.json plan.json
	why=$(python3 - "$effect" 2>&1 <<'END'
import collections, json, sys
p = json.load(open('plan.json'))['faults']
e = collections.Counter()
for f in p:
    e.update(f['effect'])
a = sum(f['applied'] for f in p)
if not eval(sys.argv[1]):
    print('not so:', sys.argv[1], 'in', json.dumps(p))
END
	)
	[ -z "$output" ] || grep -qE -- "$output" a.out || why+="no line '$output' in: $(grep -v '^determinism' a.out)"
	[ -n "$(field a.json determinism_hash)" ] || why+=" the run has no hash;"
	run b "$@"
	[ "$(field a.json determinism_hash)" = "$(field b.json determinism_hash)" ] || why+=" the same seed gave another run;"
	run c -plan ../plan.json
	[ "$(field a.json determinism_hash)" = "$(field c.json determinism_hash)" ] || why+=" the plan gave another run;"
	python3 -c 'import json
a, c = (json.load(open(f))["faults"] for f in ("plan.json", next(__import__("pathlib").Path("run/.simrun").glob("*/plan.json"))))
exit(a != c)' || why+=" the plan of the plan is another one;"
	clean "$name" "$why"
}

quit() { sed -n 's/.*"text":"\(fault[^"]*\|phase[^"]*\|quiet[^"]*\)".*/\1/p' run/.simrun/*/trace.jsonl; }

# ---- nodes ----
script 'SIMRUN_IP=10.0.0.2 SIMRUN_NODE=n1 sleep 9 & sleep 3; getent hosts n1'
try 'new-address: the name follows' "e['addresses_changed'] == 1 and a == 1" '^10.0.0.253 ' -fault new-address:node=n1,at=1s
script 'n n1 log log 20 100; sleep 5; wait; cat log'
try 'crash: killed and started again, with its files' "e['processes_killed'] == 1 and a == 1" '^line 20$' -fault crash:node=n1,at=450ms,downtime=1s
equal 'crash: it began anew' "$(grep -c '^line 1$' a.out)" 2
for kind in crash pause pause-thread; do
	try "$kind: about one of the next writes" "a == 1 and all(f['first_ns'] > 499e6 and f['first_ns'] % 100e6 < 5e6 for f in p)" '^line 20$' \
		-fault $kind:node=n1,at=450ms,moment=at-write
done
[ "${1-}" != sample ] || done_testing
try 'crash before a call: it was not performed' "e['processes_killed'] == 1" '^line 20$' -fault crash:call=write,path=log,when=3
equal 'crash before a call: two lines came before' "$(head -n 3 a.out | tr '\n' ' ')" 'line 1 line 2 line 1 '
try 'crash after a call: it was performed' "e['processes_killed'] == 1" '^line 20$' -fault crash:node=n1,call=write,path=log,when=3,after
equal 'crash after a call: three lines came before' "$(head -n 4 a.out | tr '\n' ' ')" 'line 1 line 2 line 3 line 1 '
try 'crash of one node at a call of another' "e['processes_killed'] == 1 and p[0]['node'] == 'n1'" '' \
	-fault crash:node=n1,on=n1,call=%sync,when=2,after
script 'for i in 1 2 3; do SIMRUN_NODE=n$i sh -c "for k in 1 2 3; do echo >>f$i; sync f$i; sleep 0.1; done" & done; sleep 2; wait; exit 0'
try 'crash of whoever makes the fifth call: of its plan, too, all calls count' "a == 1 and p[0]['caller'] and 'node' not in p[0]" '' \
	-fault crash:call=fsync,when=5,downtime=10ms
try 'crash of whoever makes a call, again and again' "a > 1" '' -fault crash:call=fsync,when=5+4,downtime=10ms
script 'SIMRUN_NODE=n1 bash -c "trap \"echo asked >>o.n1; exit\" TERM; echo up >>o.n1; while :; do sleep 0.1; done" & sleep 3; cat o.n1'
try 'stop: asked to end, and started again' "e['processes_killed'] == 2 or e['processes_killed'] == 1" '^asked$' -fault stop:node=n1,at=1s,downtime=500ms
equal 'stop: it came up twice' "$(grep -c '^up$' a.out)" 2
script 'SIMRUN_NODE=n1 bash -c "trap : TERM; echo up >>o.n1; while :; do sleep 0.1; done" & sleep 3; cat o.n1'
try 'stop: killed when the grace is over' "e['processes_killed'] >= 1" '^up$' -fault stop:node=n1,at=1s,grace=200ms,downtime=500ms
equal 'stop: it came up twice, after the grace' "$(grep -c '^up$' a.out)" 2
script 'n n1 gap 100 10000; n n2 gap 100 10000; wait; cat o.n1 o.n2'
try 'pause: nothing runs, time goes on' "e['turns_held'] == 1" '^gap 100[0-9] ms, wall jumped 0 ms' -fault pause:node=n1,at=200ms,for=1s
equal 'pause: the other node went on' "$(grep -cE '^gap 1[0-9] ms' a.out)" 1
try 'pause of the thread that made a call' "e['turns_held'] == 1" '^gap 51[0-9] ms' -fault pause-thread:node=n2,call=clock_nanosleep,when=7,for=500ms
script 'n n1 gap 1 900000; n n2 gap 1 1005000; wait; cat o.n1'
try 'late-timer: meets the timer of another node' "e['timers_delayed'] == 1" '^gap 100[0-9] ms' -fault late-timer:node=n1,at=1ms
try 'late-timer: but not beyond its limit' "e['timers_delayed'] == 1" '^gap 90[01] ms' -fault late-timer:node=n1,at=1ms,by=50ms
script 'n n1 calls 1000; n n2 calls 1000; wait; cat o.n1 o.n2'
try 'slow: each call takes longer' "e['calls_delayed'] > 900" '^took 1[0-9]{3} ms' -fault slow:node=n1,each=1ms,at=0s,for=10s
script 'n n1 turns 2000; n n2 turns 2000; n n3 turns 2000; wait; cat o.n1'
try 'unfair: some threads wait for others' "e['picks_passed'] > 100" '^turns ' -fault unfair:at=1ms,share=50%,for=10s

script 'n n1 log log 20 100; wait; cat log'
try 'a fault that names no node waits for the first' "a == 1 and p[0]['node'] == 'n1'" '^line 20$' -fault crash:at=0s

# ---- calls ----
script 'n n1 short; wait; cat o.n1'
try 'short: a read gives less' "e['calls_shortened'] >= 2" '^read 1000 in 3$' -fault short:call=read,bytes=400,when=1+,on=n1,p=100%
clean 'short: lines of the trace' "$([ "$(quit | grep -cE '^fault short.1: read moves 400 bytes only$')" -ge 2 ] || quit | grep . || echo no line)"
script 'n n1 eintr; wait; cat o.n1; echo done'
try 'eintr: waits are interrupted' "e['calls_interrupted'] >= 4" '^nanosleep EINTR, 20 ms left$|^nanosleep EINTR, 19 ms left$' \
	-fault eintr:node=n1,call=poll+clock_nanosleep+nanosleep,when=1..3 -fault eintr:node=n1,call=read,when=1..3 \
	-fault eintr:node=n1,call=wait4,when=1
clean 'eintr: every one' "$(for w in 'poll EINTR' 'read EINTR' 'wait EINTR'; do grep -q "^$w" a.out || echo "no $w"; done)"
try 'eintr in a time: where a handler could be the cause' "e['calls_interrupted'] >= 1" '^done$' -fault eintr:node=n1,at=0s,for=10s,p=40%
script 'n n1 short; n n2 eintr 1; wait; cat o.n1'
try 'eintr in a time: not without one, nor for one that never ran' "e['calls_interrupted'] == 0 and p[0]['without_effect']" '^read 1000 in 1$' \
	-fault eintr:node=n1,at=0s,for=10s -fault eintr:node=n2,at=0s,for=10s
script 'n n1 eagain 0; n n2 eagain 1; wait; cat o.n1 o.n2'
try 'eagain: not ready, then an edge' "e['calls_failed'] == 7" '^EAGAIN 7 times, all read in 7 ms$' -fault eagain:node=n1,call=read,when=3+4
try 'eagain: a level is not there either' "e['calls_failed'] == 7" '^EAGAIN 7 times, all read in 7 ms$' -fault eagain:node=n2,call=read,when=3+4
# What threads wake each other with: a drawn fault does nothing to it that a kernel would not.
script 'n n1 eagain 0; n n2 short; wait; cat o.n1 o.n2'
try 'eagain and short in a time: not on a pipe' "e['calls_failed'] + e['calls_shortened'] == 0" '^EAGAIN 0 times, all read in 0 ms$' \
	-fault eagain:at=0s,for=10s -fault short:at=0s,for=10s
script 'n n1 log log 3 10; wait; cat o.n1'
try 'delay: a call begins later' "e['calls_delayed'] == 1" '' -fault delay:call=fsync,when=2,by=3s
clean 'delay: the run took longer' "$([ "$(field a.json virtual_ns)" -gt 3000000000 ] || show a.json)"
try 'errno: a call fails' "e['calls_failed'] == 1" '^fsync EIO$' -fault errno:call=fsync,errno=EIO,when=2,path=log
try 'errno: a pause at the same call does not hide the error' "e['calls_failed'] == 1" '^fsync EIO$' \
	-fault errno:call=fsync,errno=EIO,when=2,path=log -fault pause:call=fsync,when=2,path=log,for=10ms
try 'errno on another path does nothing' "e['calls_failed'] == 0 and p[0]['without_effect']" '' -fault errno:call=fsync,errno=EIO,path=*.db
script 'n n1 make 10; wait; cat o.n1'
try 'fork: no new process' "e['calls_failed'] == 10" '^made 0 processes, 10 threads, 10 of memory, 10 files$' -fault fork:node=n1
try 'thread: no new thread' "e['calls_failed'] == 10" '^made 10 processes, 0 threads, 10 of memory, 10 files$' -fault thread:node=n1
try 'thread: the tenth one, however many processes there were' "e['calls_failed'] == 1" '^made 10 processes, 9 threads, ' \
	-fault thread:node=n1,when=10
try 'emfile: no new descriptor' "e['calls_failed'] == 2" '^made 10 processes, 10 threads, 10 of memory, 8 files, EMFILE$' \
	-fault emfile:call=openat,path=/dev/null,when=2..3
try 'enomem: malloc fails' "e['calls_failed'] >= 2" '^made 10 processes, [0-9]+ threads, [0-9] of memory, 10 files, ENOMEM$' \
	-fault enomem:node=n1,call=mmap+brk,when=16+
try 'enomem of brk alone: malloc goes elsewhere' "e['calls_failed'] >= 1" '10 of memory' -fault enomem:call=brk,when=3+
script 'n n1 resolve localhost; wait; cat o.n1'
try 'resolve: localhost is still found' "e['calls_failed'] >= 1" '^found' -fault resolve:node=n1
script 'n n2 resolve n2; wait; n n1 resolve n2; wait; cat o.n1'
try 'resolve: a name is not found' "e['calls_failed'] >= 1" 'Temporary failure|not known|No address' -fault resolve:node=n1

# ---- network ----
tcp='n s server 7001; sleep 0.1; n c client 7001 40 100 50; wait $!; cat o.c'
script "$tcp"
try 'short in a time: on a TCP connection' "e['calls_shortened'] > 0" '^ok 40, ' -fault short:node=s,at=0s,for=10s,p=50%
try 'partition: nothing crosses, and goes on afterwards' "e['packets_dropped'] > 0" '^ok 40, slowest [1-9][0-9]{3} ms' -fault 'partition:groups=s|c,at=500ms,for=2s'
try 'partition by halves: the seed says which' "e['packets_dropped'] > 0 and '|' in p[0]['groups']" '^ok 40, slowest [1-9][0-9]{3} ms' -fault partition:at=500ms,for=2s
try 'cut: one direction is enough' "e['packets_dropped'] > 0" '^ok 40, slowest [1-9][0-9]{3} ms' -fault cut:from=s,to=c,at=500ms,for=2s
try 'clog: held, then all at once' "e['packets_held'] > 0" '^ok 40, slowest (19|20)[0-9]{2} ms' -fault clog:nodes=s,at=490ms,for=2s
try 'swizzle: one after the other' "e['packets_held'] > 0" '^ok 40, slowest [0-9]{3,4} ms' -fault swizzle:nodes=s+c,at=490ms,for=2s
try 'slow-link: later' "e['packets_delayed'] > 10" '^ok 40, slowest (6[0-9][0-9]) ms' -fault slow-link:nodes=s,at=500ms,for=3s,delay=300ms
try 'slow-link: a narrow one' "e['packets_delayed'] > 10" '^ok 40, slowest [0-9]{3} ms' -fault slow-link:from=c,to=s,at=500ms,for=3s,delay=0s,bandwidth=1k
try 'reset: what stands is reset' "e['connections_reset'] == 1" 'ECONNRESET$' -fault reset:nodes=s,at=500ms
try 'reset at a byte: what came before is read' "e['connections_reset'] == 1" '^message 10: 50 bytes, ECONNRESET$' -fault reset:from=s,to=c,bytes=1050,at=0s,for=9s,count=1
try 'syn-drop: no new connection' "e['packets_dropped'] >= 1" '^ok 40, slowest [1-9][0-9]{3} ms' -fault syn-drop:from=c,to=s,at=0s,for=1s
try 'loss: TCP sends again' "e['packets_dropped'] > 5" '^ok 40, slowest [2-9][0-9]{2} ms|^ok 40, slowest [0-9]{4} ms' -fault loss:nodes=s,p=20%,at=0s,for=9s
try 'a peer by name: reset when the client sends for the fifth time' "e['connections_reset'] == 1" 'ECONNRESET' \
	-fault reset:nodes=s,call=write,on=c,peer=s,when=5
script 'n s server 7001; sleep 0.1; n c client 7001 4 100 500; wait $!; cat o.c'
try 'partition for long: the sender gives up' "e['packets_dropped'] > 10" 'ETIMEDOUT|^connect' -fault 'partition:groups=s|c,at=500ms,for=30m'
udp='n s udp-server 7002 500; sleep 0.05; n c udp-client 7002 200; wait; cat o.s'
script "$udp"
try 'loss of datagrams' "20 < e['packets_dropped'] < 60" '^got 1[4-7][0-9], twice 0, late 0, bad 0$' -fault loss:from=c,to=s,p=20%,at=0s,for=9s
try 'duplicate datagrams' "20 < e['packets_duplicated'] < 60" '^got 2[2-5][0-9], twice [2-5][0-9], late 0, bad 0$' -fault duplicate:nodes=c,p=20%,at=0s,for=9s
try 'reordered datagrams' "20 < e['packets_reordered'] < 60" '^got 200, twice 0, late [1-5][0-9], bad 0$' -fault reorder:nodes=c,p=20%,delay=20ms,at=0s,for=9s
try 'corrupt datagrams' "20 < e['packets_corrupted'] < 60" '^got 1[4-7][0-9], twice 0, late 0, bad [2-5][0-9]$' -fault corrupt:nodes=c,p=20%,at=0s,for=9s
try 'loss in bursts: as many, in few runs' "20 < e['packets_dropped'] < 80" '^([2-7][0-9]) lost in ([1-9]|1[0-2]) runs$' -fault loss:from=c,to=s,p=20%,burst=8,at=0s,for=9s
script 'n s sink 7003 500; sleep 0.05; n c talk 7003 300; wait; cat o.s o.c'
try 'half-close: the receiver reads the end, the sender is told nothing' "e['connections_half_closed'] == 1" "^wrote 30 times, read 'bye'$" \
	-fault half-close:from=c,to=s,at=200ms
says 'half-close: what came before was read' '^read 1[0-9]00 bytes, then end$'
try 'half-close at a byte' "e['connections_half_closed'] == 1" '^read 1050 bytes, then end$' -fault half-close:from=c,to=s,bytes=1050,at=0s
script "$tcp"
try 'half-close: a client connects anew' "e['connections_half_closed'] == 1" '^ok 39' -fault half-close:from=s,to=c,bytes=425,count=1,at=0s,for=9s
try 'corrupt-stream: what is read is not what was written' "5 < e['packets_corrupted'] < 40" '^message [0-9]+: 100 bytes' -fault corrupt-stream:nodes=s,p=20%,at=0s,for=9s
try 'refuse: no new connection, and an answer' "e['connections_refused'] == 2" '^connect ECONNREFUSED$' -fault reset:nodes=s,at=500ms \
	-fault refuse:from=c,to=s,at=490ms,for=150ms
clean 'connections are lines of the trace' "$(for what in connected refused; do
	grep -qE '"type":"connection","node":"c","text":"connection 127.0.0.1:[0-9]+ to 127.0.0.1:7001 \(s\): '$what'"' run/.simrun/*/trace.jsonl || echo "none was $what"
done)"
script 'n s late 7004 1500; sleep 0.05; n c crowd 7004 8 1000; wait $!; cat o.c'
try 'backlog: who finds no room tries again' "e['packets_dropped'] >= 5" '^3 early, 8 in all, 0 refused$' -fault backlog:nodes=s,room=3,at=0s,for=1s
script 'n s sink 7003 10; sleep 0.05; n c pump 7003 1000; wait $!; cat o.c'
try 'full: no room until it ends' "e['writes_held'] == 1" '^no room 1 times, 299 ms at most, 0 in part, sent$|^no room 1 times, 300 ms' -fault full:from=c,to=s,at=500ms,for=300ms
try 'full: a part is written' "e['writes_held'] > 10" '^no room [0-9]+ times, [0-3] ms at most, [1-9][0-9]* in part, sent$' -fault full:from=c,to=s,bytes=60,at=500ms,for=300ms
script "SIMRUN_NODE=a sh -c 'sleep 0.5; : >/dev/null; sleep 0.2' & $tcp"
try 'a partition ends, though the node at whose call it began has ended' "e['packets_dropped'] > 0" '^ok 40, slowest 1[0-9]{3} ms' \
	-fault 'partition:on=a,call=openat,path=/dev/null,groups=s|c,for=1s'
script "$tcp"
try 'who names no links means all' "e['packets_dropped'] > 0 and not p[0].keys() & {'from', 'to', 'nodes'}" '^ok 40' -fault loss:at=0s,for=9s,p=5%
try 'or, at a call, those of the caller' "e['packets_dropped'] > 0 and p[0]['caller'] == 'c'" '^ok 40' -fault cut:call=connect,when=1,for=1s
try 'isolated is who makes the call' "e['packets_dropped'] > 0 and p[0]['caller'] == 'c'" '^ok 40' \
	-fault partition:spec=isolate,call=connect,when=1,for=1s
script 'for i in 1 2 3 4 5; do n s$i server 700$i; done; sleep 0.1
for i in 1 2 3 4 5; do SIMRUN_NODE=s$i ./probe client 7001 1 10 1 >o.$i & done; wait %6 %7 %8 %9 %10; sleep 1; echo done'
try 'partitions as a ring' "len(p[0]['nodes'].split('+')) == 5 and p[0]['spec'] == 'ring'" '^done' -fault partition:spec=ring,at=50ms,for=1s
try 'partitions with a bridge' "len(p[0]['nodes'].split('+')) == 5" '^done' -fault partition:spec=bridge,at=50ms,for=1s
try 'one is isolated' "len(p[0]['groups'].split('|')[0].split('+')) == 1" '^done' -fault partition:spec=isolate,at=50ms,for=1s

# ---- clocks ----
script 'n n1 gap 100 10000; n n2 gap 100 10000; wait; cat o.n1 o.n2'
try 'clock-jump: the wall clock alone, of one node' "e['clock_reads'] > 50" '^gap 1[0-9] ms, wall jumped 3000 ms, TAI 3000 ms$' -fault clock-jump:node=n1,at=200ms,by=3s
equal 'clock-jump: not the other one' "$(grep -c 'wall jumped 0 ms' a.out)" 1
script 'for n in n1 n2; do SIMRUN_NODE=$n sh -c "sleep 1; grep btime /proc/stat" >o.$n & done; wait; cat o.n1 o.n2'
try 'clock-jump: when the machine was booted moves along' "a == 1" '^btime' -fault clock-jump:node=n1,at=500ms,by=1h
clean 'clock-jump: as much, and on that node alone' "$(awk '/^btime/ { v[++n] = $2 } END { if (v[1] - v[2] != 3600) print v[1], v[2] }' a.out)"
script 'n n1 gap 100 10000; n n2 gap 100 10000; wait; cat o.n1 o.n2'
try 'clock-jump backwards, and back again' "e['clock_reads'] > 10" 'wall jumped -86400000 ms' -fault clock-jump:node=n1,at=200ms,by=-1d,for=300ms
try 'clock-strobe: to and fro' "e['clock_reads'] > 10" 'wall jumped -?200 ms' -fault clock-strobe:node=n1,at=200ms,by=200ms,period=30ms,for=500ms
try 'leap: a second again, and TAI goes on' "e['clock_reads'] > 50" 'wall jumped -1000 ms, TAI 0 ms' -fault leap:node=n1,at=200ms,second=insert
try 'leap: a second less' "e['clock_reads'] > 50" 'wall jumped 1000 ms, TAI 0 ms' -fault leap:node=n1,at=200ms,second=delete
script 'n n1 drift 10000; wait; cat o.n1'
try 'clock-drift: twice as fast' "e['clock_reads'] > 0" '^wall 20000 ms$' -fault clock-drift:node=n1,by=100%,at=0s,for=1h
try 'clock-drift: slower, for a while' "e['clock_reads'] >= 0" '^wall 8000 ms$' -fault clock-drift:node=n1,by=-50%,at=2s,for=4s
for how in sleep cond timerfd timer; do
	script "n n1 wait $how 5000; wait; cat o.n1"
	try "clock-jump: a wait for a time follows it ($how)" "e['timers_moved'] == 1" "^$how waited 2000 ms" -fault clock-jump:node=n1,at=1s,by=3s
	try "clock-jump backwards: it waits longer ($how)" "e['timers_moved'] == 1" "^$how waited 8000 ms" -fault clock-jump:node=n1,at=1s,by=-3s
	try "clock-drift: a wait for a time follows it ($how)" "e['timers_moved'] >= 1" "^$how waited 3000 ms" -fault clock-drift:node=n1,at=1s,by=100%,for=1h
done
script 'n n1 wait cancel 5000; wait; cat o.n1'
try 'clock-jump: a timerfd that asked for it is told' "e['timers_moved'] == 1" '^ECANCELED$' -fault clock-jump:node=n1,at=1s,by=1s

script "SIMRUN_NODE=n1 bash -c 'for h in {,boot-}{sleep,timerfd,timer}{,-abs} poll cond-abs; do ./probe sleeper \$h 5000 >o.\$h & done; wait'; cat o.*"
# Fourteen waits: the six of CLOCK_BOOTTIME are over when the machine wakes (absolute and relative), the others have only begun.
try 'suspend: CLOCK_MONOTONIC stands still, with all that waits for it' "e['timers_moved'] == 10 and e['turns_held'] == 4" \
	'^sleep: boot 25000 wall 25000 mono 5000$' -fault suspend:node=n1,at=1s,for=20s
clean 'suspend: each wait, by its clock' "$(for h in sleep timerfd timer; do for a in '' -abs; do
	for line in "$h$a: boot 2500. wall 2500. mono 500." "boot-$h$a: boot 2[01]... wall 2[01]... mono (9|10).."; do
		grep -qE "^$line\$" a.out || echo "no $line"
	done
done; done
grep -cE '^(poll|cond-abs): boot 2500. wall 2500. mono 500.$' a.out | grep -vx 2)"
script "SIMRUN_NODE=n1 bash -c 'for h in sleep timerfd timer poll; do ./probe sleeper \$h 5000 >o.\$h & done; wait' & sleep 4; $simrun quiet 1ms; wait; cat o.*"
try 'suspend that is healed: it wakes earlier' "e['timers_moved'] >= 4" '^timerfd: boot 800. wall 800. mono 500.$' -fault suspend:node=n1,at=1s,for=1h
equal 'suspend that is healed: all' "$(grep -cE ': boot 800. wall 800. mono 500.$' a.out)" 4
script 'n n1 sleeper sleep 5000; wait; cat o.n1'
try 'suspend: what is started there wakes the machine' "a == 2" '^sleep: boot 500. wall 500. mono 500.$' \
	-fault suspend:node=n1,at=1s,for=1h -fault crash:node=n1,at=2s,downtime=500ms
script "$tcp"
try 'suspend: nobody reaches it' "e['packets_dropped'] > 0" '^ok 40, slowest [1-9][0-9]{3} ms' -fault suspend:node=s,at=500ms,for=2s

# ---- who takes part ----
script './probe gap 20 10000; n n1 gap 20 10000; wait; cat o.n1'
try 'the driver takes no part' "a == 0 or all(f.get('node') != 'driver' for f in p)" '' -faults 'eintr:rate=10/s' -faults 'short:rate=10/s'
script './probe short'
try 'the driver takes part when it is named' "e['calls_shortened'] >= 2" '^read 1000 in 3$' -fault short:call=read,bytes=400,node=driver,when=3+
try 'or when it is told to' "e['calls_shortened'] >= 1" '^read 1000 in ' -fault short:call=read,bytes=400 -faults driver
script 'n n1 log a 10 50; n n2 log b 10 50; n n3 log c 10 50; wait; echo done'
try 'exempt nodes are left alone' "a > 0 and all(f['node'] == 'n3' for f in p)" '^done' -faults crash:rate=600/m,downtime=10ms..20ms -faults exempt=n1+n2
script 'for i in 1 2 3 4 5; do n n$i log f$i 40 50; done; sleep 10; echo done'
try 'max_down bounds who is down' "a > 5" '^done' -faults crash:rate=20/s,downtime=500ms -faults max_down=2
run left -faults crash:rate=20/s,downtime=500ms -faults max_down=2
clean 'max_down: what is left out is in the trace' "$(grep -q '"no crash now: more than 2 nodes would be down' run/.simrun/*/trace.jsonl || echo 'no line')"
clean 'max_down: never three at once' "$(python3 - <<'END'
import json
ev = []
for f in json.load(open('plan.json'))['faults']:
    if not f['applied']:
        continue # suppressed, or its moment never came
    ev += [(f['first_ns'], 1), (f['first_ns'] + 500000000, -1)]
down = most = 0
for _, d in sorted(ev):
    down += d
    most = max(most, down)
if most != 2:
    print(most, 'were down')
END
)"

try 'max_down bounds who is clogged' "a > 3 and all('+' not in f['nodes'] for f in p)" '^done' \
	-faults swizzle:rate=20/s,for=100ms -faults max_down=1
try 'max_down bounds who is on the smaller side of a partition' \
	"a > 3 and all(min(g.count('+') for g in f['groups'].split('|')) == 0 for f in p)" '^done' \
	-faults partition:rate=20/s,for=50ms..100ms -faults max_down=1
try 'max_down bounds who loses power together' "a == 0 and p[0]['suppressed'] == 'too many nodes would be down'" '^done' \
	-fault power:at=1s,spec=most -faults max_down=2
try 'max_down: one link of a node that is down is no other loss' "a == 2 and p[2]['suppressed']" '^done' -faults max_down=1 \
	-fault crash:node=n1,at=1s,downtime=5s -fault cut:from=n2,to=n1,at=2s,for=1s -fault cut:from=n2,to=n3,at=2s

# What lies between an answer and the log is two calls of a server that mostly sleeps.
script 'n s early 7001; sleep 0.1; ./probe client 7001 40 1 50 >o.c; ok=$(sed -n "s/^ok \([0-9]*\),.*/\1/p" o.c); n=$(wc -l <early.log)
[ "$n" -ge "$ok" ] || { echo "$ok acknowledged, $n written"; exit 1; }'
(cd run && timeout -k 5 100 "$simrun" -seeds 1-40 -until-fail -faults crash bash ./s.sh >../found.out 2>&1 </dev/null)
says 'drawn crashes find an answer that comes before the log' '^  [0-9.]+s driver \| [0-9]+ acknowledged, [0-9]+ written$' found.out
rm -rf run/.simrun

# ---- phases ----
script "n s server 7001; sleep 0.1; n c client 7001 40 100 50; sleep 0.9; $simrun quiet 1s; wait %2; cat o.c"
try 'a quiet period heals, and nothing starts in it' "p[0]['applied'] == 1 and p[1]['suppressed'] == 'a quiet period'" '^ok 40, slowest 1[0-9]{3} ms$' \
	-fault 'partition:groups=s|c,at=200ms,for=1h' -fault crash:node=s,at=1.5s
clean 'a quiet period: a line for what was suppressed' "$(quit | grep -q 'fault crash.1 suppressed: a quiet period' || quit | grep . || echo no line)"
clean 'a quiet period: a line for what ended' "$(quit | grep -q 'fault partition.1 ends' || quit | grep . || echo no line)"
script "n n1 log log 20 100; sleep 1; $simrun setup-complete; sleep 4; wait; cat log"
echo '{"faults_after_setup": true, "faults": {"at": ["crash:node=n1,at=500ms", "errno:call=fsync,errno=EIO,when=3"]}}' >run/simrun.json
CONF='-c simrun.json' try 'nothing happens before setup is complete' "p[0]['suppressed'] == 'setup' and p[1]['seen'] < 12 and e['calls_failed'] == 1" '^line 20$'
script :
cat >run/simrun.json <<'END'
{"nodes": [{"name": "n1", "command": ["./probe", "log", "log", "1000", "100"]},
           {"name": "n2", "command": ["./probe", "gap", "400", "10000"]}],
 "workload": {"name": "w", "command": "sleep 6; cat log"},
 "duration": "2s", "liveness": {"within": "10s"},
 "faults": {"at": ["crash:node=n1,at=1s,downtime=1h", "pause:node=n2,at=500ms,for=forever", "cut:from=n1,to=n2,at=1s,for=1h"]}}
END
run a -c simrun.json
clean 'recovery: nodes come back, pauses and cuts end' "$(python3 - run/.simrun/seed-5 2>&1 <<'END'
import json, sys
t = [json.loads(l) for l in open(sys.argv[1] + '/trace.jsonl')]
at = {e['text']: e['t'] for e in t if e['type'] in ('event', 'phase') and 'text' in e}
for text in ('fault crash.1 ends', 'fault pause.1 ends', 'fault cut.1 ends'):
    if at.get(text) != 2000000000:
        print(text, 'at', at.get(text))
END
)"
# The workload takes part only when it is said.
n=0
for part in false true '{"pause": true}' '{"crash": true}'; do
	n=$((n + 1))
	printf '{"workload": {"name": "w", "command": "exec ./probe log log 20 100", "faults": %s}, "faults": {"crash": {"rate": "1/s", "downtime": "50ms"}}}' "$part" \
		>run/simrun.json
	run "part$n" -c simrun.json
done
clean 'a workload takes part only when it is said, and of that kind' "$(python3 -c 'import json
v = [json.load(open("part%d.json" % i))["faults"] for i in (1, 2, 3, 4)]
if [f.get("crash", {}).get("applied", 0) > 0 for f in v] != [False, True, False, True]:
    print(v)')"
script "for i in \$(seq 30); do for x in a b c d e f; do $simrun buggify site-\$x && echo \$x; done; done | sort | uniq -c; :"
try 'buggify: some sites, some of the times' "e['sites_fired'] > 20" '^ +[0-9]+ [a-f]$' -fault buggify:at=0s,sites=50%,p=50%
clean 'buggify: not all sites' "$({ [ "$(grep -cE '^ +[0-9]+ [a-f]$' a.out)" -lt 6 ] && [ -s a.out ]; } || show a.out)"

# ---- what a seed draws ----
script 'for i in 1 2 3; do n n$i server 700$i; done; sleep 0.1; for i in 1 2 3; do n c$i client 700$i 20 100 100; done; wait %4 %5 %6; sleep 2; cat o.c*'
for SEED in 1 2 3 4; do
	try "drawn, seed $SEED" "len(p) > 3" '' -faults heavy
done
unset SEED
run a -faults none
run b
equal 'no faults: as without the option' "$(field a.json determinism_hash)" "$(field b.json determinism_hash)"
SEED=9 run a -faults light,partition:rate=20/m
(cd run && timeout -k 5 60 "$simrun" replay -json ../r.json seed-9 >../r.out 2>&1)
equal 'replay of a run with faults is that run' "$(field a.json determinism_hash)" "$(field r.json determinism_hash)"
cp run/.simrun/seed-9/plan.json nine.json
(cd run && timeout -k 5 60 "$simrun" -plan ../nine.json -json ../r.json bash ./s.sh >../r.out 2>&1)
equal 'a plan is of its seed' "$(field a.json determinism_hash)" "$(field r.json determinism_hash)"
# A fault taken out of a plan moves no other.
script 'n n1 gap 100 10000; n n2 gap 100 10000; wait; cat o.n1 o.n2'
run a -fault pause:id=x,node=n1,at=200ms,for=300ms -fault loss:id=y,nodes=n1,at=1ms -fault pause:id=z,node=n2,at=300ms,for=100ms
python3 -c 'import json, glob
p = json.load(open(glob.glob("run/.simrun/*/plan.json")[0]))
p["faults"] = [f for f in p["faults"] if f["id"] != "y"]
json.dump(p, open("less.json", "w"))'
cp a.json all.json
run b -plan ../less.json
equal 'a plan can be edited' "$(field all.json determinism_hash)" "$(field b.json determinism_hash)"

# ---- what is wrong is said ----
wrong() { # NAME REGEX OPTIONS...
	local name=$1 regex=$2 got
	shift 2
	"$simrun" "$@" true >out 2>err </dev/null
	got=$?
	clean "$name" "$([ $got = 129 ] && [ "$(wc -l <err)" = 1 ] && grep -qE -- "$regex" err || echo "status $got: $(cat err)")"
}
wrong 'a call that no fault can be at' "the syscall 'simrun' is internal to simrun" -fault crash:call=simrun
wrong 'an unknown kind' "option '-fault krash:at=1s': unknown fault 'krash'; did you mean 'crash'" -fault krash:at=1s
wrong 'an unknown setting' "crash has no setting 'color'; it has node, downtime" -fault crash:at=1s,color=red
wrong 'no time and no call' 'crash: no trigger given' -fault crash:node=n1
wrong 'an unknown call' "unknown syscall 'reed'" -fault crash:call=reed
wrong 'an unknown preset' "unknown faults 'fire'" -faults fire
wrong 'a plan that is not there' 'nowhere.json' -plan nowhere.json
echo '{"faults":[{"kind":"crash"}]}' >bad.json
wrong 'a plan that says nothing' "fault 1: crash: no trigger given" -plan bad.json
wrong 'a plan and more' 'the plan already specifies the faults|a plan specifies all faults' -faults crash -plan less.json
for text in '{"version":2,"faults":[]}=version' '{"faults":[],"max_down":0}=out of range' '{"faults":[],"swarm":true}=unknown plan member .swarm.' '{"faults":[],"faults":[]}=duplicate' \
	'{"seed":-1,"faults":[]}=seed: '; do
	echo "${text%=*}" >bad.json
	wrong "a plan that is none: ${text%=*}" "${text##*=}" -plan bad.json
done
wrong 'a kind with settings is the last word' "'partition' is not NAME=VALUE" -faults crash:rate=6/m,partition
# What came to nothing says why.
script 'n n1 gap 120 10000; wait'
run a -faults crash,exempt=n1+n6
equal 'an exempt node that never was is named' "$(grep '^warning: exempt' a.out)" "warning: exempt: there was no node 'n6'; the nodes were: n1"
run a -fault crash:node=n7,at=1s -fault 'partition:at=1s,groups=n1|n8' -fault errno:on=n9,call=read,errno=EIO -fault crash:node=driver,at=10ms
for w in "crash.1 (there was no node 'n7'; the nodes were: n1)" "partition.1 (there was no node 'n8'; the nodes were: n1)" "errno.1 (there was no node 'n9'; the nodes were: n1)" \
	'crash.2 (suppressed: it cannot be done to the driver)'; do
	clean "what came to nothing says why: $w" "$(grep '^faults without effect: ' a.out | grep -qF "$w" || show a.out)"
done
"$simrun" -seeds 1-2 -fault crash:node=n7,at=1s -fault pause:node=n1,at=1s,for=2s sh -c 'SIMRUN_NODE=n1 sleep 2; exit' >a.out 2>&1
clean 'a sweep names the written fault that came to nothing' \
	"$([ "$(grep '^warning' a.out)" = "warning: -fault crash.1 had no effect (there was no node 'n7'; the nodes were: n1) (in 2 seeds)" ] || show a.out)"
"$simrun" -fault errno:call=openat,errno=EMFILE true >a.out 2>&1
says 'a fault that spared the driver says so' 'errno.1 \(only the driver ran'
"$simrun" -fault clock-strobe:node=n1,by=50s,period=2s,at=1s,for=9s sh -c 'SIMRUN_NODE=n1 sh -c "sleep 4; date"; exit' >a.out 2>&1
says 'a strobe that is read only while it is right has no effect' 'without effect: clock-strobe.1'

done_testing
