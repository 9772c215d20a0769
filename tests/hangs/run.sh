#!/usr/bin/env bash
# Runs that cannot end: deadlocks beside a runtime's timers, idle servers, timeouts and Ctrl-C. Arguments: the parts to run.
# shellcheck disable=SC2317
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../lib/command.sh"
programs=$top/tests/hangs/programs
run=(simrun -faults none -timeout 1m)
hung='^FAIL .*only periodic timers of a runtime fire'
idle='a server is idle, and nothing is left that could connect'

part_go() {
	have 'hangs in Go' go || return 0
	CGO_ENABLED=0 go build -ldflags '-s -w' -o stuck "$programs/stuck.go"
	answers 1 'Go: two locks in a stripped server' "$hung" "${run[@]}" ./stuck locks
	says 'the symptom names both' '^symptom: .*deadlock in main.dropPeer \(stuck.go:22\) and in main.addRoute \(stuck.go:16\)$'
	says 'a goroutine has its number' ', goroutine [0-9]+: waits in sync.\(\*Mutex\).Lock$'
	says 'goroutines that stand at one line are shown once' ', goroutine [0-9]+ and 49 more: waits in runtime.chanrecv1$'
	silent "the runtime's threads are left out" 'sysmon'
	answers 1 'it replays' "$hung" simrun replay .simrun/seed-1
	answers 1 'Go: a deadlock that Go notices is named by a lock' 'asleep.* in main.(addRoute|dropPeer) ' "${run[@]}" ./stuck asleep
	answers 124 "Go: a timeout names a stuck server's goroutine" 'a lock is wanted by .*goroutine' \
		simrun -faults none -timeout 4s sh -c './stuck locks & while :; do sleep 1; done'
	answers 1 'Go: a reply that never comes' "$hung" "${run[@]}" ./stuck reply
	answers 1 'Go: a datagram that never comes' "$hung" "${run[@]}" ./stuck udp-reply
	answers 1 'Go: a UDP client that waits beside its server' "$hung" "${run[@]}" ./stuck udp-client
	answers 1 'Go: the verdict waits for a planned fault' '^FAIL seed [0-9]+ +[67][0-9]\.[0-9]+s virtual' \
		"${run[@]}" -fault reset:at=1m ./stuck reply
	answers 124 'Go: an idle server is no deadlock' "$idle" "${run[@]}" ./stuck idle
	says 'its blocked goroutines are shown' 'main.awaitJob'
	answers 124 'Go: nor is an idle UDP server' "$idle" "${run[@]}" ./stuck udp
	answers 0 'Go: nor is a long timer' '^PASS' "${run[@]}" ./stuck timer
	answers 0 'Go: nor a deadlock that the driver outlives' '^PASS' "${run[@]}" sh -c './stuck locks & sleep 600'
}

part_java() {
	local java=(java -Xint -Xshare:auto Stuck)
	have 'hangs in Java' javac || return 0
	javac -d . "$programs/Stuck.java"
	answers 1 'Java: two monitors' "$hung" "${run[@]}" "${java[@]}" monitors
	says 'it names one thread' '\(add-route\): waits'
	says 'and the other' '\(drop-peer\): waits'
	silent "the JVM's threads are left out" 'VM Periodic|JLI_Launch'
	answers 1 'Java: a latch that nobody opens' "$hung" "${run[@]}" "${java[@]}" latch
	answers 124 'Java: an idle server is no deadlock' "$idle" "${run[@]}" "${java[@]}" idle
	answers 0 'Java: nor is a thread that wakes every second' '^PASS' "${run[@]}" "${java[@]}" polls
	answers 0 'Java: nor a long timer' '^PASS' "${run[@]}" "${java[@]}" timer
}

part_no_timer() {
	local python=("${run[@]}" /usr/bin/python3 -c)
	local listens='import socket, signal; s = socket.socket(socket.AF_UNIX); s.bind("s"); s.listen()'
	have 'a server without a timer' /usr/bin/python3 || return 0
	answers 1 'an idle server without a timer gets a hint' '^hint: .*merely idle' "${python[@]}" "$listens; s.accept()"
	answers 1 'a server that does not accept' deadlock "${python[@]}" "$listens; signal.pause()"
	silent 'it is not idle' 'merely idle'
	answers 1 'a server with a client' deadlock "${python[@]}" \
		"$listens; c = socket.socket(s.family); c.connect('s'); a = s.accept(); s.accept()"
	silent 'that is not idle either' 'merely idle'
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

(($#)) || set -- go java no_timer positions
for part; do
	"part_$part"
done
done_testing
