#!/usr/bin/env bash
# simrun workload -available: the rule, what passes and finds say, and the runs of a hunt.
# usage: run.sh [rule] [partial] [goroutines] [outsiders] [passes] [usage] [hunt]
# shellcheck disable=SC2317 # the parts are called by name
set -u
server=$(realpath "$(dirname "$0")/server.py")
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

cp "$server" server.py
cat >cluster.sh <<'EOF'
mode=$1 && shift
for n in 1 2 3; do SIMRUN_NODE=n$n /usr/bin/python3 -IS server.py $n $mode & done
simrun workload register -targets http://n1:7001,http://n2:7002,http://n3:7003 \
	-clients 3 -rate 9 -keys 20 -write-percent 80 -timeout 500ms -for 14s "$@"
EOF
early=event=setup_complete,lag=1s
stuck=disk-slow:node=n1,by=forever,for=1h,$early
paused=pause:node=n1,for=1h,$early

cat >under <<'EOF'
#!/bin/sh
# usage: under FAULT MODE [WORKLOAD_OPTION...]
fault=$1 && shift
exec simrun -seed 1 -grace 0 -fault "$fault" sh cluster.sh "$@"
EOF
chmod +x under

rule() {
	fails_with 'a leader with a stuck disk breaks the promise' \
		'liveness: no write succeeded for 5\.[0-9]s, although only n1 was faulty \(-available 5s\)' \
		./under "$stuck" stubborn -available 5s
	says 'the find names the healthy nodes' 'healthy: n2 and n3$'
	says 'it plots the writes' '^ +[#+]+\.{4,}$'
	says 'it has the replies' 'the client of http://n[123]:700.: .*503'
	says 'and where the faulty node waits' 'n1: .*waits for an injected delay of fdatasync'
	answers 1 'the run replays' 'the same run as recorded' simrun replay seed-1
	answers 0 'a leader that steps down keeps it' '^writes: +-available 5s held in 1 run; .* was [23]\.[0-9]s \(disk-slow of n1\)' \
		./under "$stuck" correct -available 5s
	answers 1 'repeated gaps below the bound fail' 'writes stopped again, for [2-5]s of the last 5s' \
		./under "pause:node=n3,for=1h,$early" restless -available 5s -clients 9 -rate 30 -timeout 100ms
	says 'the threads of a paused node do not seem to run' 'n3: .*is paused by a fault'
	answers 1 "the clients' waits after a short timeout do not split a gap" 'no write succeeded for 1[01]\.[0-9]s' \
		./under "$stuck" stubborn -available 10s -timeout 50ms -rate 3
	answers 0 'a faulty link is one fault' '-available 5s held in 1 run' \
		./under "cut:nodes=n1+n3,for=1h,$early" correct -available 5s
	answers 0 'a client of a faulty replica may never succeed' '^writes: +-available 5s held in 1 run$' \
		./under "pause:node=n2,for=1h,$early" primary -available 5s
	answers 2 'two faulty nodes void the promise' '^warning: -available was not tested: no single fault' \
		simrun -grace 0 -fault "$paused" -fault "pause:node=n2,for=1h,$early" sh cluster.sh primary -available 5s
	answers 2 'a node is faulty while it recovers' '-available was not tested' simrun -grace 0 -fault "$paused" \
		-fault crash:node=n2,downtime=1s,event=setup_complete,lag=4s -fault crash:node=n3,downtime=1s,event=setup_complete,lag=9s \
		sh cluster.sh primary -available 5s
	answers 2 "a fault of a client's link voids it" '-available was not tested' \
		./under "cut:nodes=driver+n1,for=1h,$early" primary -available 5s
}

# Outages that concern only some keys, or that begin after the fault.
partial() {
	local rejoin=crash:node=n3,downtime=11s,$early
	result() { jq -c "$1" .simrun/seed-1/result.json; }

	answers 1 'a shard that refuses all writes breaks the promise' 'no write to key [0-9]*[13579] succeeded' \
		./under "pause:node=n2,for=1h,$early" sharded -available 5s -keys 4 -for 25s
	equal 'the other nodes are healthy' "$(result .availability.failure.healthy)" '["n1","n3"]'
	answers 0 'a fault of another node does not' '-available 5s held' \
		./under "pause:node=n3,for=1h,$early" sharded -available 5s -keys 4
	capture simrun -seed 1 -grace 0 -json many.json -fault "pause:node=n2,for=1h,$early" \
		sh cluster.sh sharded -available 5s -keys 1000
	equal 'keys that are seldom written leave the promise untested' "$(jq .availability.tested many.json)" false
	says 'and the output names the remedy' 'lower -keys'
	answers 1 "an outage that a node's return causes breaks it" 'no write succeeded for 5\.[0-9]s, although only n3' \
		./under "$rejoin" disruptive -available 5s -for 25s
	answers 0 'a harmless return does not' '-available 5s held' ./under "$rejoin" correct -available 5s -for 25s
	capture simrun -seed 1 -grace 0 -json short.json -fault "$rejoin" sh cluster.sh disruptive -available 5s -for 15s
	equal 'a load that ends in that outage leaves it untested' "$(jq .availability.tested short.json)" false
}

# A goroutine that is on no thread does not share the delay of its process's first thread.
goroutines() {
	have goroutines go || return
	CGO_ENABLED=0 go build -o go-server "${server%.py}.go" || exit 1
	fails_with 'a stuck disk of a Go server breaks the promise' 'liveness: no write succeeded' simrun -seed 1 -grace 0 -fault "$stuck" \
		sh -c 'SIMRUN_NODE=n1 ./go-server & simrun workload register -targets http://n1:7001 -write-percent 100 -timeout 500ms -for 14s -available 5s'
	says 'the find shows the thread that syncs' 'n1: .*waits for an injected delay of fsync'
	silent 'but not the idle goroutine that takes connections' 'waits in .*(Accept|Serve|netpoll|gopark)'
}

# Nodes that the promise does not cover.
outsiders() {
	answers 2 'a dependency need not fail over' '-available was not tested' \
		simrun -grace 0 -dependency n1 -fault "$paused" sh cluster.sh primary -available 5s
	cat >helper.sh <<'EOF'
# usage: helper.sh SECONDS CLUSTER_ARGUMENT...
SIMRUN_NODE=helper /usr/bin/python3 -IS -c "import socket, time; socket.create_server(('127.0.0.1', 9000)).accept(); time.sleep($1)" &
sleep 1 && bash -c ': >/dev/tcp/127.0.0.1/9000' && sleep 1 && shift && exec sh cluster.sh "$@"
EOF
	answers 2 'a server that exits by itself does not test the promise' '-available was not tested' \
		simrun -grace 0 -faults none sh helper.sh 3 correct -available 5s
	answers 1 'one that has exited before the load is no second fault' 'although only n1 was faulty' \
		simrun -grace 0 -fault "$paused" sh helper.sh 0 primary -available 5s
}

passes() {
	reports_json 0 'without the option, a pass gives the longest stoppage' \
		'.availability.longest_gap | .kind == "pause" and .nodes == ["n1"] and .ns >= 10e9 and .ns < 50e9' \
		simrun -seed 1 -grace 0 -fault "$paused" sh cluster.sh primary
	silent 'and no advice for a cluster without failover' '-available'
	answers 0 'a cluster that survives a pause but not a stuck disk gets that advice' '^note: .*n1.* disk-slow; .*-available 30s' \
		simrun -grace 0 -fault "pause:node=n1,for=33s,$early" -fault disk-slow:node=n1,by=forever,for=1h,event=setup_complete,lag=36s \
		sh cluster.sh stubborn -for 70s -rate 3
	answers 2 'an untested promise is a gap' '-available was not tested' \
		simrun -grace 0 -seeds 1-2 -faults none sh cluster.sh correct -available 5s -for 2s
	answers 2 'each target needs a client' 'some targets have no client' ./under "$paused" primary -available 5s -clients 2
	answers 2 'too many nodes are named as the reason' 'was not tested: the run has more than 64 nodes' simrun -grace 0 -fault "$paused" \
		sh -c "$(printf 'SIMRUN_NODE=idle%d sleep 100 & ' {1..64}) sh cluster.sh correct -available 5s -for 2s"
}

usage() {
	answers 129 'the bound must exceed two timeouts' '-available must be more than twice -timeout' \
		simrun workload register -targets http://n1:7001 -available 4s
	jq -n '{nodes: [range(1; 4) | {name: "n\(.)", cmd: "/usr/bin/python3 -IS server.py \(.) stubborn"}],
		workload: {name: "client", generate: {name: "register", targets: [range(1; 4) | "http://n\(.):700\(.)"],
			timeout: "500ms", available: "3s"}}}' >config.json
	answers 1 'simrun.json can state the promise' 'no write succeeded .*-available 3s' \
		simrun -c config.json -grace 0 -fault "$stuck"
}

hunt() {
	local faults=(-j 1 -seed 1 -grace 0 -faults 'pause,disk-slow,cut')

	answers 1 'a hunt lengthens the load, and finds the stuck disk in its first runs' 'no write succeeded' \
		simrun hunt "${faults[@]}" -runs 5 -until-fail sh cluster.sh stubborn -available 5s -for 3s
	exits 0 'the find can be pinned' simrun pin "$(sed -n 's/^  retest: *simrun retest \([^ ]*\).*/\1/p' "$out_file")" bug.pin.json
	says 'shrinking has kept the length of the fault' 'for=14s' bug.pin.json
	answers 1 'retest finds it again' 'no write succeeded' simrun retest -j 1 -runs 4 bug.pin.json
	sed -i 's/MODE == "stubborn" or //' server.py
	answers 0 'and tests the promise after the fix' '^PASS' simrun retest -j 1 -runs 4 bug.pin.json
	silent 'so it has no warning' 'was not tested'
	cp "$server" server.py
}

[ $# -gt 0 ] || set -- rule partial goroutines outsiders passes usage
for part; do "$part"; done
done_testing
