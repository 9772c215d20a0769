#!/usr/bin/env bash
# Line coverage: -coverage, and what a hunt that passes says. "long" adds other languages and more variations.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
lines=$work/lines.info
cp "$here"/{paths.c,plugin.c,store.c,paths.go} .
gcc -O0 -g -o store store.c || exit 1
printf '#!/bin/sh\nSIMRUN_NODE=db ./store &\nsleep 1\n' >test.sh && chmod +x test.sh

# Prints "LINE COUNT" for one file of the tracefile.
counts() { # FILE
	sed -n "\|^SF:$PWD/$1\$|,/^end_of_record/s/^DA:\(.*\),/\1 /p" "$lines"
}

count_of() { # FILE TEXT
	counts "$1" | sed -n "s/^$(grep -nF -- "$2" "$1" | cut -d : -f 1) //p"
}

# -check repeats the run without coverage, and compares the hashes and the traces.
unchanged() { # NAME ARGUMENTS...
	answers 0 "the same run: $1" 'lines.info: [1-9][0-9]* of [0-9]+ source lines ran' \
		simrun -faults none -check -coverage "$lines" "${@:2}"
}

agrees_with_gcov() {
	local modes=(signals threads tsc library 1 2)
	mkdir gcov && gcc -O0 --coverage -pthread -o gcov/paths paths.c && gcov/paths "${modes[@]}" >/dev/null || exit 1
	gcov -t gcov/paths.gcda | awk -F : '$1 ~ /[0-9#]/ { print $2 + 0, $1 ~ /[0-9]/ }' >expected
	unchanged C ./paths "${modes[@]}"
	holds 'gcov has lines that ran, and others' "$(grep -c ' 1$' expected) > 50 && $(grep -c ' 0$' expected) > 10"
	# gcov counts a function's head and the labels of a switch. The instructions belong to the brackets instead.
	clean 'the lines agree with gcov' "$(counts paths.c | sort - expected | uniq -u | while read -r line count; do
		sed -n "${line}p" paths.c | grep -qE '^([{}]|(static|int) .*\)|\s*(case .*|default):)$' || echo "line $line: $count"
	done)"
	equal 'a library that is loaded later counts' "$(count_of plugin.c 'return state') $(count_of plugin.c 'return -state')" '1 0'
	equal 'no other file does' "$(grep -c '^SF:' "$lines")" 2
}

killed_node() {
	succeeds 'a node is killed' simrun -coverage "$lines" -fault crash:node=db,at=800ms,downtime=10s ./test.sh
	equal 'its last line counts, and the next one does not' \
		"$(count_of store.c 'of a killed node') $(count_of store.c 'the next one')" '1 0'
}

with_sdk() {
	printf '#include "simrun.h"\nint main(void) { simrun_setup_complete(); }\n' >user.c
	cp "$here"/../../../sdk/c/* . && gcc -g -pthread -o user user.c simrun*.c || exit 1
	unchanged 'with the C SDK' ./user
	equal "the SDK's files do not count" "$(grep '^SF:' "$lines")" "SF:$PWD/user.c"
}

namesakes() {
	local name
	for name in node java python3 sh; do
		cp paths "$name"
		answers 0 "a C program named $name is covered" 'lines.info: [1-9][0-9]* of' simrun -faults none -coverage "$lines" "./$name"
	done
}

passing_hunt() {
	local hunt=(hunt -runs 12 -faults crash ./test.sh)
	capture simrun hunt -v -runs 1 ./test.sh
	says '-v names the programs without coverage' '^no line coverage of dash \(interpreted\); sleep \(no line table\)$'
	exits 0 'a hunt passes' simrun hunt -fault-counts "${hunt[@]:1}"
	says 'it counts the lines' '^[0-9]+ of [0-9]+ source lines ran, 1 of them only under faults$'
	says 'it names a branch that never ran' '^  store.c:24  puts\("the log is'
	silent 'but no function that never ran, and no abort' 'no function that ran|nor this one|cannot seek'
	silent 'it leaves out what no user can change' 'no target that|start-up \(the first'
	says 'it suggests a command' '^next: simrun hunt -faults crash -for 10m ./test.sh$'
	says 'it lists what it did not test' '^not tested:$'
	says 'it has the counts' "$(all_pass 12)"
	says 'it names its page' '^report: .simrun/passed.html$'
	says_text 'the source is text there' 'the log is &lt;b&gt;too' .simrun/passed.html
	mkdir reports && cp .simrun/passed.html reports/page
	answers 0 'pack -mask changes the page' 'now masked: 1' simrun pack -mask reports
	silent 'it removes the source' 'the log is' reports/page
	says 'it keeps the counts of each file' 'store.c</code>.* lines ran' reports/page
	exits 0 'on a terminal' env NO_COLOR=1 "$top/tests/commands/pages/on_terminal.py" 80 simrun "${hunt[@]}"
	equal 'the verdict comes last' "$(tail -n 1 "$out_file" | cut -d '(' -f 1)" 'PASS  0 failures in 12 runs '
	says 'the lines are counted' '^explored: [1-9][0-9]* of [1-9][0-9]* source lines ran$'
	silent 'programs without lines are not named' 'no line coverage'
	local rows
	rows=$(grep -Ev '^(simrun|progress): ' "$out_file" | fold -w 80 | wc -l)
	holds 'it has twelve rows at most' "$rows > 0 && $rows <= 12"
	mkdir 'my pins'
	exits 0 'a hunt without coverage' simrun hunt -fault-counts -runs 2 -coverage off -known 'my pins' -max-stall 5ms -j 1 ./test.sh
	says 'the next command keeps the known finds and the limits' "^next: simrun hunt .*-known 'my pins' -max-stall 5ms -j 1 "
	silent 'it has no lines' 'source lines|line coverage'
	silent 'its page replaces the last one' 'store.c</code>' .simrun/passed.html
}

rare_output() {
	# shellcheck disable=SC2016 # the guest's shell expands it
	exits 0 'a hunt of a script' simrun hunt -fault-counts -runs 9 -faults none sh -c \
		'echo "always here $$"; [ $(($(od -An -N1 -tu1 /dev/urandom) % 4)) != 0 ] || echo "seldom here $$ password hunter2"; sleep 1'
	says 'a rare line has its runs, and no secret' '^  (only run [0-9]+|run [0-9]+ and [1-3] more): driver \| seldom here N password \*+$'
	silent 'a line of every run is not listed' 'always here N'
	says 'the page has the line' 'seldom here N' .simrun/passed.html
	capture simrun pack -mask .simrun
	silent 'pack -mask removes it' 'seldom here N' .simrun/passed.html
}

without_lines() {
	strip -o stripped store && gcc -g -fdebug-prefix-map="$PWD=/nonexistent" -o moved paths.c || exit 1
	answers 0 'a stripped program and missing sources get one line' \
		'^no line coverage of moved \(sources not found\); dash \(interpreted\); .*stripped.* \(no line table\)$' \
		simrun hunt -v -runs 1 sh -c './moved; ./stripped & sleep 1'
	succeeds 'a tracefile needs no sources' simrun -coverage "$lines" ./moved
	says 'it has the path of the build' '^SF:/nonexistent/paths.c$' "$lines"
	answers 125 'but it needs a line table' "lines.info' is empty: no line coverage of true .*\(-g\)$" \
		simrun -coverage "$lines" true
	exits 1 'a failure keeps its status' simrun -coverage "$lines" false
	answers 125 'a file that cannot be written' "cannot write 'no/such'" simrun -coverage no/such ./paths
}

# Assembly builds much faster than C. Each basic block has 100 lines.
large_program() {
	local n
	for n in 40000 40001; do
		{
			printf '.file 1 "%s"\n.globl main\n.type main, @function\nmain:\n.cfi_startproc\n' "$PWD/paths.c"
			seq -f '.loc 1 %.0f; xor %%eax, %%eax' $n | sed '0~100s/$/; jmp 1f; 1:/'
			printf 'ret\n.cfi_endproc\n.size main, . - main\n.section .note.GNU-stack\n'
		} | gcc -x assembler -g -o lines$n - || exit 1
	done
	answers 0 'a hunt leaves out a large program' '^no line coverage of lines40001 \(large, so only with -coverage FILE\)' \
		simrun hunt -fault-counts -runs 1 sh -c './lines40000; ./lines40001'
	says 'but not one at the limit' '^40000 of 40000 source lines ran'
	answers 0 '-coverage FILE takes it' '^40001 of 40001 source lines ran' simrun hunt -fault-counts -runs 1 -coverage "$lines" ./lines40001
}

transparency() {
	local mode seed
	gcc -O2 -g -pthread -o optimized paths.c || exit 1
	for mode in signals forks tsc spins /proc/self/maps /proc/self/smaps /proc/self/status; do
		unchanged "$mode" ./optimized "$mode" 3
	done
	unchanged 'execs' sh -c './optimized 1; ./paths forks; exec ./optimized 2'
	unchanged 'a busy-wait site is found' ./optimized counts
	rm -rf .simrun
	unchanged 'a switch' -switch at=main,hold=1ms -accept idle-switch ./optimized threads
	unchanged 'a thread profile' -thread-profile own ./optimized threads
	for seed in 1 2 3; do unchanged "-preempt, seed $seed" -seed $seed -preempt heavy ./optimized threads signals; done
	unchanged 'the plain sandbox' -sandbox plain ./optimized forks library
	answers 2 'a program that reads its code is no find' 'warning: simrun disturbed the program: .* line coverage' \
		simrun hunt -runs 3 ./paths checks-itself
}

searches() {
	local option
	for option in -j=1 -j=2 -sandbox=plain; do
		answers 0 "a hunt with $option, whose runs are checked" 'snapshots: .*[1-9][0-9]* (runs were )?branch' \
			simrun hunt -runs 12 $option -check -snapshots stats -faults crash -coverage "$lines" ./test.sh
		equal "$option: a line of recovery counts" "$(count_of store.c 'recovered some')" 1
	done
	exits 0 'genhtml accepts the file' genhtml -q -o html "$lines"

	# shellcheck disable=SC2016 # the guest's shell expands it
	local sweep=(-seeds 1-2 -faults none -coverage "$lines" sh -c './paths $((3 + $(od -An -N1 -tu1 /dev/urandom) % 2))')
	succeeds 'the first shard' simrun -shard 1/2 -shard-dir "$work/shards" "${sweep[@]}"
	cp "$lines" first.info
	succeeds 'the second shard' simrun -shard 2/2 -shard-dir "$work/shards" "${sweep[@]}"
	cp "$lines" second.info
	holds 'they reach different lines' "$(diff first.info second.info | wc -l) > 0"
	succeeds 'a merge' simrun merge -coverage "$lines" "$work/shards"
	equal 'it has the lines of both' "$(grep ',1$' "$lines" | sort)" "$(grep -h ',1$' first.info second.info | sort -u)"
	mkdir slurm && ln -s /bin/true slurm/squeue && install "$top/tests/search/shards/sbatch.sh" slurm/sbatch && mv "$lines" merged.info
	succeeds 'the same sweep under Slurm' env PATH="$PWD/slurm:$PATH" simrun slurm -shards 2 run "${sweep[@]}"
	equal 'it has the lines of both, too' "$(cat "$lines")" "$(cat merged.info)"

	exits 1 'a failure to retest' simrun -fault crash:node=db,at=300ms,downtime=1ms sh -c './test.sh; test -e fixed'
	touch fixed
	capture simrun retest -runs 2 -coverage "$lines" seed-1
	equal 'a retest has the lines of its runs' "$(count_of store.c 'recovered some')" 1
}

# Go's own tool gives blocks of statements. A line is compared if it is a whole statement, within one block.
agrees_with_go() {
	mkdir go && cp paths.go go && cd go && printf 'module example.com/paths\n\ngo 1.27\n' >go.mod || exit 1
	printf 'package main\n\nimport "testing"\n\nfunc TestMain2(t *testing.T) { main() }\n' >main_test.go
	go test -vet=off -coverprofile=profile >/dev/null && go build -trimpath -ldflags='-s -w' -o paths . || exit 1
	# A block begins at its first statement, or in older releases at the brace before it. It can end before column 1.
	awk -F '[:., ]' 'NR == FNR { text[NR] = match($0, /[^\t]/); next }
		FNR > 1 { for (n = $(NF - 5) + ($(NF - 4) > text[$(NF - 5)]); n <= $(NF - 3) - ($(NF - 2) == 1); n++) print n, ($NF > 0) }
		' paths.go profile |
		while read -r line count; do
			sed -n "${line}p" paths.go | grep -qE '^\s*(\}|var |switch \{|case |default)' || echo "$line $count"
		done | sort -u >expected
	unchanged 'Go' ./paths
	holds 'Go has lines that ran, and others' "$(grep -c ' 1$' expected) > 15 && $(grep -c ' 0$' expected) > 3"
	clean 'the lines agree with go test -cover' "$(grep -Fxvf <(counts paths.go) expected)"
	equal 'the standard library does not count' "$(grep -c '^SF:' "$lines")" 1
	answers 0 'a hunt names its branches' '^  paths.go:[0-9]+  fmt.Println\("far too large' simrun hunt -fault-counts -runs 1 ./paths
	silent 'but no panic, and no inlined function that never ran' 'no numbers|n\*n'
	cd .. || exit 1
}

other_languages() {
	cat >vector.cc <<'END'
#include <cstdio>
#include <stdexcept>
#include <vector>
int main(int argc, char **) {
	try {
		std::vector<int>(1).at(argc);
		std::puts("in range");
	} catch (const std::out_of_range &) {
		std::puts("caught");
	}
}
END
	cat >args.rs <<'END'
fn main() {
    if std::env::args().count() > 1 {
        println!("several");
    } else {
        println!("alone");
    }
}
END
	clang++ -std=c++2b -g -O1 -o vector vector.cc && rustc --edition 2024 -g args.rs || exit 1
	unchanged 'C++ and Rust' sh -c './vector; ./args'
	equal 'an exception skips a line' "$(count_of vector.cc 'in range') $(count_of vector.cc caught)" '0 1'
	equal 'Rust takes one branch' "$(count_of args.rs several) $(count_of args.rs alone)" '0 1'
	equal 'their libraries do not count' "$(grep -c '^SF:' "$lines")" 2
}

gcc -O0 -g -pthread -o paths paths.c && gcc -O0 -g -shared -fPIC -o libplugin.so plugin.c || exit 1
if [ "${1-}" = long ]; then
	transparency
	rare_output
	without_lines
	namesakes
	with_sdk
	large_program
	have 'searches' genhtml && searches
	have 'Go' go && agrees_with_go
	have 'C++ and Rust' clang++ rustc && other_languages
else
	agrees_with_gcov
	killed_node
	passing_hunt
fi
done_testing
