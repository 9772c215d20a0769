#!/usr/bin/env bash
# -action and the fault kind action, and simrun stop and simrun restart.
# usage: run.sh [usage] [running] [checks] [restarts] [limits] [sweep] [hunt] [example]
# shellcheck disable=SC2317,SC2016 # the parts are called by name; what guests shall expand stands in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

# A server of version $1. With STRICT, version 1 cannot start once another node has run version 2.
cat >server <<'EOF'
#!/bin/sh
echo "$SIMRUN_NODE starts as $1" | tee -a starts
echo $$ >"$SIMRUN_NODE.pid"
[ "$1" = 2 ] && : >upgraded
[ -n "$STRICT" ] && [ "$1" = 1 ] && [ -e upgraded ] && exec simrun fail 'the old version cannot read the new format'
[ "$1" = deaf ] && trap '' TERM
exec sleep 1000
EOF
cat >cluster.sh <<'EOF'
for n in 1 2 3; do simrun start n$n -- ./server 1 & done
sleep 0.1 && simrun setup-complete && sleep 10
eval "$1"
EOF
chmod +x server
upgrade='upgrade=simrun restart $NODE -- ./server 2'

# Prints the lines of the last command's output that match, joined by commas.
lines() { grep -oE "$1" "$out_file" | paste -sd,; }

usage() {
	answers 129 'an action needs a name' 'expected NAME=COMMAND' simrun -action ./upgrade.sh true
	answers 129 'a plain one' 'invalid action name' simrun -action 'a b=true' true
	answers 129 'and a command' 'expected a shell command' simrun -action a= true
	answers 129 '-fault needs a defined action' "no action 'b'; define it" simrun -action a=true -fault action:name=b,at=1s true
	answers 129 'so does -faults' 'needs a command' simrun -faults action true
	answers 129 'also with a name' "no action 'b'" simrun -action a=true -faults action:name=b true
	echo '{"actions": {"a": 1}}' >bad.json
	answers 129 'simrun.json names the place' 'bad.json:1: actions.a: expected a shell command' simrun -c bad.json true
	answers 129 'restart needs a simulation' 'only in a simulation' simrun restart n1
}

running() {
	answers 0 'the command gets the node and the variables of the driver' '^n2 green$' \
		simrun -check -env COLOUR=green -action 'a=echo $NODE $COLOUR' -fault action:name=a,node=n2,at=1s sh cluster.sh
	silent 'and causes no warning' '^warning'
	answers 125 "a node's name cannot be shell text" "invalid node name 'a;b'" simrun -action 'a=echo "$NODE"' -fault action:name=a,at=1s \
		sh -c 'SIMRUN_NODE="a;b" sleep 3 & sleep 2'
	echo '{"actions": {"a": "echo from the file"}}' >actions.json
	answers 0 'simrun.json defines actions' '^from the file$' simrun -c actions.json -fault action:name=a,at=1s sh cluster.sh
	answers 0 'an option overrides it' '^later$' simrun -c actions.json -action 'a=echo later' -fault action:name=a,at=1s sh cluster.sh
	capture simrun -action 'a=echo begin $NODE; sleep 2; echo end $NODE' -fault action:name=a,node=n3,at=1s \
		-fault action:name=a,node=n1,at=1.5s -fault action:name=a,node=n2,at=2s sh cluster.sh
	equal 'actions run one at a time, in order' "$(lines '^(begin|end) n.')" 'begin n3,end n3,begin n1,end n1,begin n2,end n2'
	answers 1 'a failure gives the true start of one that has waited' 'runs for n2, at 2 s \(postponed to 4 s\)' \
		simrun -action 'a=sleep 3' -fault action:name=a,node=n1,at=1s -fault action:name=a,node=n2,at=2s sh cluster.sh false
	answers 0 'a trigger and a selector work' '^acts on n2$' simrun -action 'a=echo acts on $NODE' \
		-fault crash:id=c,node=n2,at=1s -fault 'action:name=a,node=last(starts as),end-of=c,lag=1s' sh cluster.sh
	answers 2 'a failing command does not fail the run' '^warning: the action a never succeeded' \
		simrun -action a=false -fault action:name=a,at=1s sh cluster.sh
	says 'but it is a gap' 'not tested: the action a never succeeded'
	succeeds 'an action that -fault leaves out is no gap' simrun -action a=true -action b=true -fault action:name=a,at=1s sh cluster.sh
	answers 1 'an action can fail the run' 'the action `a` runs for n1, at 1 s' \
		simrun -action 'a=simrun fail broken' -fault action:name=a,node=n1,at=1s sh cluster.sh
	says 'the reproduce command has it' "reproduce: .*-action 'a=simrun fail broken'"
	answers 1 'the run replays' 'the same run as recorded' simrun replay seed-1
}

checks() {
	local slow=(-action 'a=sleep 30; echo action done; touch acted' -fault 'action:name=a,node=n1,at=1s')

	capture simrun "${slow[@]}" sh cluster.sh 'simrun quiet 1s; echo checks'
	equal 'simrun quiet waits for the action' "$(lines '^(action done|checks)')" 'action done,checks'
	succeeds 'but not for its own' simrun -action 'a=simrun quiet 1s' -fault action:name=a,at=1s sh cluster.sh
	echo '{"finally": {"name": "check", "cmd": "test -e acted"}, "duration": "20s", "liveness": {"within": "5s"}}' >finally.json
	succeeds 'a final program waits for it, beyond the limit of liveness' simrun -c finally.json "${slow[@]}" sh cluster.sh
	succeeds 'also if it starts as the faults end' \
		simrun -c finally.json -action 'a=sleep 1; touch acted' -fault action:name=a,node=n1,event=faults_end sh cluster.sh
	mkdir -p template
	printf '#!/bin/sh\nsleep 1\n' >template/serial_driver_idle
	printf '#!/bin/sh\ntest -e acted\n' >template/finally_check
	chmod +x template/*
	succeeds "a template's last command waits for it" simrun -templates template "${slow[@]}" sh cluster.sh
	answers 2 'a test that ends without a check kills it' '^warning: the action a was still running' simrun "${slow[@]}" sh cluster.sh
	fails_with 'an action that never ends fails the run' 'liveness: the action a for n1 did not finish within 5m' \
		simrun -action 'a=sleep 1d' -fault action:name=a,node=n1,at=1s sh cluster.sh 'simrun quiet 1s'
	have 'the workload' redis-server || return
	cat >redis.sh <<'EOF'
simrun start db -- redis-server --port 7001 --appendonly yes --appendfsync always --hz 1 >/dev/null &
simrun workload register -targets redis://db:7001 -rate 20 -for 2s -within 3s
EOF
	succeeds 'the final phase of a workload waits for the action' simrun -fault action:name=a,event=setup_complete,lag=1s \
		-action 'a=simrun stop db; sleep 20; simrun restart db' sh redis.sh
}

restarts() {
	capture simrun -action "$upgrade" -fault action:name=upgrade,node=n1,at=1s -fault crash:node=n1,at=3s sh cluster.sh 'cat starts'
	equal 'the new program also follows a crash' "$(lines 'n1 starts as .')" 'n1 starts as 1,n1 starts as 2,n1 starts as 2'
	silent 'without a warning' '^warning'
	capture simrun -action "$upgrade" -fault crash:node=n1,at=1s,downtime=3s -fault action:name=upgrade,node=n1,at=2s \
		-fault 'action:name=upgrade,node=n2,at=3s' sh cluster.sh 'cat starts'
	equal 'a restart waits for the end of a crash' "$(lines 'n. starts as 2')" 'n1 starts as 2,n2 starts as 2'
	capture simrun -fault crash:node=n1,at=10s,downtime=1s sh cluster.sh \
		'simrun stop n1; sleep 5; echo later >>starts; simrun restart n1; sleep 1; cat starts'
	equal 'the end of a crash does not start a stopped node' "$(lines 'n1 starts|^later')" 'n1 starts,later,n1 starts'
	answers 0 'SIGKILL follows the grace period' '^took 3$' simrun -faults none sh cluster.sh \
		'simrun restart n1 ./server deaf; sleep 1; a=$(date +%s%N); simrun stop n1 -grace 3s; echo took $((($(date +%s%N) - a) / 1000000000))'
	answers 0 'a second stop can shorten that period, but not extend it' '^took 3$' simrun -faults none sh cluster.sh \
		'simrun restart n1 ./server deaf; sleep 1; a=$(date +%s%N); timeout 1 simrun stop n1 -grace 10m
		timeout 1 simrun stop n1 -grace 2s; simrun stop n1 -grace 1h; echo took $((($(date +%s%N) - a) / 1000000000))'
	answers 0 'a node keeps its redirections and its pid' '^n1 starts as 1 n1 starts as 2 alive' simrun -faults none sh -c \
		'simrun start n1 ./server 1 >log & sleep 1; simrun restart n1 ./server 2; sleep 1; kill -0 $! && echo $(cat log) alive'
	answers 0 'a missing program leaves the node alone' '^125 up$' simrun -faults none sh cluster.sh \
		'simrun restart n1 ./missing; echo $? $(simrun exec n1 echo up)'
	answers 1 'a program that exits at once is named' 'n1 has ended instead of running again' simrun -faults none sh cluster.sh \
		'! simrun restart n1 false'
	answers 0 'and with a restart policy, it does not make the command wait' '^returned$' simrun -faults none -env SIMRUN_MAY_EXIT=1 sh -c \
		'simrun start n1 -restart always -restart-delay 2s ./server 1 & sleep 1; timeout 9 simrun restart n1 false && echo returned'
	answers 0 'simrun start does not start a stopped node' 'the second is n1-2; after simrun stop, use simrun restart' \
		simrun -faults none sh cluster.sh 'simrun stop n1; simrun start n1 true'
	mkdir -p root/bin && cp /bin/dash root/bin/sh && cp /bin/sleep root/bin
	ldd /bin/dash | grep -o '/[^ ]*' | xargs cp --parents -t root
	answers 0 'a node keeps its root, its files and its variables' 'n1 . old green in /bin, no /var$' simrun -v -faults none sh -c \
		'simrun start n1 -root root -cwd /bin -env COLOUR=green sh -c "echo old >/kept; exec sleep 99" & sleep 1
		simrun restart n1 sh -c "read kept </kept; [ -d /var ] || echo \$kept \$COLOUR in \$(pwd), no /var; exec sleep 99"; sleep 1'
	answers 0 'an unknown node is named' 'restart: no node n9 has started' simrun -faults none sh cluster.sh '! simrun restart n9'
	answers 0 'a node that has ended needs start' 'n1 has ended; start it again' simrun -faults none sh -c \
		'simrun start n1 true; simrun stop n1 && ! simrun restart n1'
	answers 0 'a node cannot stop itself' 'it would end with node n1' simrun -faults none sh cluster.sh '! simrun exec n1 simrun stop n1'
}

limits() {
	local crash=(-faults max_down=1 -fault 'action:name=a,node=n1,at=1s' -fault 'crash:node=n2,at=3s' sh cluster.sh)

	answers 2 "max_down counts a running action's node" 'crash.1 .*too many nodes would be down' simrun -action 'a=sleep 5' "${crash[@]}"
	answers 2 'and a node that it has stopped' 'crash.1 .*too many nodes would be down' simrun -action 'a=simrun stop n3' "${crash[@]}"
	answers 2 'also with a signal' 'crash.1 .*too many nodes would be down' simrun -action 'a=kill -KILL $(cat $NODE.pid)' "${crash[@]}"
	succeeds 'but not one that is up again' simrun -check -action 'a=simrun restart $NODE' "${crash[@]}"
	cp "$top/tests/commands/availability/server.py" .
	cat >available.sh <<'EOF'
for n in 1 2 3; do SIMRUN_NODE=n$n /usr/bin/python3 -IS server.py $n primary & done
simrun workload register -targets http://n1:7001,http://n2:7002,http://n3:7003 -clients 3 -rate 9 -timeout 500ms -for 14s -available 5s
EOF
	local action=(-grace 0 -fault 'action:name=a,node=n1,event=setup_complete,lag=1s' sh available.sh)

	answers 1 '-available judges the outage of an action' 'although only n1 was faulty' \
		simrun -action 'a=simrun stop n1; sleep 20; simrun restart n1' "${action[@]}"
	answers 2 'and counts a second node that it has stopped' '-available was not tested' \
		simrun -action 'a=simrun stop n1; simrun stop n2; sleep 20; simrun restart n1; simrun restart n2' "${action[@]}"
}

sweep() {
	answers 0 'a sweep chooses actions' '^ *action +[1-9]' simrun -j 1 -seeds 1-6 -fault-counts -action a=true -action b=true \
		-faults action:rate=1/s sh cluster.sh
	answers 2 'and names one that never succeeded' 'not tested: the action b never succeeded;' \
		simrun -j 1 -seeds 1-6 -action a=true -action b=false -faults action:rate=1/s sh cluster.sh
	answers 1 'a success in a failed run counts' '^FAIL' simrun -j 1 -seeds 1-12 -fault action:name=a,at=1s \
		-action 'a=simrun random | grep -q "[0-4]$" && touch acted' sh cluster.sh '[ ! -e acted ]'
	says 'although other runs pass' ' [1-9][0-9]? passed'
	silent 'so the sweep does not warn' 'never succeeded.*in [0-9]+ seed'
	capture simrun -seed 3 -keep -faults steady,light sh cluster.sh
	cp .simrun/seed-3/plan.json plain.json
	capture simrun -seed 3 -keep -faults steady,light,-action -action a=true sh cluster.sh
	equal '-faults -action excludes them' "$(cat .simrun/seed-3/plan.json)" "$(cat plain.json)"
}

hunt() {
	succeeds 'a hunt with actions passes' simrun hunt -j 1 -runs 12 -action "$upgrade" sh cluster.sh
	says 'its page counts them' 'survived: .*[0-9] actions?' .simrun/passed.html
	silent 'and has no warning of them' 'never succeeded'
	answers 2 'a hunt names an action that never succeeded' 'the action b never succeeded' \
		simrun hunt -j 1 -runs 12 -action a=true -action b=false sh cluster.sh
	answers 1 'a hunt finds a bug that needs an action and a restart' 'cannot read the new format' \
		simrun hunt -j 1 -runs 100 -until-fail -env STRICT=1 -action a=true -action "$upgrade" sh cluster.sh
	says 'the find shows the action' 'the action `upgrade` runs for n'
	says 'and so does the page' 'the action `upgrade` runs for n' "$(sed -n 's/^  page: *\([^ ]*\).*/\1/p' "$out_file")"
	exits 0 'it can be pinned' simrun pin "$(sed -n 's/^  retest: *simrun retest \([^ ]*\).*/\1/p' "$out_file")" bug.pin.json
	equal 'shrinking leaves the action and one restart' "$(grep -cE '"(action|crash|stop|power):' bug.pin.json)" 2
	answers 1 'retest finds it again' 'cannot read the new format' simrun retest -j 1 -runs 4 bug.pin.json
	sed -i.old /STRICT/d server
	answers 0 'and passes after the fix' '^PASS' simrun retest -j 1 -runs 20 bug.pin.json
	sed 's/simrun restart/false/' bug.pin.json >broken.pin.json
	answers 2 'but not if the action is broken' 'the action upgrade never succeeded' simrun retest -j 1 -runs 8 broken.pin.json
	says 'and it warns of that' '^warning: the action upgrade never succeeded'
	mv server.old server
}

# The example of examples/actions/.
example() {
	have 'the example' etcd etcdctl || return
	cp "$top/examples/actions/etcd.sh" .
	answers 0 'etcd survives the replacement of a member, and a crash of the new one' '^Member .* removed from cluster' \
		simrun -grace 0 -action 'replace=./etcd.sh replace' -fault action:id=a,name=replace,node=n2,event=setup_complete,lag=1s \
		-fault crash:node=n2,end-of=a ./etcd.sh
}

[ $# -gt 0 ] || set -- usage running checks restarts limits sweep hunt
for part; do "$part"; done
done_testing
