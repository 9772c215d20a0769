#!/usr/bin/env bash
# No guess about a system puts a bug out of a hunt's reach, and a correct driver may give up. Arguments: the parts to run.
# shellcheck disable=SC2016 # guests expand what is in single quotes
# shellcheck disable=SC2317 # the arguments name the functions
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -g -pthread -o bugs "$top/tests/search/reach/bugs.c" || exit 1
hunt=(simrun hunt -j 1 -seed 1 -until-fail)

finds() { # NAME REGEX RUNS ARGUMENT...
	answers 1 "$1" "^failure 1 .*$2" "${hunt[@]}" -shrink 0 -runs "${@:3}"
}

stalls() {
	finds 'a test with a node gets stalls' readlink 200 sh -c 'SIMRUN_NODE=cache sleep 1000 & ./bugs impatient'
}

processes() {
	local daemon='SIMRUN_NODE=daemon ./bugs supervisor & sleep 1; simrun setup-complete; sleep 10'
	often_finds "a node's child is late" -runs 30 sh -c "$daemon"
	says 'which is the failure' 'no such group'
	answers 1 'a race of two processes names its file' 'owner\.txt' "${hunt[@]}" -runs 300 \
		sh -c './bugs owner & first=$!; ./bugs owner && wait $first'
}

streams() {
	local feed='SIMRUN_NODE=feed SIMRUN_DEPENDENCY=1 ./bugs feed'
	often_finds 'a delay and a reset overlap' -runs 40 \
		sh -c "$feed 500 & SIMRUN_NODE=reader ./bugs queue & sleep 2; simrun setup-complete; sleep 30; simrun quiet 1h; sleep 20"
	says 'which is the failure' 'full queue'
	finds 'one run breaks many connections' 'too many descriptors' 80 \
		sh -c "$feed 3000 & sleep 1; simrun setup-complete; SIMRUN_NODE=reader ./bugs leak & sleep 400"
}

replicas() {
	cat >peers.sh <<'END'
SIMRUN_NODE=leader ./bugs peer 1 &
SIMRUN_NODE=follower ./bugs peer 0 &
sleep 2; simrun setup-complete; sleep 20
simrun quiet 1h; rm -f heard; sleep "$1"
[ -e heard ] || simrun fail 'the follower hears nothing'
END
	finds 'a connection between replicas goes silent' 'hears nothing' 400 -faults -power sh peers.sh 200
	answers 0 'but not for longer than the test waits' 'single messages: [1-9]' "${hunt[@]}" -fault-counts -runs 60 -faults -power sh peers.sh 60
}

outages() {
	cat >lock.sh <<'END'
mkfifo beats
SIMRUN_NODE=standby ./bugs standby &
SIMRUN_NODE=active ./bugs worker &
for _ in $(seq 20); do sleep 6; [ -e done ] && break; done
[ ! -e both ] || simrun fail 'two workers were active'
END
	finds 'a pause outlasts a timeout of 30 s' 'two workers' 100 sh lock.sh
	answers 0 'but not the range of -faults' '^  the longest outage of a node or link: ([1-4][0-9]{0,3}ms|[1-5]s)$' \
		"${hunt[@]}" -fault-counts -runs 20 -faults pause:for=1s..5s sh lock.sh
	cat >waits.sh <<'END'
SIMRUN_NODE=db sh -c 'sleep 60 & while sleep 0.5; do : >beat; done' &
for _ in 1 2 3; do
	rm -f beat
	for _ in $(seq 40); do sleep 1; [ -e beat ] && continue 2; done
	exit 1
done
END
	answers 0 'a driver may give up during a long outage' 'gave up' "${hunt[@]}" -runs 12 -faults pause sh waits.sh
	exits 1 "but not during the user's" "${hunt[@]}" -runs 2 -shrink 0 -fault pause:node=db,at=1200ms,for=75s sh waits.sh
}

recoveries() {
	finds 'a recovery gets thread switches' 'replayed == 8' 1000 sh -c 'SIMRUN_NODE=db ./bugs store & sleep 4'
}

clients() {
	${CC:-gcc} -O1 -o shop "$top/tests/search/messages/shop.c" || exit 1
	cat >client.sh <<'END'
SIMRUN_NODE=db ./shop &
sleep 0.1
SIMRUN_NODE=app sh -c 'while sleep 1; do ./shop talk A >/dev/null 2>&1; done' &
simrun setup-complete
for _ in {1..10}; do
	sleep 0.5
	(exec 3<>/dev/tcp/127.0.0.1/7000 && echo B >&3) || $1
done
END
	capture "${hunt[@]}" -fault-counts -runs 40 -faults refuse bash client.sh 'exit 1'
	says 'a driver may give up on its link to a cluster' ' 0 failed, [0-9]+ gave up in '
	finds 'but not fail its check' wrong 40 -faults refuse bash client.sh 'simrun fail wrong'
	succeeds 'unless it is exempt' "${hunt[@]}" -runs 40 -faults refuse,exempt=driver bash client.sh 'simrun fail wrong'
}

passes() {
	answers 0 'a short hunt says what it has left out' '^  .*series of restarts.* \(the hunt was too short\)$' \
		"${hunt[@]}" -fault-counts -runs 2 sh -c 'SIMRUN_NODE=db sh -c "while sleep 0.5; do echo >>log; sync log; done" & sleep 3'
}

[ $# -gt 0 ] || set -- stalls processes streams replicas outages recoveries clients passes
for part; do "$part"; done
done_testing
