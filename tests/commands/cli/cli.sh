#!/usr/bin/env bash
# The command line: what it refuses and how, exit statuses, reports, JSON, run folders, replay, interruption.
# shellcheck disable=SC2016 # what guests shall expand stands in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
err_file=err

# run STATUS WHAT ARGS...: simrun ARGS must end with STATUS; what it said is in ./out and ./err.
run() { exits "$1" "$2" "$simrun" "${@:3}"; }

one_line() { # WHAT: the last complaint was one line that begins with the command's name
	equal "$1: one line" "$(wc -l <err)$(grep -c '^simrun: ' err)$(wc -c <out)" 110
}

# ---- bad command lines ----
run 129 'no arguments'
one_line 'no arguments'
says 'no arguments: says what to do' 'simrun \[OPTIONS\] PROGRAM' err
run 129 'unknown option' -sede 7 true
one_line 'unknown option'
says 'unknown option: names a similar one' "unknown option '-sede'; did you mean '-seed'" err
run 129 'no number' -seed seven true
one_line 'no number'
says 'no number: names the option' "option '-seed seven'" err
run 129 'empty range' --seeds=9-1 true
run 129 'no value' -seed
says 'no value: shows the form' '-seed N' err
run 129 'value for a flag' -check=yes true
run 129 'no program' -seed 7
run 129 'no program after --' -seed 7 --
run 129 'unknown faults' -faults fire true
run 129 'unknown policy' -sched lifo true
run 129 'relative -at' -at dir true
touch here-it-is
run 0 '-at /tmp' -at /tmp ls
equal '-at /tmp shows what is there' "$(grep -x here-it-is out)" here-it-is
rm here-it-is
run 129 '-at the root' -at / true
run 129 '-at in /proc' -at /proc/here true
run 129 'unset variable' -env NO_SUCH_VARIABLE true
run 129 'bad expression' -until-output '(' true
run 129 'bad duration' -timeout soon true
run 129 'bad date' -epoch someday true
run 129 'verbose and quiet' -v -q true
run 129 'help for no command' help frobnicate
run 129 'replay of nothing' replay
run 129 'replay of two' replay a b
run 129 'start without a name' start
run 129 'start without a program' start n1
run 129 'start with a bad name' start 'a b' -- true
run 129 'start with a bad address' start n1 -ip 1.2.3 -- true
run 129 'doctor with an argument' doctor now

# ---- help ----
run 0 '-h' -h
says '-h: commands' '^  simrun replay '
run 0 'help all' help all
says 'help all: options of run' '^  -until-output REGEX'
says 'help all: exit statuses' '^  129 '
says 'help all: commands' '^  replay '
run 0 '--help' --help
run 0 'run -h' run -h
run 0 'help run' help run
says 'help run: has every option' '^  -until-output REGEX'
for c in replay start doctor syscalls; do
	run 0 "help $c" help $c
	says "help $c: usage" "^usage: simrun $c"
done
run 0 '-version' -version
says '-version: names it' '^simrun [0-9]+\.[0-9]+'
run 0 '--version' --version

# ---- programs that cannot be started ----
run 127 'unknown program' no-such-program
one_line 'unknown program'
says 'unknown program: is named' '^simrun: no-such-program: not found in PATH' err
run 127 'missing file' ./no-such-file
echo 'echo hi' >script.sh
run 127 'file of this directory' script.sh
says 'file of this directory: how to name it' 'write \./script\.sh' err
rm script.sh
echo 'echo hi' >not-executable
run 126 'file that may not be executed' ./not-executable
one_line 'file that may not be executed'
run 126 'directory' /tmp
run 125 'replay of a missing folder' replay nowhere
one_line 'replay of a missing folder'

# ---- start works without the simulator ----
run 0 'start' start n1 -- sh -c 'echo $SIMRUN_NODE,$SIMRUN_IP'
equal 'start sets the node' "$(cat out)" 'n1,'
run 0 'start -ip' start n-2.x -ip 10.0.0.2 sh -c 'echo $SIMRUN_NODE,$SIMRUN_IP'
equal 'start -ip sets the address' "$(cat out)" 'n-2.x,10.0.0.2'
run 0 'start -ip first' start -ip fd00::1 n3 -- sh -c 'echo $SIMRUN_NODE,$SIMRUN_IP'
equal 'start -ip may come first' "$(cat out)" 'n3,fd00::1'
run 7 'start passes the status' start n1 -- sh -c 'exit 7'
run 127 'start of an unknown program' start n1 -- no-such-program
run 126 'start of a file that may not be executed' start n1 -- ./not-executable

run 0 'syscalls' syscalls
says 'syscalls: has openat' 'openat'
run 0 'faults' faults
says 'faults: has partition' '^ *partition'

"$simrun" doctor >out 2>err
status=$?
says 'doctor: a line a check' '^(OK|FAIL) +seccomp'
if grep -q ^FAIL out; then
	equal 'doctor: a failure is 125' $status 125
	says 'doctor: says what to do' 'to do: '
else
	equal 'doctor: all is well: exit status 0' $status 0
fi

if ! "$simrun" -q -seed 1 /bin/true >out 2>&1; then
	skip 'runs' "simrun cannot run /bin/true here: $(tail -n 1 out)"
	rm -rf .simrun
	done_testing
fi

# ---- one run ----
run 0 'a program that passes' -seed 7 /bin/true
empty 'a passing run leaves nothing' "$([ -e .simrun ] && echo left)"
says 'a passing run: verdict' '^PASS seed 7 '
equal 'the hash ends the output' "$(tail -n 1 out | grep -cE '^determinism hash [0-9a-f]{16} over [0-9]+ host calls$')" 1
run 0 'output passes' -seed 7 sh -c 'echo to-out; echo to-err >&2'
says 'standard output passes' '^to-out$'
says 'standard error passes' '^to-err$' err
run 0 '-q' -q -seed 7 sh -c 'echo to-out; echo to-err >&2'
silent '-q: no output' to-out
silent_or_empty '-q: no errors' to-err err
run 0 '-v' -v -seed 7 sh -c 'echo to-out; echo to-err >&2'
says '-v: time and node' '^[0-9]+\.[0-9]{6}s driver \| to-out$' err
says '-v: errors too' '^[0-9]+\.[0-9]{6}s driver \| to-err$' err
# A file's time is of the same clock in both runs, however shortly before the first it was written.
for i in 1 2 3 4 5 6 7 8; do
	echo "$i" >just-written
	run 0 "a file written right before ($i)" -seed 7 -check stat -c %y just-written
done
run 0 'virtual sleep' -seed 7 -timeout 60s sleep 100000
says 'virtual sleep: takes virtual time' '^PASS seed 7  100[0-9]{3}\.'

# ---- a failing run ----
run 1 'a program that fails' -seed 9 sh -c 'echo hello; exit 3'
failed_with 'a failing run: verdict, class' '^exit: '
says 'a failing run: how to repeat it' '^reproduce: .*simrun -seed 9 (-epoch [^ ]+ )?-- sh -c '
says 'a failing run: its folder' '\.simrun/seed-9$'
for f in run.json plan.json trace.jsonl result.json output/driver; do
	equal "run folder: $f" "$([ -f .simrun/seed-9/$f ] && echo there)" there
done
equal 'run folder: output' "$(cat .simrun/seed-9/output/driver)" hello
equal 'run folder: nothing unfinished' "$(ls -A -I .gitignore -I '.inputs-*' .simrun)" seed-9
repro=$(sed -n 's/^reproduce: //p' out)
hash=$(tail -n 1 out)
eval "$repro" >again 2>/dev/null </dev/null
equal 'the printed command repeats the run' "$(tail -n 1 again)" "$hash"
run 1 'replay' replay seed-9
equal 'replay: same hash' "$(tail -n 1 out)" "$hash"
says 'replay: says that it is the same' '^the same run as recorded$'
run 1 'replay of a path' replay .simrun/seed-9/
run 1 'replay of a number' replay 9
mkdir elsewhere
(cd elsewhere && "$simrun" replay ../.simrun/seed-9 >../out 2>../err </dev/null)
equal 'replay from another directory: exit status' $? 1
equal 'replay from another directory: same hash' "$(tail -n 1 out)" "$hash"
run 1 'replay -trace' replay seed-9 -trace calls:t.jsonl
says 'replay -trace: has calls' '"type":"call"' t.jsonl
rm -rf .simrun

# ---- a run does not see the folders of earlier ones ----
mkdir empty
for at in "$PWD/empty" /else/where; do
	for n in 1 2 3; do
		[ $n = 3 ] && again=(replay seed-9) || again=(-seed 9 -at "$at" sh -c 'ls -alRi; exit 1')
		(cd empty && "$simrun" "${again[@]}" >../out 2>../err </dev/null)
		equal "run $n beside run folders, -at $at: exit status" $? 1
		[ $n = 1 ] && hash=$(tail -n 1 out)
		equal "run $n beside run folders, -at $at: same hash" "$(tail -n 1 out)" "$hash"
	done
	rm -rf empty/.simrun
done

# ---- a program that the kernel refuses ----
printf '#!/bin/sh\r\ntrue\r\n' >crlf.sh
echo true >plain.sh
chmod +x crlf.sh plain.sh
run 1 'a script with CR LF' ./crlf.sh
says 'a script with CR LF: a hint' '^hint: ./crlf.sh cannot be executed: its interpreter .* CR LF$'
run 1 'a script without #!' hunt -runs 1 ./plain.sh
says 'a script without #!: a hint' '^hint: ./plain.sh cannot be executed: .* no #! line$'
run 1 'a shell that runs such a script' sh -c './plain.sh; false'
silent 'a shell that runs such a script: no hint' 'cannot be executed'
rm -r crlf.sh plain.sh .simrun/hunt-1-1 .simrun/seed-1

# ---- what changes outside meanwhile can be kept out ----
vm=/tmp/hsperfdata_$(id -un)
made=
[ -e "$vm" ] || { mkdir "$vm" && made=1; }
echo counters >"$vm/$$" # as a Java VM outside
mkdir busy busy/below
run 0 '-hide' -hide busy/below/ -hide busy/later -hide elsewhere sh -c 'ls -A busy; ls -d "$0" elsewhere; :' "$vm"
equal '-hide, and the state of Java VMs: nothing to be seen' "$(grep -vc '^PASS\|hash' out) $(grep -c 'No such file' err)" '0 2'
run 129 '-hide: a directory that the run takes place in' -hide .. true
says '-hide: says why not' "the run's working directory is" err
rm -r "${vm:?}/$$" busy
[ -z "$made" ] || rmdir "$vm"

# ---- a changed binary ----
cp /bin/sh ./mysh
run 0 '-keep' -keep -seed 5 ./mysh -c 'echo kept'
equal '-keep: folder' "$(ls -I 'earlier-*' .simrun)" seed-5
printf 'x' >>mysh
"$simrun" replay seed-5 >out 2>err </dev/null
says 'replay: a changed binary is named by its digest' 'mysh has changed: its digest was [0-9a-f]+ and is now [0-9a-f]+' err
rm -rf .simrun mysh

# ---- environment ----
OUTSIDE=1 run 0 'environment' -seed 7 env
silent 'environment: nothing passes by itself' '^OUTSIDE='
says 'environment: TZ' '^TZ=UTC$'
says 'environment: LANG' '^LANG=C\.UTF-8$'
says 'environment: TERM' '^TERM=dumb$'
hash=$(tail -n 1 out)
LONG=$(printf '%2000s' x) run 0 'longer environment' -seed 7 env
equal 'a longer environment outside changes nothing' "$(tail -n 1 out)" "$hash"
OUTSIDE='a b' run 0 '-env' -seed 7 -env OUTSIDE -env GIVEN=1 env
says '-env: of the caller' '^OUTSIDE=a b$'
says '-env: a value' '^GIVEN=1$'
run 0 '-epoch' -seed 7 -epoch 2031-05-06 date +%F
says '-epoch: the date' '^2031-05-06$'
run 0 '-cpus' -seed 7 -cpus 5 nproc
says '-cpus: what guests see' '^5$'
run 0 '-at' -seed 7 -at /somewhere/else pwd
says '-at: where guests are' '^/somewhere/else$'
at_hash=$(tail -n 1 out)
(cd elsewhere && "$simrun" -seed 7 -at /somewhere/else pwd >../out 2>../err </dev/null)
equal '-at: a run does not depend on the directory' "$(tail -n 1 out)" "$at_hash"

# ---- JSON ----
run 0 '-json FILE' -seeds 1-3 -json j sh -c :
equal '-json: a line a seed' "$(wc -l <j)" 3
cat >check.py <<'PY'
import json, sys
for line in open(sys.argv[1]):
    o = json.loads(line)
    types = dict(seed=int, verdict=str, **{"class": str}, message=str, virtual_ns=int, real_ms=int, host_calls=int,
                 determinism_hash=str, sched=str, warnings=list)
    for k, t in types.items():
        assert isinstance(o[k], t), (k, o)
    assert len(o["determinism_hash"]) == 16 and o["host_calls"] > 0
    print(o["seed"], o["verdict"], o["class"] or "-", o["determinism_hash"], o["sched"])
PY
equal '-json: its members' "$(python3 check.py j 2>&1 | awk '{ print $1 $2 $3 $5 }' | paste -sd' ')" \
	'1pass-sticky 2pass-pct 3pass-pct'
equal 'seeds differ' "$(python3 check.py j | awk '{ print $4 }' | sort -u | wc -l)" 3
run 1 '-json -' -sched fifo -json - -seed 4 sh -c 'echo noise; exit 1'
equal '-json -: standard output is JSON alone' "$(python3 check.py out 2>&1 | awk '{ print $1, $2, $3, $5 }')" '4 fail exit fifo'
run 125 '-json into nowhere' -json /no/such/dir/j true
if [ -e /dev/full ]; then run 125 '-json on a full disk' -json /dev/full -seed 1 true; fi
rm -rf .simrun

# ---- check ----
run 0 '-check' -seeds 1-3 -check sh -c 'od -An -N8 -tx1 /dev/urandom; sleep 5; date'
run 0 '-check of one' -seed 3 -check sh -c 'sleep 5; date'
says '-check: says that it compared' 'two runs, no difference'
# A file that changes under the run, faster than runs follow each other.
(i=0; while :; do i=$((i + 1)); printf '%09d\n' $i 1<>leak; done) &
leaker=$!
await $leaker test -s leak
run 3 '-check with a leak' -seed 3 -check sh -c 'read x <leak; sleep 1; echo "$x" | wc'
says '-check with a leak: the command repeats the check' '^reproduce: .* -seed 3 -check (-epoch [^ ]+ )?-- '
says '-check with a leak: the class' '^FAIL seed 3 .* nondeterminism: '
says '-check with a leak: the call' 'host call [0-9]+: .*driver pid [0-9]+ .*read.* vs .*read.*, after .*'
kill $leaker
wait $leaker 2>/dev/null
# The sleep gets host randomness from its first getrandom (malloc's; the shell has made one), behind more than a window of calls.
run 3 '-check with a call served by the host' -seed 3 -check -debug-leak 2 \
	sh -c 'i=0; while [ $i -lt 5000 ]; do i=$((i+1)); test -e x; done; /bin/true; sleep 1; /bin/true'
says '-check with a call served by the host: the call' 'host call 5[0-9]{3}: [0-9.]+s driver pid [0-9]+ tid [0-9]+ \(sleep\) (getrandom\(.*\) = 8) vs .* \1 with other bytes, after .* driver pid'
rm -rf .simrun

# ---- limits and signals ----
run 124 '-timeout' -timeout 1s -seed 1 sh -c 'while :; do :; done'
says '-timeout: verdict' '^TIMEOUT seed 1 '
run 1 'deadlock' -seed 1 sh -c 'kill -STOP $$'
failed_with 'deadlock: class' '^deadlock: '
${CC:-gcc} -g -D_GNU_SOURCE -pthread -I"$top/tests/guest/programs" -o idle "$top/tests/guest/programs/thread/thread_idle.c"
run 1 'deadlock after a long wait' -seed 1 ./idle deadlock
says 'deadlock after a long wait: backtrace' '#[0-9].* forgotten'
rm idle
rm -rf .simrun

left() { # what is left of a command: processes of its session, files, mounts
	local n=0
	while pgrep -s "$1" >/dev/null && [ $n -lt 300 ]; do sleep 0.1; n=$((n + 1)); done
	pgrep -s "$1" -a
	pgrep -f "sleep $mark\$" -a
	ls -A -I .gitignore .simrun 2>/dev/null
	grep -c "$work" /proc/self/mountinfo | grep -v '^0$'
}
# Busy in virtual time for ever: the run ends by the signal alone.
mark=7$$ # which sleeps are ours
busy="while :; do sleep $mark; done"
for sig in INT TERM; do
	setsid "$simrun" -seeds 1-4 -j 2 sh -c "$busy" >out 2>err </dev/null &
	pid=$!
	await $pid pgrep -xf "sh -c $busy" >/dev/null
	# A shell makes its background children ignore SIGINT; simrun takes it all the same.
	kill -$sig $pid
	wait $pid
	equal "SIG$sig ends it" $? $((128 + $(kill -l $sig)))
	says "SIG$sig: reports what is done" '^interrupted: 0 of 4 seeds'
	clean "SIG$sig: nothing is left" "$(left $pid)"
done
setsid "$simrun" -seeds 1-4 -j 2 sh -c "$busy" >out 2>err </dev/null &
pid=$!
await $pid pgrep -xf "sh -c $busy" >/dev/null
kill -KILL $pid
wait $pid 2>/dev/null
clean 'SIGKILL: nothing is left' "$(left $pid)"
if [ "$(id -u)" = 0 ]; then
	"$simrun" -faults none setpriv --reuid 65534 --regid 65534 --clear-groups \
		sh -c 'echo up; while :; do cat /etc/passwd >/dev/null; done' >other-user 2>&1 &
	pid=$!
	until grep -q up other-user || ! kill -0 $pid; do sleep 0.1; done
	supervisor=$(pgrep -x -P $pid simrun)
	kill -KILL $pid
	wait $pid 2>/dev/null
	for _ in $(seq 100); do ps -o stat= -p "$supervisor" | grep -q '^[^Z]' || break; sleep 0.1; done
	clean 'SIGKILL after a guest changed its user: the supervisor ends' "$(ps -o stat= -p "$supervisor" | grep '^[^Z]')"
fi

# ---- names ----
mkdir bin
printf '#!/bin/sh\necho I am a program\n' >bin/doctor
chmod +x bin/doctor
PATH=$PWD/bin:$PATH run 0 "a program named like a command" -seed 1 -- doctor
says 'a program named like a command, after --' '^I am a program$'
PATH=$PWD/bin:$PATH run 0 "a program named like a command, first" -- doctor
says 'a program named like a command, after -- alone' '^I am a program$'

# ---- init ----
run 0 'init' init
run 129 'init: what is there stays' init
says 'init: says so' "'simrun.json' already exists" err
run 0 'init: to a file of another name' init other.json
clean 'init: the same' "$(cmp simrun.json other.json && "$simrun" init - | cmp - other.json)"
# As it is, and with all comments taken as members, it is read; what fails is that there is no such program.
run 1 'init: is a configuration' -c simrun.json -seed 1
failed_with 'init: its workload is started' 'client exited with status 127'
sed 's,^\( *\)// ",\1",' simrun.json >full.json
equal 'init: every member is there' "$(grep -c '^ *"' full.json)" 33
run 2 'init: its comments are members' -c full.json -seed 1 true
says 'init: that a setup is waited for' 'setup was not complete'
printf '{ // "one": "two"\n"env": {"A": "http://x\\"//y"}, // and\n"ops": 0}\n' >bad.json
run 129 'a comment does not move a mistake' -c bad.json true
says 'its line' 'bad.json:3: ops: ' err
printf '{"nodes": [{"name": "n2"},\n{"name": "n",\n"count": 3}]}\n' >bad.json
run 129 'count: a name that is taken' -c bad.json true
says 'count: which' "bad.json:3: nodes\[1\]\.count: two programs are named 'n2'" err
rm -f ./*.json

# ---- the dynamic linker's stopwatch, which runs only for who asks ----
run 0 'statistics of the dynamic linker' -v -check -env LD_DEBUG=statistics /bin/true
cat out err >both
says 'they are of the virtual clock' 'total startup time in dynamic loader: [1-9][0-9]{3,5} cycles' both

# ---- mounts ----
# A chroot that somebody prepared: mounts below one that the view does not show.
if [ "$(id -u)" = 0 ] && unshare -m true 2>/dev/null; then
	mkdir -p jail/sys
	unshare -m sh -c 'mount -t sysfs sys jail/sys && mount -t tmpfs tmp jail/sys/fs && mkdir jail/sys/fs/x &&
		mount -t tmpfs tmp jail/sys/fs/x && exec "$0" -q -seed 1 ls jail' "$simrun" >out 2>err
	equal 'mounts below a sysfs elsewhere' "$? $(grep -c ^PASS out)" '0 1'
else
	skip 'mounts below a sysfs elsewhere' 'needs root and a mount namespace'
fi

run 1 '-env-all' -seed 81 -env-all false
equal '-env-all: only its owner can read run.json' "$(stat -c %a .simrun/seed-81/run.json)" 600
run 1 'a rename between two mounts' perl -e 'open F, ">/dev/shm/a"; exit !rename "/dev/shm/a", "a"'
says 'EXDEV gets a hint' '^hint: a rename or link failed with EXDEV'

done_testing
