#!/usr/bin/env bash
# A find calls a sync or a lock verified only if simrun has tried it, and similar runs pass with it too.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

cause() { jq -c ".[0] | $1" .simrun/seed-1.shrunk/cause.json; }
explain() { # NAME OPTION... COMMAND...
	rm -rf .simrun
	exits 1 "$1: the run fails" simrun -q -seed 1 -sched fifo "${@:2}"
	exits 1 "$1: it is shrunk" simrun shrink seed-1
}

# The node fails if it starts during a backup. Without its index it starts later, and only so meets one.
cat >late.sh <<'END'
SIMRUN_NODE=db sh -c '[ ! -e begun ] || [ -s index ] || sleep 0.4
	: >begun && sync && echo 1 >index
	[ ! -e backup ] || simrun fail "started during a backup"; exec sleep 99' &
for i in 1 2 3; do sleep 0.89; : >backup; sleep 0.11; rm backup; done
END
explain 'luck' -fault power:node=db,at=1.52s,downtime=1ms,policy=all-lost sh late.sh
equal 'luck: the sync is not proved' "$(cause '[.proved, .passed_once]')" '[false,true]'
says 'luck: the find says so' '^ +not enough: '
silent 'luck: and verifies nothing' 'verified'

# The node writes a record, and syncs it a second later. With EARLY it acknowledges the record before that. After a
# restart it reports a record that it finds, with SYNCS only after a sync.
cat >node.sh <<'END'
if [ -e begun ]; then
	sleep 0.2
	[ -z "${SYNCS-}" ] || sync log
	[ ! -s log ] || echo seen
else
	: >begun && sync && echo record >log
	[ -z "${EARLY-}" ] || echo seen
	sleep 1 && sync log
fi
exec sleep 99
END
cat >test.sh <<'END'
: >log
SIMRUN_NODE=db sh node.sh | { read -r line && : >seen; cat; } &
sleep 3
[ ! -e seen ] || [ -s log ] || simrun fail 'a record is lost'
END
crash=crash:id=crash,node=db,at=500ms,downtime=1ms
power=power:node=db,end-of=crash,downtime=1ms,lose=write:log

explain 'a recovery without a sync' -fault $crash -fault $power,lag=500ms sh test.sh
says 'the find advises one' '^  fix: +after the restart, fsync .log.$'
equal 'and has tried that' "$(cause '[.remedy.durable, .proved]')" '[["restart:write:./log"],true]'
equal 'its key is that of any sync of the file' "$(cause .key)" '"durable write:./log"'

# A small budget leaves the needless crash in the plan.
rm -rf .simrun
exits 1 'an early acknowledgement: the run fails' simrun -q -seed 1 -sched fifo -env EARLY=1 -env SYNCS=1 \
	-fault crash:id=crash,node=db,call=fsync,path=log,downtime=1ms -fault $power,lag=100ms sh test.sh
exits 1 'an early acknowledgement: it is shrunk' simrun shrink seed-1
silent 'the recovery, which syncs, is not blamed' 'after the restart'
equal 'the sync after the write is' "$(cause '[.remedy.durable, .proved]')" '[["write:./log"],true]'

# Two nodes keep a copy each. The power fails just as the first syncs its copy, and the second has no sync at all.
cat >copies.sh <<'END'
: >first; : >second
SIMRUN_NODE=a sh -c '[ -e a ] || { : >a && sync && echo 1 >first && cat first && sync first; }; exec sleep 99' |
	{ read -r line && : >seen; cat; } &
SIMRUN_NODE=b sh -c 'sleep 0.1; [ -e b ] || { : >b && sync && echo 1 >second; }; exec sleep 99' &
sleep 0.15
[ -e seen ] && [ -s second ] || exit 0
sleep 2
[ -s first ] || [ -s second ] || simrun fail 'both copies are lost'
END
explain 'two losses' -fault power:node=a,call=fsync,path=first,downtime=1ms,lose=write:first \
	-fault power:node=b,at=1s,downtime=1ms,lose=write:second sh copies.sh
says 'the find advises the sync that the program lacks' '^  fix: +fsync .second.$'

# The write that matters comes after more lost writes than the results list.
cat >many.sh <<'END'
: >index; : >map
SIMRUN_NODE=db bash -c '[ -e begun ] || { : >begun && sync; for i in {1..2100}; do echo $i; done >>index; echo 1 >>map; }
	exec sleep 99' &
sleep 0.9
[ -s map ] || exit 0
sleep 1
[ -s map ] || simrun fail 'the map is lost'
END
explain 'many losses' -fault power:node=db,at=1s,downtime=1ms,policy=all-lost sh many.sh
says 'the find advises a sync of the last file' '^  fix: +fsync .map.$'
equal 'whose write the first run lists too' \
	"$(jq -c '.power_losses[0] | [(.operations[-1].path | endswith("map")), .more]' .simrun/seed-1/result.json)" '[true,100]'

# ---- locks ----

race() { # NAME SWITCH COMMAND...
	explain "$1" -switch "$2" "${@:3}"
	equal "$1: the remedy is a lock" "$(cause '[.kind, (.remedy.no_switch | length > 0)]')" '["race",true]'
}
verdict() { cause '[.proved, .passed_once, .details.similar_runs]'; }

# The worker assumes that main has set the port within a millisecond. No lock can ensure that.
cat >order.c <<'END'
#include <assert.h>
#include <pthread.h>
#include <time.h>
#include <unistd.h>
static volatile int port, retries;
static void *worker(void *unused) {
	usleep(1000);
	assert(port);
	return 0;
}
int main(int argc, char **argv) {
	pthread_t t;
	pthread_create(&t, 0, worker, 0);
	if (argc > 1) clock_gettime(CLOCK_MONOTONIC, &(struct timespec){0});
	retries = 3;
	port = 80;
	pthread_join(t, 0);
}
END
cc -g -pthread -o order order.c
race 'an order bug' at=order.c:16,hold=5ms ./order
equal 'an order bug: the lock is not verified' "$(verdict)" '[false,true,"fail-if-late"]'
race 'a preemption at another line, after a clock read' at=order.c:15,hold=5ms ./order reads
equal 'that lock is not verified either' "$(verdict)" '[false,true,"fail-if-late"]'

cc -O1 -g -pthread -o tickets "$top/tests/threads/races/check_act.c"
race 'a check and an act' "at=check_act.c:$(grep -n 'tickets--' "$top/tests/threads/races/check_act.c" | cut -d: -f1)" ./tickets
equal 'a check and an act: the lock is verified' "$(verdict)" '[true,null,null]'

if have 'locks in Python' /usr/bin/python3; then
	cat >order.py <<'END'
import os, threading, time
class Settings: port = 0
def work():
    time.sleep(0.002)
    Settings.port or os._exit(3)
threading.Thread(target=work).start()
Settings.retries = 3

Settings.port = 80
END
	race 'an order bug in Python' at=order.py:9,hold=9ms /usr/bin/python3 order.py
	equal 'an order bug in Python: the lock is not verified' "$(verdict)" '[false,true,"fail-if-late"]'
	cp "$top/tests/threads/python/account.py" .
	race 'a lost update in Python' at=account.py:15 /usr/bin/python3 account.py
	equal 'a lost update in Python: the lock is verified' "$(verdict)" '[true,null,null]'
fi
done_testing
