#!/usr/bin/env bash
# The parts of tests/host/arm/run.sh that run on the Arm machine. Their programs and stored runs are in /vm/with.
# shellcheck disable=SC2317 # the parts are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out time_limit=3600
tap_skips_refusals=false
cp -r /vm/with/. .

part_doctor() {
	local source
	answers 0 'doctor calls the port experimental' 'experimental.*only under emulation' simrun doctor
	for source in counter random cpu-id pointers; do
		says "doctor: $source repeats" "^OK +$source "
	done
	{ "$top/build/read_sources" pacga; "$top/build/read_sources" pacga; } | tr ' ' '\n' >native
	equal 'without simrun, no source passes that test' "$(wc -l <native) $(grep '^=' native | sort | uniq -d | wc -l)" '8 0'
}

part_waits() {
	answers 2 'a busy wait has no verdict' 'is in a busy wait' simrun -timeout 2m ./loops spin
	says 'with its location' 'spin.*loops\.c:[0-9]+'
	answers 124 'a busy wait with side effects ends at the limit' 'cannot preempt it' simrun -timeout 30s ./loops count
	says 'with its location' 'count.*loops\.c:[0-9]+'
	succeeds 'a computation whose registers recur is no busy wait' simrun ./loops compute
}

refuses() { # WHAT ARGUMENTS...
	answers 125 "$1 is refused" "$1 is not supported on aarch64" simrun "${@:2}"
}

part_refusals() {
	refuses -preempt -preempt light true
	refuses -preempt hunt -j 1 -runs 2 -preempt light true
	refuses '-switch in native code' -switch at=spin,file=loops true
	refuses '-switch at=access' -switch at=access,data=4096 true
	refuses '-thread-profile deep' -thread-profile deep true
	answers 0 '-switch auto says what it leaves out' 'no switches in native code' simrun -keep -switch auto true
	refuses -gdb replay -gdb driver .simrun/*/
	answers 125 'a switch at a native function is refused' '-switch in native code is not supported' simrun -switch at=main true
	answers 0 'coverage edges get a warning' 'coverage edges are not counted' simrun ./guards
	answers 0 'a hunt says what it left out' 'switches in native code.*not supported' simrun hunt -fault-counts -j 1 -runs 6 ./thread_create_join
}

part_pins() {
	answers 125 'a run from x86 does not replay' "recorded on 'x86_64'" simrun replay x86-run
	answers 1 'a pin from x86, at a syscall that Arm lacks, still fails' 'No space left' simrun retest -j 1 -runs 2 x86.pin.json
}

last_find() { sed -n 's/^ *reproduce: simrun replay //p' "$out_file" | tail -n 1; }

finds() { # NAME REGEX ARGUMENTS...
	answers 1 "$1: the hunt finds the bug" "$2" simrun hunt -j 1 -seed 1 -runs 100 -shrink 0 -until-fail "${@:3}"
	answers 1 "$1: the find replays" "$2" simrun replay "$(last_find)"
}

part_readme() {
	cp "$top/examples/first/commit.sh" .
	finds commit.sh 'a committed row is lost' ./commit.sh
}

part_shop() {
	cp "$top"/examples/production-bug/* .
	finds shop 'ERROR oversold' -c simrun.json -dependency redis ./test.sh
}

repeats() { # NAME COMMAND...
	local first
	answers 0 "$1 runs" '^seen ' simrun -seed 1 -timeout 30m "${@:2}"
	first=$(hash_line)
	answers 0 "$1 runs under load" '^seen ' env LOAD_NICE=5 "$top/tests/lib/load.sh" simrun -seed 1 -timeout 30m "${@:2}"
	equal "$1 repeats its hash" "$(hash_line)" "$first"
}

part_go() { repeats Go ./repeat; }
part_java() { repeats Java java -cp . Repeat; }
part_node() { repeats Node.js node -e 'require("fs").stat(".", () => console.log("seen", Math.random(), process.hrtime()))'; }

part_python() {
	repeats Python python3 -c 'import os, threading, time
threading.Thread(target=print, args=("seen", os.urandom(8), hash("a"), time.time())).start()'
	answers 1 'Python has switch points' 'a deposit was lost' simrun -switch at=account.py:15 python3 "$top/tests/threads/python/account.py"
}

part_sources() { succeeds 'each source repeats, also in a thread and after an exec' simrun -check ./sources; }
part_carriers() { succeeds "registers survive a container's filter" ./confine simrun -sandbox plain ./registers; }

part_snapshots() {
	succeeds 'registers survive snapshots' env SIMRUN_DEBUG_SNAPSHOTS="4,1,$work/branches" "$top/build/simrun-debug" ./registers
	says 'branches equal the straight run' '^same [1-9][0-9]* [1-9]' "$work/branches"
}

part_stacks() {
	answers 1 'code that signs return addresses has all its frames' '#[0-9]+ .* main.* in crash\.c:' simrun ./crash
	answers 1 'a Go hang is recognised, with its line' 'main\.main.*stuck\.go:14' simrun -timeout 5m ./stuck
	says 'a goroutine without a thread has its line' 'main\.receive.*stuck\.go:6'
	answers 1 'a Python deadlock has its line' 'deadlock in transfer \(stuck\.py:11\)' \
		simrun python3 -S "$top/tests/threads/python/stuck.py" twice
}

part_jvm() {
	local sale
	sale=$(grep -nF -m 1 'tickets--' "$top/tests/threads/java/races/CheckAct.java" | cut -d: -f1)
	answers 1 'a Java deadlock has its line' 'deadlock in Deadlocks\.route \(Deadlocks\.java:[0-9]+\)' \
		simrun -timeout 30m java -cp classes Deadlocks always
	answers 1 'Java has switch points' 'sold twice' simrun -timeout 30m -switch "at=CheckAct.java:$sale" java -cp classes CheckAct
}

part_flaky() {
	local found
	echo ': >ready & sleep 0.01; [ -e ready ] || { echo the job is late; exit 1; }' >test.sh
	answers 1 'flaky finds a failure' 'the job is late' simrun flaky -j 1 -runs 30 -shrink 0 -until-fail sh test.sh
	found=$(last_find)
	exits 0 'its find is packed' simrun pack -o find.tar.zst "$found"
	exits 0 'and pinned' simrun pin "$found" find.pin.json
	answers 1 'the pin fails' 'the job is late' simrun retest -j 1 -runs 2 find.pin.json
	rm test.sh
	answers 1 'the archive replays without the test' 'the job is late' simrun replay find.tar.zst
}

part_sdks() {
	answers 1 'the C SDK reports a property' '^FAIL.*has an argument' simrun ./property
	answers 1 'the Go SDK reports a property' '^FAIL.*has an argument' simrun ./property-go
	fails_with 'the Python SDK records a history, and the checker rejects it' 'not linearizable' \
		simrun -model kv -env "PYTHONPATH=$top/sdk/python/src" python3 -S -c 'import simrun
simrun.put(1, "x", "new").ok()
simrun.get(2, "x").ok("")'
}

# The programs are cross-compiled, so make must take them as they are (-o). Without ASLR, QEMU translates each tool only once.
part_packages() {
	ldconfig
	exits 0 'the package and the archive are built' setarch -R make -s -C "$top" DISTDIR="$PWD" \
		-o build/simrun -o build/relocatable/simrun -o build/sdk/libsimrun.a -o build/write-schema deb bindist
	answers 0 'the package is for Arm' '^Architecture: arm64' dpkg-deb --field simrun_*_arm64.deb
	says 'and names its libraries' '^Depends: .*libseccomp2'
	dpkg-deb --extract simrun_*_arm64.deb deb
	answers 0 "the package's simrun runs" '^PASS' deb/usr/bin/simrun true
	tar -xf simrun-*-linux-aarch64.tar.gz
	answers 0 "the archive's simrun runs" '^PASS' simrun-*/bin/simrun true
}

for part; do
	"part_$part"
	[ $? != 127 ] || not_ok "$part" 'unknown part'
done
done_testing
