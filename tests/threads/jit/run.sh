#!/usr/bin/env bash
# Watchpoint switches (tracer/watchpoints). TAP. `run.sh long` hunts a race between two workers of Node.js.
# `run.sh compilers` tests that the threads of JIT compilers run first.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out time_limit=
here=$top/tests/threads/jit

switches() {
	local at form address
	gcc -O2 -g -no-pie -pthread -o watched "$here/watched.c" || exit 1
	at=at=access,data=0x$(nm watched | sed -n 's/ . counter$//p')
	answers 0 'no switch, no race' '^PASS' simrun ./watched
	answers 1 'a hold after a read loses an update, twice alike' 'after access 7 to 0x.* at work' simrun -check -switch "$at,pass=7" ./watched
	answers 1 'it replays' 'after access 7 to' simrun replay seed-1
	answers 0 'a hold after a write loses none' '^PASS' simrun -check -switch "$at,pass=8" ./watched
	printf 'volatile long long counter; void add(void) { __asm__ volatile(ADD " %%0" : "+m"(counter) : "a"(1L)); }\n' >add.c
	sed 's/^volatile int counter;/#include "add.c"/; /const int seen/d; s/counter = seen + 1;/add();/' "$here/watched.c" >forms.c
	for form in '1 incq' '1 addq %%rax,' '1 subl $-1,' '0 lock incq'; do
		gcc -O2 -no-pie -pthread -DADD="\"${form#* }\"" -o form forms.c || exit 1
		address=0x$(nm form | sed -n 's/ . counter$//p')
		exits "${form%% *}" "a hold within ${form#* }" simrun -check -switch "at=access,data=$address,pass=3" ./form
		exits 0 'and with one CPU' simrun -cpus 1 -switch "at=access,data=$address,pass=3" ./form
	done
	answers 2 'accesses are counted exactly' 'the run had 16$' simrun -switch "$at,pass=99,thread=4" ./watched
	answers 129 'the address is required' 'must be given together' simrun -switch at=access ./watched
}

workers() {
	local hunt=(simrun hunt -q -j 1)
	have Node.js node || return 0
	answers 1 'Node.js: hunt finds the race' '^reproduce: ' "${hunt[@]}" -until-fail -runs 200 node "$here/counter.js"
	answers 1 'Node.js: the find replays' '^FAIL' simrun replay "$(sed -n 's/^reproduce: .* replay //p' ../out | head -n 1)"
	passes_runs 8 'Node.js: the correct twin passes 8 runs' "${hunt[@]}" -runs 8 node "$here/counter.js" fixed
}

compilers() {
	local policy mode name='C2 CompilerThread' sweep=(simrun -j 1 -faults none -seeds 1-6)
	gcc -O2 -pthread -o node "$here/compiler.c" || exit 1
	for policy in random sticky pct fifo; do
		succeeds "$policy: a compiler finishes before its caller continues" "${sweep[@]}" -sched $policy ./node "$name" works
	done
	exits 1 'another thread does not' "${sweep[@]}" ./node worker works
	for mode in calls yields polls; do
		succeeds "a compiler that $mode forever starves no thread" "${sweep[@]}" -sched random ./node "$name" $mode
	done
	succeeds 'a run is stored' simrun -seed 9 -faults none -keep -sched fifo ./node "$name" works
	drop_behaviours .simrun/seed-9 COMPILERS_FIRST
	capture simrun replay seed-9
	says 'without COMPILERS_FIRST, the policy alone decides' '^FAIL'
	# Bit 4 of V8's status says that the function is optimised. From V8 14 on, that is bit 3.
	have 'a hot function' node && succeeds 'Node.js compiles a hot function' "${sweep[@]}" node --no-use-osr --allow-natives-syntax -e '
		function mix(x) { return x * 31 + 1 | 0 }
		for (let i = 0; i < 1e5; i++) mix(i)
		process.exit(%GetOptimizationStatus(mix) & (parseInt(process.versions.v8) < 14 ? 16 : 8) ? 0 : 1)'
	have 'a small pool' node && succeeds 'a Worker of Node.js is no compiler' simrun -faults none -sched fifo node --v8-pool-size=1 -e '
		const {Worker} = require("worker_threads"), a = new Int32Array(new SharedArrayBuffer(8))
		const work = a => { Atomics.wait(a, 0, 0); for (let i = 0; i < 9; i++) require("fs").statSync("/"); a[1] = 1 }
		new Worker("(" + work + ")(require(\"worker_threads\").workerData)", {eval: true, workerData: a})
		setTimeout(() => { Atomics.notify(a, 0); process.exitCode = a[1] }, 500)'
	have 'a hot method' javac && javac -d . "$here/Hot.java" &&
		succeeds 'Java compiles a hot method' "${sweep[@]}" sh -c 'java -XX:+PrintCompilation Hot | grep "% *4 *Hot::main"'
}

case ${1-} in
compilers) compilers ;;
long) workers ;;
*) switches ;;
esac
done_testing
