#!/usr/bin/env bash
# The text of a pass and of a find: in a pipe, on a terminal, in JUnit and on the page; and progress.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
escape=$'\033'

# A sweep that is long enough for a line of progress. Its log is read at the end.
mkdir "$work/slow"
(cd "$work/slow" && exec simrun -seeds 1-100000000 -for 10m -timeout 10m -faults none -j 1 sleep 1 >log 2>progress </dev/null) &
slow=$!
# It is stopped meanwhile, which saves CPU time; its clock goes on.
stopper() { sleep 2 && kill -STOP $slow && sleep 30 && kill -CONT $slow; }
stopper &
stopped=$!

# The driver fails if the node has been restarted.
cat >restart.sh <<'END'
SIMRUN_NODE=db sh -c '[ -e started ] && echo "db recovers" && echo >log; : >started; sleep 60' &
sleep 5
echo 'checking'
[ -s log ] || exit 0
printf 'the \033[31mstore was restarted\n'
exit "$1"
END
crash=(-fault 'crash:node=db,at=1s,downtime=1ms')

exits 0 'a pass' simrun -q "${crash[@]}" sh restart.sh 0
equal 'it has three lines' "$(cut -d' ' -f1 "$out_file" | xargs)" 'PASS survived determinism'
says 'it counts the faults' '^survived 1 fault: 1 on nodes \(-v lists them\)$'
answers 0 '-v lists them' '^faults: crash 1$' simrun -v "${crash[@]}" sh restart.sh 0
answers 2 'a fault that missed is named without -v' '^faults without effect: crash.1 ' simrun -fault crash:node=none,at=1s sh restart.sh 0
answers 1 'the verdict begins a line after unfinished output' '^FAIL seed 1 ' simrun sh -c 'printf half; exit 1'
answers 0 'also after standard error' '^PASS seed 1 ' simrun sh -c 'printf half >&2'
equal 'which stays as it is in a file of its own' "$(simrun sh -c 'printf half >&2' 2>&1 >/dev/null | tail -c 4; echo .)" half.

hunt=(hunt -timeout 5m -j 1 -runs 2 -shrink 3 -faults none -fault 'crash:node=db,at=1s,downtime=1ms')
exits 1 'a hunt' simrun "${hunt[@]}" -junit junit.xml -html hunt.html sh restart.sh 1
dir=.simrun/hunt-1-2
says 'the heading is the symptom' '^failure 1 of 1, in 1 run: the driver exited with status 1: the .*store was restarted$'
equal 'an empty line precedes it' "$(grep -B1 '^failure 1' "$out_file" | grep -c '^$')" 1
says 'the fault is a sentence' '^  (cause|fault):  db crashes .simrun kills it. and stays down for 1 ms'
says 'the first line after the fault is shown' '^ +1\.[0-9]+s  db \| db recovers$'
says 'and the last lines of the driver' '^ +5\.[0-9]+s  driver \| checking$'
says 'the page is named' "^  page:   $dir/report.html\$"
says 'and the debugger, on the node and not on the shell' "^  debug:  simrun replay -gdb db $dir$"
silent 'there is no bookkeeping' ':id=|tested:|behaviours? seen|^faults:|first in run'
silent 'a pipe gets no escape sequence' "$escape"
says 'JUnit has the fault' '(cause|fault):  db crashes' junit.xml
says 'the page of the hunt has it' '<b>cause:</b> db crashes' hunt.html
says 'and the page of the run' '"sentences":\[\["crash.1","db crashes .simrun kills it. and stays down for 1 ms' $dir/report.html
exits 1 'a retest' simrun retest -timeout 5m -runs 1 $dir
says 'it has the fault' '^    faults: 1 had an effect: db crashes .simrun kills it. and stays down for 1 ms'
says 'and the output' '^ +5\.[0-9]+s  driver \| checking$'

exits 1 'a hunt with -v' simrun "${hunt[@]}" -v -shrink 0 sh restart.sh 1
says 'a find that is not shrunk claims no need' '^  faults: 1 had an effect: db crashes'
says '-v has the specification' '^  ([a-z]+:)? +crash:id=crash.1,node=db,'
says 'and what was not tested' '^not tested:'
exits 1 'three faults' simrun "${crash[@]}" -fault crash:node=db,at=2s -fault pause:node=db,at=3s,for=1s sh restart.sh 1
answers 1 'a shrink that is cut short claims less' '^  ([a-z]+:)? +needs at most [23] faults:$' simrun shrink -q -runs 2 seed-1
exits 0 'a hunt that passes' simrun "${hunt[@]}" -v sh restart.sh 0
says 'it says what was not tested' '^not tested:'

exits 1 'a find of several runs' simrun "${hunt[@]}" -runs 4 -shrink 0 -junit junit.xml sh restart.sh 1
equal 'JUnit has it in each of them' "$(grep -o '1 had an effect: db crashes' junit.xml | wc -l)" 3

exits 1 'a hunt without a trace' simrun "${hunt[@]}" -shrink 0 -trace off sh restart.sh 1
says 'it still quotes the output' '^    driver \| the .*store was restarted$'

cat >panic.sh <<'END'
SIMRUN_NODE=db sh -c 'echo starting; echo "db: db.c:7: main: Assertion \`n == 2'\'' failed." >&2; kill -ABRT $$' &
sleep 5
END
quoted='^  [0-9.]+s db \| db: db.c:7: main: Assertion'
answers 1 'a sweep shows the line that the symptom quotes' "$quoted" simrun -faults none -seeds 1-2 -shard 1/1 -shard-dir shards sh panic.sh
answers 1 'and so does its merge' "$quoted" simrun merge shards

if have 'on a terminal' python3; then
	terminal=(python3 "$top/tests/commands/pages/on_terminal.py" 40 simrun "${hunt[@]}" sh restart.sh 1)
	exits 1 'on a terminal' env -u NO_COLOR TERM=xterm "${terminal[@]}"
	says 'the heading has colour, and is whole' "^$escape\[1;31mfailure 1 of 1.*restarted$escape\[0m$"
	silent_text "the guest's colour stays text" "${escape}[31m"
	for setting in NO_COLOR=1 TERM=dumb; do
		exits 1 "$setting" env TERM=xterm "$setting" "${terminal[@]}"
		silent "$setting: no colour" "$escape"
	done
	equal 'prose fits the width' "$(sed -n '/^  cause:/,/ | /p' "$out_file" | sed '$d' | awk '{ n++; long += length > 40 } END { print (n > 1), long }')" '1 0'
	says 'a command is whole' '^  debug:  simrun replay -gdb db \.simrun/hunt-[0-9-]+$'
	says 'and so is output' 'driver \| the .*store was restarted$'
fi

wait $stopped
for _ in {1..100}; do
	[ -s "$work/slow/progress" ] || ! kill -0 $slow 2>/dev/null && break
	sleep 0.5
done
kill $slow 2>/dev/null
wait $slow 2>/dev/null
says 'a log gets progress' '^progress: [0-9]+:[0-9]{2}, [0-9]+:[0-9]{2} left  [0-9]+ of 100000000 seeds  [0-9]+ failed' "$work/slow/progress"
done_testing
