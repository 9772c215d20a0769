#!/usr/bin/env bash
# The text report connects a failure with its faults, its history and its part of the trace.
# shellcheck disable=SC2016 # the guests' shells expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

cat >nodes.sh <<'END'
for n in a b; do SIMRUN_NODE=$n sh -c 'while :; do echo tick >/dev/null; sleep 1; done' & done
sleep 6.5
exit "$1"
END
faults=(-accept idle-fault -fault 'crash:node=a,at=1s,downtime=1s' -fault 'pause:node=b,at=5.5s,for=5s' -fault 'leap:node=a,at=6s'
	-fault 'errno:node=a,call=write,errno=EIO,when=3')
named='exit: the driver exited with status 1  \[faults: pause.1 on b active, errno.1 on a 3.5s before, crash.1 on a ended 4.5s before\]$'
exits 1 'a run with faults fails' simrun -fault-counts "${faults[@]}" -json result -junit junit.xml sh nodes.sh 1
says 'its FAIL line names the active fault, then the recent ones, and none without effect' "^FAIL seed 1 .* $named"
silent 'its trace has no fork, exec or exit' 'exec /|process [0-9]+($| exited| was killed by SIGKILL)'
says 'trace.jsonl has them' '"text":"exec /' .simrun/seed-1/trace.jsonl
equal 'JSON has the faults' "$(jq -r '.recent_faults[0]' result)" 'pause.1 on b active'
says 'JUnit has the faults' 'faults: pause.1 on b active, ' junit.xml
exits 1 'a sweep without a trace' simrun "${faults[@]}" -seeds 1-2 -trace off sh nodes.sh 1
says 'it names them too' "^FAIL seed 2 .* $named"
silent 'it does not count its faults' '^faults?[ :]'
exits 0 'a sweep that passes' simrun "${faults[@]}" -seeds 1-2 sh nodes.sh 0
silent 'it prints no table of faults' '^fault +seeds'
says 'one line sums them up' '^faults: 8 injected, of which 6 had an effect; none of these kinds had one: leap '
exits 0 '-fault-counts' simrun "${faults[@]}" -seeds 1-2 -fault-counts sh nodes.sh 0
says '-fault-counts prints the table' '^  crash +2 +2 +2$'
exits 0 'a run with faults passes' simrun "${faults[@]}" sh nodes.sh 0
says 'a PASS line names no faults' '^PASS seed 1 .* real$'

# A stale read at 3 s, and 60 more operations after it.
cat >stale.sh <<'END'
op() { simrun op ok "$(simrun op invoke 1 "$1" "$2" $3)" $4; }
SIMRUN_NODE=a sleep 100 &
op put bad old; op put bad new
sleep 3
op get bad '' old
sleep 3
for i in $(seq 60); do op put other "v$i"; done
exit "$1"
END
faults=(-fault 'crash:node=a,at=1s,downtime=1s' -fault 'crash:node=a,at=4s,downtime=1s')
exits 1 'a stale read' simrun -fault-counts "${faults[@]}" sh stale.sh 0
says 'the faults are those before the violation' '^FAIL .* linearizability: .*\[faults: crash.1 on a ended 1.0s before\]$'
says 'the trace marks the read' '^> +3\.0[0-9]*s  driver +ok 2: process 1 "get" "bad" "old"$'
says 'the trace marks the write that it missed' '^> .* ok 1: process 1 "put" "bad"'
says 'the trace has the fault between them' 'fault crash.1 starts'
silent 'the trace omits the rest of the run' '"v[0-9]+"'
silent 'the verdict is not repeated' '^  also: '
exits 1 'a stale read, and the driver fails' simrun -fault-counts "${faults[@]}" -json result sh stale.sh 3
says 'the class is that of the driver' '^FAIL seed 1 .* exit: the driver exited with status 3  \[faults: crash.1 '
says "the checker's verdict follows" '^  also: history of 63 operations is not linearizable .*stale read'
says 'and its counterexample' '^ +1: get\("bad"\) = "old"'
says 'the trace has the violation' '^> .*"get" "bad" "old"$'
says 'and the end of the run' 'verdict: the driver exited with status 3$'
equal 'JSON has the violation, and gdb still stops at the failure' \
	"$(jq -c '[.class, (.violation.operations | contains([1, 2])), .violation.at_ns > 3e9, .history_fails_ns]' result)" \
	'["exit",true,true,null]'
exits 1 'the same in a sweep, with -check' simrun -faults none -seeds 1-2 -check sh stale.sh 3
equal "each seed has the checker's verdict" "$(grep -c '^  also: history' out)" 2
exits 1 'a valid history, and the driver fails' simrun sh -c 'simrun op ok "$(simrun op invoke 1 put k v)"; exit 1'
silent 'no verdict on the history' 'also:|linearizable'
exits 1 'a history that is not of its model, and the driver fails' simrun sh -c 'simrun op invoke 1 what k v; exit 1'
failed_with 'the failure is that of the driver' '^exit: '
exits 1 'a trace on a pipe' bash -o pipefail -c 'simrun -faults none -trace events:- sh stale.sh 0 | cat'
says 'cannot be read back, so its end is printed' '^ +6\.0[0-9]*s  driver +ok 62: '

cat >handled.c <<'END'
#include <signal.h>
#include <unistd.h>
static void leave(int sig) { _exit(1); }
int main(void) { signal(SIGSEGV, leave); return *(volatile int *)0; }
END
"${CC:-cc}" -o handled handled.c
exits 1 'a program that handles SIGSEGV' simrun -v -faults none ./handled
says 'the trace names the signal' 'SIGSEGV in thread [0-9]+, handled by the program$'
done_testing
