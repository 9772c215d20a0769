#!/usr/bin/env bash
# simrun replay -gdb, driven by a real gdb in batch mode. `more` has threads, Ctrl-C and other programs.
# `long` has the Go server and more seeds with -preempt.
# shellcheck disable=SC2016 # $1 and the like are gdb's
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires 'gdb sessions' gdb
here=$top/tests/commands/gdb
cd "$work" && mkdir tmp || exit 1
for program in server awkward; do
	${CC:-gcc} -O0 -g -D_GNU_SOURCE -pthread -o $program "$here/$program.c" || exit 1
done
# Symbols of libc would take most of gdb's time.
export GDB="gdb -nx -batch -iex 'set debug-file-directory /nonexistent' -x script"
as_user=()
in_loader='^#0 .* from .*/ld-linux'
at_start='^(No more reverse-execution history|Reached end of recorded history)'

line() { # FILE MARK: prints the number of the marked line
	grep -n "$2" "$here/$1" | cut -d: -f1
}

record() { # SEED ARGS...
	"${as_user[@]}" "$simrun" -keep -seed "$@" >recorded 2>&1
	[ -e ".simrun/seed-$1/run.json" ] || not_ok "recording seed $1" <recorded
}

# debug NAME STATUS ARGS...: gdb's commands are on standard input. The session must end with this exit status.
debug() {
	local status
	name=$1
	cat >script
	TMPDIR=$work/tmp timeout -k 5 120 "${as_user[@]}" "$simrun" replay "${@:3}" >out 2>&1 </dev/null
	status=$?
	if [ $status = "$2" ]; then ok "$name: exit status $2"; else not_ok "$name: exit status $status, expected $2" <out; fi
}

# shows WHAT REGEX...: the last session printed matching lines, in this order.
shows() {
	local what=$1 text
	shift
	while IFS= read -r text; do
		[ $# = 0 ] || ! [[ $text =~ $1 ]] || shift
	done <out
	if [ $# = 0 ]; then ok "$name: $what"; else not_ok "$name: $what" "no line matches '$1' in: $(sed '/^trace:/q' out)"; fi
}

unchanged() {
	shows 'the run is unchanged' '^the same run as recorded'
}

# The server crashes after the requests 1 to 3, and is back for request 5.
cluster() { # SEED SERVER
	record "$1" -fault crash:node=n1,at=0.35s,downtime=0.1s -fault pause:node=n2,at=0.15s,for=0.1s \
		sh -c "SIMRUN_NODE=n1 $2 7001 & SIMRUN_NODE=n2 ./server 7002 & ./server 7002 8 & ./server 7001 8"
}

forwards() {
	debug 'forwards' 0 seed-1 -gdb n1 -gdb-start <<-END
		backtrace
		break server.c:$(line server.c 'handle: clock')
		continue
		backtrace
		info threads
		info sharedlibrary
		next
		step
		finish
		print handled
		delete
		watch total
		continue
		delete
		watch received
		continue
		delete
		break add if amount == 6
		continue
		continue
		monitor when
		print total
		delete
		handle SIGUSR1 stop
		continue
		stepi
		continue
		continue
	END
	shows 'the first instruction' "$in_loader"
	shows 'a breakpoint and a backtrace' 'Breakpoint 1, handle \(fd=4\)' '^#1 .* in serve '
	shows 'threads' '^  1 +Thread .* "server" \(waits for .*futex' '^\* 2 +Thread .* "a<b&\?c" \(runnable\) +handle'
	shows 'libraries' '^0x.* Yes .*/libc\.so'
	shows 'next, step and finish' 'sum = add\(received\)' '^add \(amount=1\)' 'Value returned is \$1 = 1$'
	shows 'a thread-local variable' '^\$2 = 1$'
	shows 'a watchpoint' '^Old value = 1$' '^New value = 3$' '^add \(amount=2\)'
	shows 'a watchpoint on what a syscall writes' '^Old value = 2$' '^New value = 3$' 'read'
	shows 'through a crash and a restart' 'received signal SIGKILL' 'Breakpoint 4, add \(amount=6\)' '^n1:[0-9]+ at 0\.6' '^\$3 = 5$'
	shows 'a signal' 'received signal SIGUSR1' '^on_signal ' 'received signal SIGTERM' 'terminated with signal SIGTERM'
	unchanged
}

backwards() {
	debug 'backwards' 0 seed-1 -gdb n1 <<-END
		break add
		reverse-continue
		reverse-continue
		print total
		reverse-finish
		reverse-next
		reverse-next
		reverse-stepi
		delete
		watch total
		reverse-continue
		delete
		break add if amount == 2
		reverse-continue
		delete
		watch received
		reverse-continue
		delete
		reverse-continue
		backtrace
		break add
		continue
	END
	shows 'to a breakpoint that is new' 'Breakpoint 1, add \(amount=8\)' 'Breakpoint 1, add \(amount=7\)' '^\$1 = 11$'
	# From the middle of a line, gdb 13 first goes back to its start. gdb 16 goes to the line before it.
	local line_start=()
	[[ $(gdb --version | head -n 1) != *' 13.'* ]] || line_start=('sum = add')
	shows 'reverse-finish and reverse-next' 'sum = add\(received\)' "${line_start[@]}" 'handle: clock' 'read\(fd'
	shows 'to before a store' '^Old value = 11$' '^New value = 5$' 'add \(amount=6\)' 'add: store'
	shows 'to before the crash' 'Breakpoint 3, add \(amount=2\)'
	shows 'to before a syscall that writes' '^Old value = 2$' '^New value = 1$' ' in (read|\?\?) .*/libc'
	shows 'to the start, and forwards again' "$at_start" "$in_loader" 'add \(amount=1\)'
	unchanged
}

writes() {
	debug 'writes' 0 seed-1 -gdb n1 -until 0.25s <<-'END'
		break add
		continue
		python
		for command in "set var total = 9", "set $rbx = 9":
		    try:
		        gdb.execute(command)
		    except gdb.error:
		        print("refused", flush=True)
		end
		delete
		print add(100)
		print (int)dprintf(1, "from the guest\n")
		next
		print total
		detach
	END
	shows 'are refused' 'cannot change memory or registers' '^refused' 'cannot change memory or registers' '^refused'
	shows 'of a function call are undone' '^\$1 = 103$' '^from the guest' 'to undo' '^\$3 = 6$'
	unchanged
	debug 'quitting early' 0 seed-1 -gdb n1 -until 0.15s <<<$'break add\ncontinue'
	shows 'the replay stops there' '^STOPPED seed 1  0\.2'
}

tour() {
	record 2 -faults none ./awkward tour
	debug 'patched code' 0 seed-2 -gdb driver -gdb-start <<-END
		break tour
		continue
		next 2
		step
		next
		next
		next 2
		watch block[40000]
		continue
		reverse-continue
		delete
		next 3
		watch flag
		reverse-continue
		delete
		continue
		detach
	END
	shows 'steps over RDTSC' '^read_tsc ' '^[0-9]+[[:space:]]+}' 'clock_gettime\(CLOCK_REALTIME' 'tour: fill'
	shows 'a string instruction is one store' "^New value = 7" "^New value = 0" 'tour: fill'
	shows 'a spin loop and a handled fault' 'tour: joined' '^New value = 0' 'set_flag' 'received signal SIGSEGV'
	unchanged
}

# Every store is reported once, also where simrun switches threads by single-stepping, trampolines or debug registers.
races() { # SEED OPTION...
	record "$@" -faults none ./awkward races
	debug "${*:2}, seed $1" 0 "seed-$1" -gdb driver -gdb-start <<-END
		break awkward.c:$(line awkward.c 'increment: store')
		ignore 1 1000
		watch counter
		ignore 2 1000
		break awkward.c:$(line awkward.c 'raise(SIGTRAP)')
		continue
		info breakpoints
		delete
		watch counter
		reverse-continue
		stepi
		delete
		stepi 100
		detach
	END
	shows 'every hit' 'already hit 120 times'
	shows 'back to the last store' '^Old value' 'increment: store' '^Old value'
	unchanged
}

# The thread is held at the breakpoint itself, and then just before it, where one trampoline holds both instructions.
switches() {
	local store offset
	store=$(line awkward.c 'increment: store')
	offset=$(gdb -nx -batch -ex "info line awkward.c:$store" awkward | sed -E 's/.*starts at [^<]*<increment\+([0-9]+)>.*/\1/')
	races 11 -switch "at=increment+$offset,pass=3,hold=1ms"
	races 12 -switch "at=increment+$((offset - 4)),pass=3,hold=1ms"
}

interrupt() { # MODE
	debug "Ctrl-C in a loop ($1)" 0 "seed-$2" -gdb driver -gdb-start -timeout 1 <<-'END'
		break usleep
		continue
		delete
		shell (until grep -q 'the loop runs$' out; do kill -0 $PPID || exit; sleep 0.05; done; sleep 0.5; kill -INT $PPID) &
		continue
		backtrace
		print counter > 0
	END
	shows 'stops the process' 'received signal SIGINT' ' main \(' '^\$1 = 1$' '^STOPPED'
}

programs() {
	record 5 -faults none sh -c 'cp awkward /tmp/copy; SIMRUN_NODE=n1 sh -c "exec /tmp/copy tour"'
	debug 'exec' 0 seed-5 -gdb n1 -gdb-start <<-'END'
		set sysroot target:
		set breakpoint pending on
		break tour
		continue
		reverse-continue
		backtrace
	END
	shows 'is followed' 'is executing new program: .*/tmp/copy' 'Breakpoint 1, tour' "$at_start" "$in_loader"
	debug 'a program that only the sandbox has' 0 seed-5 -gdb n1 -until 'exec /tmp/copy' <<<$'break tour\ncontinue'
	shows 'has symbols' 'Breakpoint 1, tour'
	GDB=/nonexistent debug 'without gdb' 125 seed-1 -gdb n1 </dev/null
	shows 'it is said' 'gdb could not be run'
	debug '-gdb-start alone' 129 seed-1 -gdb-start </dev/null
}

ordinary_user() {
	[ "$(id -u)" = 0 ] || return 0
	cp "$simrun" simrun && chown -R 65534:65534 . || exit 1
	local simrun=$work/simrun as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups env "HOME=$work")
	cluster 6 ./server
	debug 'an ordinary user' 0 seed-6 -gdb n1 <<<$'watch total\nreverse-continue\nnext'
	shows 'goes back and forth' '^Old value = 26$' '^New value = 18$' '^New value = 26$'
	unchanged
}

go_server() {
	have 'a Go server' go || return 0
	CGO_ENABLED=0 go build -gcflags='-N -l' -o goserver "$here/server.go" || exit 1
	cluster 7 ./goserver
	debug 'Go' 0 seed-7 -gdb n1 -gdb-start <<-END
		handle SIGKILL SIGTERM nostop
		break server.go:$(line server.go 'add: store') if amount == 6
		continue
		backtrace
		next
		print 'main.total'
		finish
		delete
		watch 'main.total'
		continue
		reverse-continue
		reverse-continue
		delete
		break server.go:$(line server.go 'add: store') if amount == 2
		reverse-continue
		delete
		continue
	END
	shows 'forwards' 'Breakpoint 1, main.add \(amount=6' '^#1 .* main.handle' 'sum := total' '^\$1 = 11$' 'main.handle' '^New value = 18$'
	shows 'backwards' '^New value = 11$' '^New value = 5$' 'add: store' 'Breakpoint 3, main.add \(amount=2'
	unchanged
}

cluster 1 ./server
if [ "${1-}" = long ]; then
	go_server
	for seed in $(seq 22 24); do races "$seed" -preempt heavy; done
elif [ "${1-}" != more ]; then
	forwards
	backwards
	writes
else
	tour
	races 21 -preempt heavy
	switches
	record 3 -faults none -timeout 1 ./awkward sleep
	interrupt 'of syscalls' 3
	record 4 -faults none -timeout 1 ./awkward compute
	interrupt 'without syscalls' 4
	programs
	ordinary_user
fi
clean 'nothing is left' "$(ls -A tmp; pgrep -af "$work")"
done_testing
