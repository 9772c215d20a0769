#!/usr/bin/env bash
# Runs that cannot end: deadlocks beside a runtime's timers, idle servers, timeouts and Ctrl-C. Arguments: the parts to run.
# shellcheck disable=SC2317
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
programs=$top/tests/threads/hangs/programs
run=(simrun -faults none -timeout 1m)
hung='deadlock: .*only periodic timers of a runtime fire'
idle='a server is idle, and nothing is left that could connect'
fault=(-fault 'crash:node=n1,at=500ms,downtime=100ms')
result='simrun prop reachable started'
ticker='while sleep 1; do :; done'

is_unclear() { # NAME REGEX COMMAND...
	exits 2 "$1" "${@:3}"
	failed_with "$1" "$2"
}

is_idle() { # NAME SCRIPT
	fails_with "idle: $1" "^idle: .*$idle" "${run[@]}" bash -c "$2"
}

is_stuck() { # NAME SCRIPT
	fails_with "deadlock: $1" '^deadlock: ' "${run[@]}" bash -c "$2"
}

is_undecided() { # NAME SCRIPT
	fails_with "hang: $1" '^hang: ' "${run[@]}" bash -c "$2"
}

# Writes timed.json: a scenario with a duration. An argument is a node's command, or after -w the workload's.
timed() {
	local nodes='' workload=''
	while (($#)); do
		if [[ $1 = -w ]]; then
			shift
			workload=', "workload": {"name": "w", "cmd": "'$1'"}'
		else
			nodes+=${nodes:+,}'{"name": "n'$#'", "cmd": "'$1'"}'
		fi
		shift
	done
	echo '{"duration": "20s", "nodes": ['"$nodes]$workload}" >timed.json
}

# Only a cycle of locks is proved. The other verdicts at the end of the duration are guesses, and so unclear.
ends_in_cycle() { # NAME COMMAND...
	timed "${@:2}"
	fails_with "duration: $1" '^deadlock: .* is stuck at the end of the duration' "${run[@]}" -c timed.json
}

ends_stuck() { # NAME COMMAND...
	timed "${@:2}"
	is_unclear "duration: $1" '^deadlock: .* is stuck at the end of the duration' "${run[@]}" -c timed.json
}

ends_hung() { # NAME COMMAND...
	local last=n1
	[[ ${*: -2:1} != -w ]] || last=w
	timed "${@:2}"
	is_unclear "duration: $1" "^hang: $last is stuck at the end of the duration" "${run[@]}" -c timed.json
}

# Runs timed.json.
gets_no_reply() { # NAME SERVER
	is_unclear "$1" "^hang: w is stuck .*, waiting for $2" "${run[@]}" -c timed.json
}

ends_well() { # NAME COMMAND...
	timed "${@:2}"
	answers 0 "duration: $1" '^PASS' "${run[@]}" -c timed.json
	silent 'it gets no warning' stuck
}

ends_warned() { # NAME COMMAND...
	timed "${@:2}"
	answers 0 "duration: $1" 'a thread may be stuck at the end' "${run[@]}" -c timed.json
}

# Runs timed.json.
with_faults() { # deadlock|hang|warning NAME FAULT...
	local options=() spec
	for spec in "${@:3}"; do options+=(-fault "$spec"); done
	if [[ $1 = warning ]]; then
		answers 0 "faults: $2" 'a thread may be stuck at the end' "${run[@]}" "${options[@]}" -c timed.json
	else
		is_unclear "faults: $2" "^$1: .* is stuck at the end" "${run[@]}" "${options[@]}" -c timed.json
	fi
}

part_go() {
	have 'hangs in Go' go || return 0
	CGO_ENABLED=0 go build -ldflags '-s -w' -o stuck "$programs/stuck.go"
	fails_with 'Go: two locks in a stripped server' "$hung" "${run[@]}" ./stuck locks
	failed_with 'the symptom names both' '^symptom: .*deadlock in main.dropPeer \(stuck.go:23\) and in main.addRoute \(stuck.go:17\)$'
	says 'a goroutine has its number' ', goroutine [0-9]+: waits in sync.\(\*Mutex\).Lock$'
	says 'goroutines that stand at one line are shown once' ', goroutine [0-9]+ and 49 more: waits in runtime.chanrecv1$'
	silent "the runtime's threads are left out" 'sysmon'
	answers 1 'it replays' "$hung" simrun replay .simrun/seed-1
	answers 1 'Go: a deadlock that Go notices is named by a lock' 'asleep.* in main.(addRoute|dropPeer) ' "${run[@]}" ./stuck asleep
	answers 124 "Go: a timeout names a stuck server's goroutine" 'a lock is wanted by .*goroutine' \
		simrun -faults none -timeout 4s sh -c './stuck locks & while :; do sleep 1; done'
	fails_with 'Go: a reply that never comes' "$hung" "${run[@]}" ./stuck reply
	is_undecided 'Go: a wait after a request to its own server' './stuck test'
	is_undecided 'Go: a send beside a server' './stuck send'
	is_undecided 'Go: a channel as a semaphore' './stuck semaphore'
	silent 'no line calls it a deadlock' deadlock
	failed_with 'its symptom names the line' '^symptom: no thread can run: blocked in .*stuck.go:[0-9]+'
	is_undecided 'Go: workers that receive under a lock' './stuck turns'
	CGO_ENABLED=0 go test -c -o stuck.test "$programs/stuck_test.go"
	fails_with 'Go: a test that is stuck beside its server' "$hung" "${run[@]}" ./stuck.test
	fails_with 'Go: a datagram that never comes' "$hung" "${run[@]}" ./stuck udp-reply
	fails_with 'Go: a UDP client that waits beside its server' "$hung" "${run[@]}" ./stuck udp-client
	answers 1 'Go: the verdict waits for a planned fault' '^FAIL seed [0-9]+ +[67][0-9]\.[0-9]+s virtual' \
		"${run[@]}" -fault reset:at=1m ./stuck reply
	answers 124 'Go: an idle server is no deadlock' "$idle" "${run[@]}" ./stuck idle
	says 'its blocked goroutines are shown' 'main.awaitJob'
	capture "${run[@]}" -keep -seed 77 ./stuck idle
	answers 124 'Go: an idle timeout replays' '^the same run as recorded' simrun replay seed-77
	sed -i -E 's/hash": *"[0-9a-f]{16}"/hash": "0123456789abcdef"/' .simrun/seed-77/result.json
	exits 3 'Go: but not with another hash' simrun replay seed-77
	answers 124 'Go: a hunt does not blame the wall-clock limit for it' '^INCONCLUSIVE .*waits for an idle server' \
		simrun hunt -j 1 -runs 2 ./stuck idle
	answers 124 'Go: nor is an idle UDP server' "$idle" "${run[@]}" ./stuck udp
	answers 124 'Go: nor one that has checked itself' "$idle" "${run[@]}" ./stuck checked
	answers 0 'Go: nor is a long timer' '^PASS' "${run[@]}" ./stuck timer
	answers 0 'Go: nor a deadlock that the driver outlives' '^PASS' "${run[@]}" sh -c './stuck locks & sleep 600'
	ends_stuck 'Go: two locks' './stuck locks'
	failed_with 'the symptom names both' '^symptom: .*deadlock in main.dropPeer .* and in main.addRoute '
	ends_stuck 'Go: two locks beside an endless sleep' './stuck locks' 'sleep infinity'
	ends_warned 'Go: two locks and idle workers, while a timer runs' './stuck locks' "$ticker"
	ends_warned 'Go: workers that receive under a lock' './stuck turns'
	ends_hung 'Go: a wait before a channel is drained' './stuck undrained'
	ends_hung 'Go: the same with a result' "$result; ./stuck undrained"
	ends_warned 'Go: a daemon that waits for a signal' './stuck daemon'
	ends_well 'Go: a generator in a server' './stuck generator'
	ends_warned 'Go: a generator and a long poll' "./stuck generator & sleep 1; bash -c 'exec <>/dev/tcp/127.0.0.1/7000; echo >&0; cat'"
	timed './stuck hub' -w "$result; sleep 1; bash -c 'exec <>/dev/tcp/127.0.0.1/7000; echo >&0; cat'"
	is_unclear 'Go: a blocked send, and a workload without a reply' '^symptom: blocked in .*main.main.func' "${run[@]}" -c timed.json
	with_faults hang 'Go: the same after a restart, and with keepalive on a slow link' crash:node=n3,at=100ms,downtime=100ms \
		slow-link:at=5s,for=1m
	with_faults hang 'Go: a clogged link holds only keepalive probes' clog:from=n3,to=w,at=5s,for=1m
	ends_hung 'Go: a blocked send, and a node without a reply' "$result; sleep 1; bash -c 'exec <>/dev/tcp/127.0.0.1/7000; echo >&0; cat'" \
		'./stuck lone-hub'
	CGO_ENABLED=1 go build -o stuck-cgo "$programs/stuck.go" # with cgo, Go does not look for deadlocks itself
	ends_warned 'Go: a finished node with idle workers' "$result; ./stuck-cgo finished"
	ends_stuck 'Go: a lock that is held until a peer connects' './stuck barrier' 'sleep 1; sleep infinity'
	answers 0 'after a fault, that is a warning' 'may be stuck' "${run[@]}" "${fault[@]}" -c timed.json
	timed './stuck locks' 'sleep 1; sleep infinity'
	is_unclear 'but two locks remain a deadlock' '^deadlock: ' "${run[@]}" "${fault[@]}" -c timed.json
	answers 2 'a hunt reports them' 'deadlock in main.dropPeer' simrun hunt -runs 20 -faults none -until-fail -c timed.json
	ends_well 'Go: an idle server' './stuck idle'
	ends_well 'Go: a long timer' './stuck timer'
}

part_java() {
	local java=(java -Xint -Xshare:auto Stuck)
	have 'hangs in Java' javac || return 0
	javac -d . "$programs/Stuck.java"
	fails_with 'Java: two monitors' "$hung" "${run[@]}" "${java[@]}" monitors
	says 'it names one thread' '\(add-route\): waits'
	says 'and the other' '\(drop-peer\): waits'
	silent "the JVM's threads are left out" 'VM Periodic|JLI_Launch'
	fails_with 'Java: a latch that nobody opens' "$hung" "${run[@]}" "${java[@]}" latch
	fails_with 'Java: a stuck command beside a server' "$hung" "${run[@]}" "${java[@]}" command
	is_undecided 'Java: a full queue beside a server' "${java[*]} put"
	fails_with 'Java: a wait with the longest time limit' "$hung" "${run[@]}" "${java[@]}" terminates
	answers 124 'Java: an idle server is no deadlock' "$idle" "${run[@]}" "${java[@]}" idle
	answers 124 'Java: nor is one on any UDP port' "$idle" "${run[@]}" "${java[@]}" udp
	answers 0 'Java: nor is a thread that wakes every second' '^PASS' "${run[@]}" "${java[@]}" polls
	answers 0 'Java: nor a long timer' '^PASS' "${run[@]}" "${java[@]}" timer
	answers 0 "Java: nor a timer in a thread with a name of the JVM's" '^PASS' "${run[@]}" "${java[@]}" namesake
	fails_with "Java: a Cleaner with another name is the JVM's" "$hung" "${run[@]}" "${java[@]}" cleaner
	ends_in_cycle 'Java: two monitors, while a timer runs' "${java[*]} monitors" "$ticker"
	timed "${java[*]} nested"
	with_faults deadlock "Java: the JVM's timers expire during a pause" pause:node=n1,at=10s,for=1m
	ends_hung 'Java: a node that waits for a latch' "${java[*]} latch"
	ends_warned 'Java: the same with a result' "$result; ${java[*]} latch"
	ends_warned 'Java: a latch that a shutdown hook opens' "${java[*]} hook"
	ends_warned 'Java: a thread that joins itself' "${java[*]} parks"
	ends_stuck 'Java: a task that waits for its own pool' "${java[*]} nested"
	ends_stuck 'Java: a lock beside an idle worker with a time limit' "${java[*]} cached"
	ends_well 'Java: an idle worker that delays the exit' "${java[*]} exits"
	ends_stuck 'Java: a stuck thread that prevents the exit' "${java[*]} stays"
	ends_stuck 'Java: a wait with the longest time limit' "${java[*]} terminates"
	ends_warned 'Java: the longest park' "${java[*]} rests"
	ends_well 'Java: the longest sleep' "${java[*]} sleeps"
	ends_well 'Java: a scheduled task' "${java[*]} scheduled"
	ends_well 'Java: an idle server' "${java[*]} idle"
}

part_servers() {
	local py='/usr/bin/python3 -B servers.py' kind
	have 'servers in Python' /usr/bin/python3 || return 0
	cp "$programs/servers.py" .
	for kind in udp_turns tcp event_loop on_thread simple_queue prefork unix udp_any_port unix_datagrams after_self_check wrapper; do
		is_idle "$kind" "$py $kind"
	done
	silent 'no line calls it a deadlock' deadlock
	answers 1 'it replays' "^FAIL .* idle: " simrun replay .simrun/seed-1
	answers 0 'the server answers -exec' '^ping' simrun replay -exec "$py ask" .simrun/seed-1
	drop_behaviours .simrun/seed-1 IDLE_VERDICT
	answers 1 'a run without IDLE_VERDICT keeps its verdict' '^FAIL .* deadlock: ' simrun replay .simrun/seed-1
	is_idle 'after a request' "$py tcp & $py ask; wait"
	is_idle 'behind filters' "$py tcp | cat | tee log"
	is_idle 'beside an endless sleep' "$py tcp & sleep infinity"
	is_idle 'beside tail -f' ": >log; $py tcp >log & tail -f log"
	is_idle 'as a node' "simrun start db -- $py tcp & wait"
	is_idle 'with an open connection' "$py tcp & sleep 1; exec 3<>/dev/tcp/127.0.0.1/7000; wait"
	is_idle 'with a connection that nothing waits for' "$py unused_connection"
	is_idle 'with a pooled connection' "$py tcp & $py pooled & wait"
	is_idle 'after more replies than requests' "$py udp & sleep 1; echo >/dev/udp/127.0.0.1/7000; wait"
	is_idle 'after it has registered' "$py udp & $py udp_registered & sleep 2; echo >/dev/udp/127.0.0.1/7001; wait"

	is_stuck 'a server that does not accept' "$py never_accepts"
	silent 'it is not idle' 'idle server'
	for kind in in_test full_pipe stuck_command captured_command full_queue unfinished_job file_lock; do
		is_stuck "$kind" "$py $kind"
	done
	is_stuck 'a test beside an idle server' "$py tcp & $py forever; :"
	silent 'it gets no hint' 'idle server'
	is_stuck 'a reader beside an idle server' "mkfifo fifo; $py tcp & cat fifo; :"
	stored_failures >"$work/failures"
	silent 'the symptom does not name the server' '^symptom: .*servers.py' "$work/failures"
	is_stuck 'a handler in an event loop' "$py stuck_handler & $py ask; :"
	is_stuck 'a UDP client beside a listener' "$py tcp & $py udp_registered; :"
	is_stuck 'a server that misses its stop' "$py misses_stop & sleep 1; kill \$!; wait"
	is_stuck 'a job beside a file watcher' ": >log; tail -f log & $py forever & wait"
	is_stuck 'a stopped server' "$py tcp & sleep 1; kill -STOP \$!; wait"
	is_stuck 'a client that waits for a message' "$py tcp & $py subscriber; :"
	is_stuck 'a background job that the driver waits for' "$py tcp & $py forever & wait \$!"

	is_undecided 'a wait after a request to its own server' "$py own_client"
	is_undecided 'a line that never comes' ": >log; $py tcp >log & tail -f log | grep -m1 ready"
	is_undecided 'a filtered log' ": >log; $py tcp >log & tail -f log | sed s/^/db:/"
	is_undecided 'half a reply, or a subscription' "$py tcp & $py half_a_reply; :"
	is_undecided 'a subscriber in the background' "$py tcp & $py subscriber & wait"
	is_undecided 'a file watcher' ': >log; tail -f log'
	is_undecided 'a daemon on a FIFO' 'mkfifo fifo; cat <>fifo'
	is_undecided 'a daemon on a message queue' "perl -e 'msgrcv(msgget(0, 0600), my \$m, 9, 0, 0)'"
	is_undecided 'a standby' "$py standby & $py standby & wait"
	is_undecided 'a blocked job behind a server' "$py forever & $py tcp; :"
	is_undecided 'a server that waits for a reply' "$py silent_handler & $py pooled & wait"
	says 'it gets a hint' '^hint: .*idle server'
	drop_behaviours .simrun/seed-1 IDLE_VERDICT
	answers 1 'without IDLE_VERDICT it is a deadlock' '^FAIL .* deadlock: ' simrun replay .simrun/seed-1
}

part_durations() {
	local py='/usr/bin/python3 -B servers.py' kind
	have 'durations in Python' /usr/bin/python3 || return 0
	cp "$programs/servers.py" .
	for kind in udp_turns prefork simple_queue own_client event_loop polls_fifo sleeping_test tcp; do
		ends_well "$kind" "$py $kind"
	done
	ends_well 'an endless sleep' 'sleep infinity'
	ends_well 'a subscriber' "$py tcp" "$py subscriber"
	ends_warned 'a node that blocks beside a server' "$py tcp" "$py forever"
	ends_warned 'a lock that is held until a late reply' "$py late_reply" "$py shared_client"
	ends_hung 'a workload that blocks beside a server' "$py tcp" -w "$py forever"
	ends_warned 'a lock that is taken twice, while a timer runs' "$py locks_twice" "$ticker"
	ends_stuck 'a task that locks twice' "$py stuck_handler" -w "$py ask"
	timed "$py stuck_handler" "$py ask"
	is_unclear 'the same after a fault' '^deadlock: ' "${run[@]}" "${fault[@]}" -c timed.json
	ends_warned 'a long poll, and a producer in another server' "$py silent_handler" "$py prefetch" -w "$result; $py ask"
	ends_warned 'a standby for a lease' "$py lease" "$py ask" "$py ask"
	timed "$py ask" "$py lease" -w "$result; sleep 1; $py ask"
	gets_no_reply 'a workload that never gets the lease' n3
	ends_hung 'a reply that never comes' "$py silent_handler" -w "$py ask"
	answers 2 'it replays' '^UNKNOWN .* hang: ' simrun replay .simrun/seed-1
	ends_stuck 'a lock that is held until a reply that never comes' "$py silent_handler" "$py shared_client"
	answers 0 'after a fault, that is a warning' 'may be stuck' "${run[@]}" "${fault[@]}" -c timed.json
	for kind in unread_child nested_future lost_wakeup; do
		ends_stuck "$kind" "$py tcp" "$py $kind"
		failed_with 'its symptom names the line' "^symptom: deadlock in $kind.*servers.py:"
	done
	for kind in unread_child unread_socket nested_future; do
		ends_stuck "$kind, while another node has a timer" "$ticker" "$result; $py $kind"
		failed_with 'its symptom names the line' "^symptom: deadlock in $kind.*servers.py:"
	done
	ends_warned 'a node that may be finished, while another has a timer' "$ticker" "$py dead_worker"
	ends_well 'a wait that an alarm will end' "$py alarm"
	ends_well 'a job for each signal' "echo \$\$ >pid; exec $py signal_jobs" "while sleep 3; do kill -USR1 \$(cat pid); done"
	ends_well 'a pipe that was passed to another node' "$py takes_pipe" "$py passes_pipe"
	ends_well 'a pipe that another node opens in /proc' "sh -c 'echo \$\$ >pid; exec seq 100000' | sleep infinity" \
		"sleep 1; exec </proc/\$(cat pid)/fd/1; sleep 3600; cat"
	ends_well 'a pipe that its node will read' 'seq 100000 | { sleep 3600; cat; }'
	ends_well 'a FIFO that another node will read' 'mkfifo fifo; seq 100000 >fifo' 'sleep 1; exec <fifo; sleep 3600; cat'
	ends_well 'a file lock that another node will release' 'flock lock sleep 3600' 'sleep 1; flock lock true'
	ends_stuck 'a stuck process beside a server of its node' "$py tcp & $py lost_wakeup"
	ends_stuck 'a full pipe beside a server of its node' "$py tcp & $py unread_child"
	ends_hung 'an input that is never closed' "$py tcp" "sleep infinity & $py unclosed_input"
	failed_with 'its symptom names the parent' '^symptom: blocked in unclosed_input'
	for kind in transfers locks_after_self_check; do
		timed "$py $kind" 'sleep 1; sleep infinity'
		is_unclear "$kind, after a fault" '^deadlock: ' "${run[@]}" "${fault[@]}" -c timed.json
	done
	timed "$py locks_twice" "$py subscriber"
	answers 0 'a lock beside a read, after a fault' 'may be stuck' "${run[@]}" "${fault[@]}" -c timed.json
	timed "$py locks_in_handler" "$py ask"
	is_unclear 'a handler that locks twice, after a fault' '^deadlock: ' "${run[@]}" "${fault[@]}" -c timed.json
	for kind in dead_worker stuck_task mutual_read unfinished_job in_test flood; do
		ends_hung "$kind" "$py $kind"
	done
	ends_warned 'dead_worker, in a run with a result' "$result; $py dead_worker"
	ends_warned 'a finished node with a pool of processes' "$result; $py finished_pool"
	for kind in stuck_task mutual_read short_barrier process_barrier file_locks no_notify; do
		ends_hung "$kind, with a result and beside a server" "$py tcp" "$result; $py $kind"
	done
	timed "$py tcp" "$result; $py barrier_after_request"
	is_unclear 'a fault does not excuse a process that reads no socket' '^hang: ' "${run[@]}" "${fault[@]}" -c timed.json
	ends_warned 'a daemon that waits for a signal' "$py daemon"
	ends_warned 'a daemon that watches its standard input' "sleep infinity | $py supervised"
	ends_stuck 'handlers of signals that cannot come' "$py unused_handlers"
	ends_stuck 'a full FIFO' 'mkfifo fifo; seq 100000 >fifo & exec <fifo; wait'
	ends_hung 'FIFOs that are opened in the wrong order' 'mkfifo a b; cat <a >b & exec <b >a'
	ends_well 'two readers of FIFOs' 'mkfifo a b; cat a & cat b & wait'
	ends_well 'a reader of a FIFO' 'mkfifo fifo; cat fifo'
	ends_well 'a server behind filters' "$py tcp | cat | tee log"
	ends_warned 'the only node blocks' "$py forever"
	ends_stuck 'a lock that is taken twice, after a closed connection' "$py locks_twice" "$py ask; sleep infinity"
	drop_behaviours .simrun/seed-1 CHECKS_HORIZON
	answers 0 'a run without CHECKS_HORIZON passes' '^PASS' simrun replay .simrun/seed-1
}

add_member() { sed -i "s/^{/{$1, /" timed.json; }

part_deadlines() {
	local py='/usr/bin/python3 -B servers.py' kind
	have 'deadlines' /usr/bin/python3 || return 0
	cp "$programs/servers.py" .
	for kind in transfers lost_wakeup stuck_task; do
		timed "$py $kind"
		answers 2 "$kind: a guess names its setting" '"guessed_hangs": "warn"' "${run[@]}" -c timed.json
		add_member '"guessed_hangs": "warn"'
		answers 0 "$kind: with it, the guess is a warning" 'may be stuck' "${run[@]}" -keep -c timed.json
	done
	answers 0 'so it is in a replay' 'may be stuck' simrun replay seed-1
	cc -g -pthread -o pool "$programs/pool.c"
	timed './pool cycle'
	add_member '"guessed_hangs": "warn"'
	fails_with 'a cycle still fails' '^deadlock: ' "${run[@]}" -c timed.json
	json_has 'and is no guess' '.class == "deadlock" and (has("guessed_hang") | not)' .simrun/seed-1/result.json
	timed "$py locks_in_handler" "$ticker" -w "$py ask"
	add_member '"liveness": {"within": "5s"}'
	fails_with 'a missed deadline' '^liveness: w did not finish' "${run[@]}" -c timed.json
	says 'it shows the client' ' in ask \(servers.py:[0-9]+\)'
	says 'and the server' ' in locks_in_handler.* \(servers.py:[0-9]+\)'
	answers 0 'its replay runs a command' '^still here' simrun replay -exec 'sleep 2; echo still here' seed-1
	answers 0 'simrun init sets a deadline' '^  "liveness": ' simrun init -
	says 'and the warnings' '^  "guessed_hangs": "warn"'
}

part_requests() {
	local transport py
	have 'unanswered requests' /usr/bin/python3 || return 0
	cp "$programs/unanswered.py" .
	for transport in tcp udp unix; do
		py="/usr/bin/python3 -B unanswered.py $transport"
		timed "$py proxy 7000" "$py stuck 7001" -w "$result; $py ask 7000"
		gets_no_reply "$transport: a stuck server behind a proxy" n3
		ends_warned "$transport: a long poll of another server" "$py silent 7000" "$py stuck 7001 & $py ask 7001" \
			-w "$result; $py ask 7000"
		[[ $transport = udp ]] || ends_hung "$transport: a stuck server and a client node" "$result; $py ask 7000" "$py stuck 7000"
	done
}

part_faults() {
	local py='/usr/bin/python3 -B relay.py' crash=${fault[1]} pause=pause:node=n1,at=500ms,for=1s spec clients
	have 'deadlocks after faults' /usr/bin/python3 || return 0
	cp "$programs"/{relay,unanswered,servers}.py .
	clients="$result; $py ask 7000 & $py ask 7000"
	timed "$py locks_twice 7000" "$clients"
	with_faults deadlock 'a client waits on a live connection' "$crash"
	for spec in clock-drift:node=n2,by=5% {clock-strobe,pause,suspend}:node=n2 {cut,full}:from=n1,to=n2 swizzle:nodes=n1+n2; do
		with_faults deadlock "$spec is still active" "$spec,at=10s,for=1m"
	done
	answers 2 'it replays' '^UNKNOWN .* deadlock: ' simrun replay .simrun/seed-1
	with_faults warning 'a node will restart' crash:node=n1,at=10s,downtime=1m

	timed "$py proxy 7000 7001" "$py proxy 7001 7000" "$clients"
	with_faults deadlock 'a cycle of requests' "$crash"
	with_faults warning 'a cycle with a broken connection' half-close:from=n3,to=n2,count=1,at=10s
	timed "$py proxy 7000 7001" "$py silent 7001" "$clients"
	with_faults deadlock 'a pause loses no message' "$pause"
	with_faults warning 'a proxy waits for another server' "$crash"
	with_faults warning 'a paused server has a request' pause:node=n2,at=1500ms,for=1m
	timed "$py multiplexer 7000 7001" "$py half_a_reply 7001" "$clients"
	with_faults deadlock 'half a reply on a live connection' "$crash"
	with_faults warning 'half a reply on a broken connection' half-close:from=n3,to=n2,at=10s

	timed "$py datagram_proxy 7000 7001" '/usr/bin/python3 -B unanswered.py udp silent 7001' "$clients"
	with_faults deadlock 'a datagram that has arrived' "$pause"
	with_faults warning 'a lost datagram' cut:from=n3,to=n2,at=500ms,for=2s
	with_faults warning 'a datagram in a clogged link' clog:from=n3,to=n2,at=500ms,for=1m
	with_faults warning 'a datagram for a server that starts late' start-delay:node=n2,for=5s

	timed "echo \$\$ >pid; exec $py awaits_signal 7000" "$clients & sleep 9; kill -USR1 \$(cat pid); wait"
	answers 0 'faults: a paused thread has its signal' '^PASS' "${run[@]}" -fault pause:node=n2,at=5s,for=1m -accept idle-fault -c timed.json
	timed "$py awaits_signal 7000" "$clients"
	with_faults deadlock 'it is stuck without that signal' pause:node=n2,at=5s,for=1m
	timed "$py proxy 7000 7001" "$py silent 7001" -w "$py ask 7000"
	with_faults hang "a restart before a workload's request" crash:node=n4,at=100ms,downtime=100ms
	answers 2 'faults: a broken connection behind its server' 'may be stuck' \
		"${run[@]}" -fault half-close:from=n4,to=n3,at=10s -c timed.json
	timed "$py silent 7000" 'sleep infinity' -w "$py ask 7000"
	for spec in at=100ms,downtime=forever at=5s; do
		answers 2 "faults: a long poll, and a crash of another node ($spec)" 'may be stuck' \
			"${run[@]}" -fault "crash:node=n3,$spec" -c timed.json
	done
	timed '/usr/bin/python3 -B servers.py flood'
	with_faults hang 'a blocked write waits for no message' "$crash"

	timed "$py proxy 7000 7001" "$py closes 7001" "$clients"
	for spec in {full,clog,cut}:from=n3,to=n2 pause:node=n2; do
		with_faults warning "$spec holds up a correct proxy" "$spec,at=500ms,for=1m"
		answers 0 'it goes on when the fault ends' '^PASS' "${run[@]}" -fault "$spec,at=500ms,for=5s" -c timed.json
		silent 'the proxy gets no warning then' 'stuck.*n3'
	done
	answers 0 'faults: an endless delay under a lock' '^PASS' "${run[@]}" -fault delay:node=n3,call=sendto,by=forever -c timed.json
	timed "$py proxy 7000 7001" "$py silent 7001" "$result; $py tell 7000 & sleep 1; $py ask 7000"
	with_faults deadlock 'EAGAIN loses no message' eagain:node=n1,call=sendto,when=1
	says 'it had an effect' '"calls_failed": *[1-9]' .simrun/seed-1/plan.json
}

part_clients() {
	local py='/usr/bin/python3 -B relay.py' kind
	have 'client nodes' /usr/bin/python3 || return 0
	cp "$programs/relay.py" .
	for kind in own_pool unread_child; do
		ends_hung "$kind, with a client node" "$result; $py ask 7000" "$py $kind 7000"
		failed_with 'its symptom names only that wait' "^symptom: blocked in ${kind}[^ ]* \(relay.py:[0-9]+\)$"
	done
	ends_warned "a node's long poll beside a producer" "$py long_poll 7000" "$result; $py ask 7000"
	ends_warned "a node's long poll for a future" "$py future_poll 7000" "$result; $py ask 7000"
	ends_warned "a node's long poll beside a child that is ahead" "$py watched_child 7000" "$result; $py ask 7000"
	ends_warned "a node's long poll in a pool" "$py pooled_poll 7000" "$result; $py ask 7000"
	for kind in watched_child long_poll future_poll; do
		timed "$py $kind 7000" -w "$result; $py ask 7000"
		gets_no_reply "$kind: the workload is stuck, and its server may not be" n3
		says 'the hint says so' '^hint: the server may be healthy'
	done
	ends_warned 'a one-way message beside a producer' "$py producer 7000" "$result; $py tell 7000"
	ends_well 'an idle socketserver' "$py socketserver 7000"
	ends_stuck 'a lock beside the timer of socketserver' "$py socketserver 7000" "$py ask 7000"
}

part_tasks() {
	local interpreter py
	have 'asyncio tasks' /usr/bin/python3 || return 0
	cp "$programs/tasks.py" .
	for interpreter in /usr/bin/python3 ${OTHER_PYTHONS:-}; do
		py="$interpreter -B tasks.py"
		is_stuck "tasks that wait for locks in a server ($interpreter)" "$py locks server"
		failed_with 'the symptom names the await' '^symptom: .*deadlock in holding \(tasks.py:10\)$'
		says 'tasks that stand at one line are shown once' ', a task and 1 more: waits in Lock.acquire$'
		says 'a stack leads through an asynchronous generator' '#[1-9] +transfer in tasks.py:17$'
		is_idle 'tasks that take turns' "$py turns server"
		ends_well 'tasks that take turns' "$py turns server"
		ends_stuck 'tasks that wait for locks in a server' "$result; $py locks server"
		ends_hung 'a task at a full queue' "$result; $py full_queue"
		ends_hung 'a task that joins an idle worker' "$result; $py no_sentinel"
		ends_hung 'a wait for all tasks' "$result; $py lost_events"
		ends_warned 'a finished task and an idle worker' "$result; $py finished"
		ends_well 'the tasks of a loop that has stopped' "$py old_loop server"
	done
	ends_warned 'tasks that wait for events' "$result; $py flusher"
	ends_warned 'a lock that a session keeps' "$py sessions server"
	answers 1 'too many tasks are reported' 'too many asyncio tasks' "${run[@]}" bash -c "$py crowd server"
	failed_with 'they are no deadlock' '^idle: '
}

# Prints the condition that a result has a gap, because simrun cannot read WHAT in the node n1.
cannot_read() { # WHAT
	echo "any(.gaps[]; .name == \"unreadable-runtime\" and (.subject | test(\"^n1: .*$1\")))"
}

# The default Python, whose library waits in other ways than Debian's.
part_python() {
	local py='python3 -BS newer.py' kind
	have 'the default Python' python3 || return 0
	cp "$programs/newer.py" "$programs/tasks.py" .
	ends_stuck 'two locks beside serve_forever()' "$py opposite_locks serve"
	failed_with 'the symptom names the line' 'deadlock in transfer \(newer.py:13\)'
	ends_stuck 'tasks that wait for locks' "$result; python3 -B tasks.py locks server"
	is_stuck 'a child of the fork server' "$py starved_child"
	failed_with 'the symptom names only that child' '^symptom: .*deadlock in take_job \(newer.py:30\)$'
	ends_hung 'a child of the fork server' "$py starved_child"
	ends_well 'a server with an idle pool of processes' "$py idle_pool"
	for kind in old_release future_release moved_fields; do
		timed "$py $kind opposite_locks serve"
		reports_json 2 "$kind: a deadlock cannot be ruled out" "$(cannot_read 'the frames of this build of Python')" \
			"${run[@]}" -c timed.json
	done
	exits 0 'that gap can be accepted' "${run[@]}" -accept unreadable-runtime -c timed.json
	ends_well 'a running process needs no frames' "$py future_release keep_running"
}

part_pools() {
	local strip
	for strip in -g -s; do
		cc "$strip" -pthread -o pool "$programs/pool.c"
		is_idle "workers that take turns at a lock ($strip)" ./pool
		is_stuck "a lock that is taken twice beside them ($strip)" './pool twice'
		is_stuck "a join under a lock ($strip)" './pool joins'
		ends_well "workers that take turns ($strip)" ./pool
		ends_stuck "a lock that is taken twice ($strip)" './pool twice'
		ends_in_cycle "a cycle beside a thread with a timer ($strip)" './pool cycle'
		[[ $strip = -s ]] || is_stuck 'a read under a lock' './pool reads'
	done
	is_undecided 'a read under a lock, in a stripped server' './pool reads'
	ends_warned 'a spin lock that is taken twice' './pool spins'
	# With Debian 13's rustc, two tests of Rust's pools fail: without -g, such a deadlock gives only a warning.
	have 'a pool in Rust' rustc || return 0
	rustc --edition 2024 -O -o pool "$programs/pool.rs"
	is_idle 'inlined workers that share a receiver' ./pool
	is_stuck 'another thread that wants their lock' './pool other'
	ends_well 'Rust: idle workers' ./pool
	ends_stuck 'Rust: another thread wants their lock' './pool other'
}

# Rust's mutex does not record its holder, and without debug information no line tells who may have it.
part_holders() {
	local build workers twice ends=ends_hung
	have 'locks without a known holder' rustc || return 0
	twice=$(grep -n 'the second lock' "$programs/handlers.rs" | cut -d: -f1)
	for build in -O -Copt-level=0 -g; do
		[[ $build != -g ]] || ends=ends_stuck
		rustc --edition 2024 "$build" -o handlers "$programs/handlers.rs"
		for workers in 2 4; do
			$ends "$build: a stuck handler in a pool of $workers" './handlers ask ok twice' "./handlers $workers"
			timed "./handlers $workers" -w "$result; ./handlers ask ok ok park"
			with_faults warning "$build: a long poll of an idle pool of $workers"
		done
		$ends "$build: the other worker was busy then" 'timeout 5 ./handlers ask idle; true' './handlers ask ok twice' './handlers 2'
		ends_warned "$build: a long poll at a second receiver" './handlers 4' './handlers ask '{watch,watch,watch,'ok event'}
		ends_warned "$build: the same in a function" './handlers 4' './handlers ask '{follow,follow}
		timed './handlers 4' './handlers ask idle' -w "$result; ./handlers ask ok twice"
		gets_no_reply "$build: a stuck handler beside an idle connection" n4
		rustc --edition 2024 "$build" -o main_worker "$programs/main_worker.rs"
		ends_warned "$build: a long poll while the main thread has the turn" ./main_worker './handlers ask '{follow,follow}
	done
	ends_warned 'with a node as its client' './handlers 4' './handlers ask idle' './handlers ask ok twice'
	says 'the warning names the lock' "may be stuck .*: n3 waits in .*handlers.rs:$twice"
}

part_sessions() {
	local py='/usr/bin/python3 -B relay.py'
	have "sessions' locks" /usr/bin/python3 || return 0
	cp "$programs/relay.py" .
	ends_warned 'a standby for a lock' "$py session 7000" "$py ask 7000" "sleep 1; $py ask 7000"
	says 'the warning names the lock' 'may be stuck .*: n3 waits in session'
	timed "$py session 7000" "$py ask 7000" -w "$result; sleep 1; $py ask 7000"
	gets_no_reply 'a workload that never gets the lock' n4
	ends_warned 'a long poll of workers that take turns to read it' "$py readers 7000" -w "$result; $py ask 7000"
}

part_node() {
	local server='net.createServer(() => {}).listen(7000)'
	have 'servers in Node.js' node || return 0
	is_idle 'Node.js' "node -e '$server'"
	is_idle 'Node.js with UDP' "node -e 'dgram.createSocket(\"udp4\").bind(0)'"
	is_idle 'Node.js that has sent a metric' "node -e '$server; dgram.createSocket(\"udp4\").send(\"x\", 8125)'"
	is_undecided 'Node.js that has checked itself' "node -e '$server; net.connect(7000).end()'"
	is_stuck 'Node.js without a reply' "node -e '$server; net.connect(7000).write(\"x\")'"
}

is_unreadable() { # NAME WHAT COMMAND
	timed "$3"
	reports_json 2 "Go: $1" "$(cannot_read "$2")" "${run[@]}" -c timed.json
}

# Newer releases of Go link to the runtime's variables only with an option.
build_layouts() { # LINKER_OPTIONS [BUILD_OPTION...]
	local linking=$1
	[[ $(go tool link -h 2>&1) != *-checklinkname* ]] || linking+=' -checklinkname=0'
	go build "${@:2}" -ldflags "$linking" -o layouts "$programs/layouts.go"
}

finds_go_deadlock() { # NAME COMMAND
	ends_stuck "Go: $1" "$2"
	failed_with 'the symptom has the line that called the inlined lock' '^symptom: deadlock in main.lockTwice \(layouts.go:20\)$'
}

part_layouts() {
	local how
	have "Go's layouts" go || return 0
	CGO_ENABLED=0 build_layouts '-s -w'
	ends_well 'Go: an idle server whose layouts fit' ./layouts
	finds_go_deadlock 'after a profile of leaks' './layouts deadlock profile'
	is_unreadable 'an unknown status' 'the goroutines' './layouts status'
	answers 0 'Go: -accept lets it pass' '^PASS' "${run[@]}" -accept unreadable-runtime -c timed.json
	for how in format functions; do
		/usr/bin/python3 "$programs/damage.py" layouts "$how" "$how"
		is_unreadable "a table with damaged $how" 'the table of functions' "./$how"
	done
	answers 0 'Go: a pass that needs no stacks stays' '^PASS' "${run[@]}" ./format exit
	if ! grep -qF .go.module layouts; then
		skip "Go: the module's data" 'it has a section only since Go 1.26'
		return
	fi
	for how in moved lost; do
		/usr/bin/python3 "$programs/damage.py" layouts "$how" "$how"
	done
	finds_go_deadlock 'a field that has moved' './moved deadlock'
	is_unreadable 'a field that is lost' 'the inlined calls' './lost deadlock'
	timed './lost deadlock' "$ticker"
	answers 0 'Go: where stacks could only give a warning, so does their loss' 'n2: simrun cannot read the inlined calls' \
		"${run[@]}" -c timed.json
}

# Newer compilers put a function's generic arguments into its symbol, and have moved some functions of the library.
part_rust() {
	have "Rust's waits" rustc || return 0
	rustc -O -o waits "$programs/waits.rs"
	ends_warned 'Rust: a program that only parks itself' './waits park'
	ends_stuck 'Rust: a deadlock in a thread whose name suggests a wait for input' './waits receive'
}

# lld leaves the pointers of a position-independent program to its relocations. Rust comes with that linker.
part_lld() {
	local linkers
	have 'Go with lld' go rustc || return 0
	linkers=$(dirname "$(rustc --print target-libdir)")/bin/gcc-ld
	have 'Go with lld' "$linkers/ld.lld" || return 0
	build_layouts "-linkmode=external -extldflags '-B$linkers -fuse-ld=lld'" -buildmode=pie
	finds_go_deadlock 'linked by lld' './layouts deadlock'
}

shows_position() { # NAME
	says "$1 shows the driver" '^  the main thread is driver: process [0-9]+, .*\(sh\): waits'
	says "$1 shows its command" '^  its child is .*\(churn\): waits for a futex'
	says "$1 shows the busiest thread" '^      in churn \(churn.c:1[67]\)$'
	silent "$1 leaves out the others" 'bystander'
}

part_positions() {
	local pid
	cc -g -pthread -o churn "$programs/churn.c"
	answers 124 'a timeout' 'wall-clock limit of 2 s expired while running driver' simrun -timeout 2s sh -c './churn; :'
	shows_position 'a timeout'
	: >"$out_file" # or the loop below could see the line of the last run
	"$simrun" -timeout 5m sh -c './churn; :' >"$out_file" 2>&1 &
	pid=$!
	while kill -0 "$pid" && ! grep -q churning "$out_file"; do sleep 0.1; done
	sleep 0.5
	kill -INT "$pid"
	wait "$pid"
	shows_position Ctrl-C
}

(($#)) || set -- go layouts lld rust java servers durations deadlines requests faults clients tasks python pools holders sessions node positions
for part; do
	"part_$part"
done
done_testing
