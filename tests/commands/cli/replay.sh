#!/usr/bin/env bash
# simrun replay -until TIME|EVENT and -gdb NODE: it stops there, and gdb sees the process with its threads, lines and variables.
# simrun shrink: what a failure does not need is left out.
# shellcheck disable=SC2016 # $1 is gdb's
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -O0 -g -std=gnu11 -D_GNU_SOURCE -pthread -o frozen "$top/tests/faults/kinds/frozen.c" || exit 1

# replay STATUS WHAT ARGS...: what it said is in ./out; gdb's commands are on standard input.
replay() {
	local want=$1 what=$2 got
	shift 2
	timeout -k 5 120 "$simrun" replay "$@" >out 2>&1
	got=$?
	if [ "$got" = "$want" ]; then ok "$what: exit status $want"; else not_ok "$what: exit status $want" "got $got: $(tail -n 30 out)"; fi
}

cat >two.sh <<'END'
SIMRUN_NODE=n1 ./frozen &
SIMRUN_NODE=n2 ./frozen $1 &
wait
END
if ! "$simrun" -q -faults none -keep -seed 5 bash ./two.sh >out 2>&1; then
	skip 'replays' "simrun cannot run here: $(tail -n 1 out)"
	done_testing
fi

replay 0 'whole' seed-5 </dev/null
silent 'whole: no stop' STOPPED
replay 0 'until a time' seed-5 -until 1.05s </dev/null
says 'until a time: exactly then' '^STOPPED seed 5  1\.050000s virtual'
says 'until a time: the trace up to there' '1\.000s  n1 +\| round 10$'
silent 'until a time: nothing behind it' 'round 11'
replay 0 'until an event' seed-5 -until 'n2 is up' </dev/null
says 'until an event: the trace ends with it' 'node n2 is up'
silent 'until an event: nothing behind it' 'round 1'
replay 0 'until what never comes' seed-5 -until 'round [x]' </dev/null
says 'until what never comes: said' "^simrun: -until: no line of the trace or of output matches 'round \[x\]'\$"
replay 0 'until a line of output' seed-5 -until 'round 1[23]' </dev/null
says 'until a line of output: then' '^STOPPED seed 5  1\.20'
replay 0 'until what never comes' seed-5 -until 'round 1000' </dev/null
says 'until what never comes: the whole run' '^PASS seed 5 '
silent 'until a pattern with a number: no hint' 'taken as'
for number in 1 1.5 1sec; do
	replay 0 "until $number" seed-5 -until $number </dev/null
	says "until $number: a hint" "^simrun: -until: '$number' is taken as a regular expression; a time needs a unit"
done
for bad in '(' '' '-5s'; do replay 129 "until '$bad'" seed-5 -until "$bad" </dev/null; done

# Fails when n2 was started twice and at least 7 operations were made; all else is of no account.
cat >twice.sh <<'END'
ops=$("$SIMRUN" budget 50)
SIMRUN_NODE=n1 sh -c 'sleep 3; :' &
SIMRUN_NODE=n2 sh -c 'echo start >>starts; sleep 3; :' &
wait
[ "$(wc -l <starts)" -lt 2 ] || [ "$ops" -lt 7 ]
END
faults=(-fault 'crash:node=n1,at=1s,downtime=10ms' -fault 'pause:node=n1,at=0.5s,for=100ms'
	-fault 'crash:node=n2,at=1.5s,downtime=10ms' -fault 'pause:node=n2,at=0.7s,for=100ms'
	-fault 'crash:node=n1,at=2s,downtime=10ms')
export SIMRUN=$simrun
"$simrun" -q -seed 9 -sched random -preempt light -env SIMRUN "${faults[@]}" sh ./twice.sh >out 2>&1
failed_with 'a run with five faults fails' '^exit: '
says 'a run with five faults fails: what to do about them' '^to see which faults it needs: .*simrun shrink seed-9$'
shrink() { # STATUS WHAT ARGS...
	local want=$1 what=$2 got
	shift 2
	timeout -k 5 120 "$simrun" shrink "$@" >out 2>&1
	got=$?
	if [ "$got" = "$want" ]; then ok "$what: exit status $want"; else not_ok "$what: exit status $want" "got $got: $(tail -n 30 out)"; fi
}
shrink 1 'shrink' -v seed-9
says 'shrink: what it needs' '^seed 9 fails with 1 of its 5 faults and 7 of 50 operations \([0-9]+ runs\)$'
says 'shrink: the fault' '^  ([a-z]+:)? +crash:id=[^ ]*node=n2,[^ ]*at=[0-9]ms$'
says 'shrink: the order of threads does not matter' '^  ([a-z]+:)? +independent of thread order: also fails with -sched fifo and [48] random schedules$'
says 'shrink: how to repeat it' '^reproduce: .*simrun replay \.simrun/seed-9\.shrunk$'
cp .simrun/seed-9.shrunk/run.json one
shrink 1 'shrink of what is as small as can be' seed-9.shrunk
says 'shrink of what is as small as can be: nothing is left out' '^seed 9 fails with 1 of its 1 fault and 7 of 50 operations'
shrink 1 'shrink, one run at a time' seed-9
clean 'shrink: the same, however many runs at a time' "$(diff one .simrun/seed-9.shrunk/run.json)"
replay 1 'of the smallest run' seed-9.shrunk </dev/null
says 'of the smallest run: fails as before' '^FAIL seed 9 .* exit: '
shrink 125 'shrink of what passed' seed-5
says 'shrink of what passed: said' '^simrun: there is no failure to shrink$'
mkdir no-runs && cd no-runs || exit 1
shrink 129 'shrink of nothing'
cd .. && rm -r no-runs || exit 1
shrink 125 'shrink of no folder' seed-77

requires '-gdb' gdb
replay 0 '-gdb at a time' seed-5 -until 1.05s -gdb n1 <<'END'
set width 0
bt
print rounds
info threads
thread 2
print mine
thread 1
print square(rounds)
END
says '-gdb: says who it gets' 'stopped at 1\.050000s; gdb gets n1:[0-9]+ of driver:3 \(bash\), n1:[0-9]+ \(frozen\), n2:[0-9]+ \(frozen\)'
says '-gdb: a backtrace, with arguments and lines' '^#[0-9]+ .* inner \(depth=10, .*\) at .*frozen\.c:[0-9]+$'
says '-gdb: a variable' '^\(gdb\) \$1 = 11$'
says '-gdb: a thread-local one of another thread' '^\(gdb\) \$2 = 77$'
says '-gdb: a function is called' '^\(gdb\) \$3 = 121$'
says '-gdb: the report follows' '^STOPPED seed 5  1\.050000s virtual'
replay 0 '-gdb of another node' seed-5 -until 1.05s -gdb n2 <<'END'
print rounds
continue
END
says '-gdb of another node: its variable' '^\(gdb\) \$1 = 11$'
replay 0 '-gdb in the midst of a call that the kernel performs' seed-5 -until 'thread [0-9]' -gdb n1 <<'END'
bt
END
says '-gdb in the midst of a call: a backtrace' '^#[0-9]+ .* main \('
replay 125 '-gdb of nobody' seed-5 -until 1.05s -gdb n3 </dev/null
says '-gdb of nobody: says who there is' 'no process n3 at 1\.05.*; there are driver:3 \(bash\), n1:'

"$simrun" -q -faults none -seed 6 bash ./two.sh crash >out 2>&1
failed_with 'a crash' '^crash: n2: process [0-9]+ \(frozen\), thread [0-9]+: SIGSEGV at address 0x0'
says 'a crash: its place' '#0 +0x[0-9a-f]+ inner\+0x'
replay 1 '-gdb at the failure' seed-6 -gdb n2 <<'END'
set width 0
bt
print depth
print rounds
END
says '-gdb at the failure: the line' '#0 .* inner \(depth=4, how=0x[0-9a-f]+ "crash"\) at .*frozen\.c:[0-9]+$'
says '-gdb at the failure: a local variable' '^\(gdb\) \$1 = 4$'
says '-gdb at the failure: the verdict is the same' '^FAIL seed 6 .* crash: n2'
says 'the command that repeats a replay is a replay' '^reproduce: .*simrun replay .simrun/seed-6$'
"$simrun" -q -faults none -seed 7 bash ./two.sh abort >out 2>&1
replay 1 '-gdb at an abort' seed-7 -gdb n2 <<<$'set width 0\nbt'
says '-gdb at an abort: who called it' '^#[0-9]+ .* inner \(depth=4, '

# A history is judged when nobody is left: gdb gets the process at the time at which it failed.
cat >stale.sh <<'END'
SIMRUN_NODE=n1 ./frozen &
sleep 0.5
a=$("$SIMRUN" op invoke 1 put k v); "$SIMRUN" op ok "$a"
sleep 1
a=$("$SIMRUN" op invoke 2 get k); "$SIMRUN" op ok "$a" w
wait
END
"$simrun" -q -faults none -seed 11 -env SIMRUN bash ./stale.sh >out 2>&1
failed_with 'a history that fails' '^linearizability: '
replay 0 '-gdb where a history failed' seed-11 -gdb n1 <<<'print rounds'
says '-gdb where a history failed: when' 'stopped at 1\.50[0-9]*s; gdb gets n1'

# Two runs that differ because the host changed what they read are told so.
echo 1 >input
echo 1 >other
"$simrun" -q -keep -seed 10 sh -c 'cat input other' >out 2>&1
echo 2 >input
replay 3 'of a run that read what has changed' seed-10 </dev/null
says 'of a run that read what has changed: what it was' "^  $PWD/input has changed\$"
silent 'of a run that read what has changed: nothing else' 'changed .*other|other .*changed'
"$simrun" -q -keep -seed 10 ls >out 2>&1
sleep 0.02 # files are stamped by a coarse clock
touch newcomer
replay 3 'of a run that listed its directory' seed-10 </dev/null
says 'of a run that listed its directory: what is new' "^  $PWD/newcomer is new in a directory that the run listed"

"$simrun" -q -seed 11 -model ./none.so "$simrun" op invoke 1 put k v >out 2>&1
clean 'a model that is not there is no failure of the seed' "$([[ $? = 125 && $(<out) == *'cannot load model'* ]] || show out)"

# What simrun wrote to is no part of the view, of the replay's neither.
"$simrun" -q -keep -seed 8 ls -l >listing 2>&1
clean 'a run whose output lies where it was started' "$({ "$simrun" replay seed-8 >replayed 2>&1 && grep -q '^the same run' replayed; } || show replayed)"
clean 'nothing is left' "$(pgrep -a -x frozen)"
# A replay that is not the recorded run leaves that run's files alone.
cat >stale.sh <<END
"$simrun" op ok "\$("$simrun" op invoke 1 put k new)"
"$simrun" op ok "\$("$simrun" op invoke 1 get k)" old
END
"$simrun" -faults none -seed 77 sh stale.sh >out 2>&1
cp -r .simrun/seed-77 .simrun/evidence
sed -i 's/ old$/ new/' stale.sh
replay 3 'after a fix' seed-77 -trace calls -json "$work/fixed.json" </dev/null
clean 'after a fix: the history, timeline and trace of the failure are kept' "$(diff -r -x replay .simrun/evidence .simrun/seed-77)"
says "after a fix: it says where the replay's files are" 'the files of this replay are in .*seed-77/replay;'
equal 'after a fix: only the edited script has changed' "$(jq -r '.inputs_changed[]' "$work/fixed.json")" "$PWD/stale.sh"
clean 'after a fix: they are there' "$(ls .simrun/seed-77/replay/{history,trace}.jsonl >/dev/null)"
sed -i '2s/ new$/ old/' stale.sh
replay 0 'stopped early' seed-77 -until 1us -trace calls </dev/null
clean 'stopped early: the files are kept' "$(diff -r -x replay .simrun/evidence .simrun/seed-77)"
replay 1 'as recorded' seed-77 -trace calls </dev/null
clean 'as recorded: the trace is replaced, and nothing else is left' \
	"$(grep -q '"type":"call"' .simrun/seed-77/trace.jsonl || echo 'no syscalls in the trace'; find .simrun/seed-77 -name replay)"

done_testing
