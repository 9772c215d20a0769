#!/usr/bin/env bash
# What a pass says that no run has reached: functions, calls and waits. "long" adds other compilers' code and languages.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
cp "$here"/broker.{c,go} .
cc -g -pthread -o broker broker.c || exit 1
hunt=(simrun hunt -j 1 -seed 1 -max-stall 0 -unreached "$work/unreached.json")

# Runs a hunt of two runs, in which the server is killed after 5 s.
passes() { # NAME SERVER [OPTION...]
	succeeds "$1" "${hunt[@]}" -runs 2 -faults none -fault crash:node=db,at=4s "${@:3}" \
		sh -c "SIMRUN_NODE=db $2 & sleep 5; kill \$!; :"
}

lists() { # NAME FILTER EXPECTED
	equal "$1" "$(jq -r "$2 | join(\" \")" "$work/unreached.json")" "$3"
}

line_of() { grep -nF -- "$1" broker.c | cut -d : -f 1; }

functions='.functions | map("\(.name):\(.changes_files)")'

code_and_waits() {
	passes 'a broker passes' ./broker
	lists 'functions that change files come first' "$functions" 'remove_segment:true apply_retention:true print_usage:false'
	lists 'a rotation that ran only at the start is a call' '.calls | map(.name, .file, .line)' "rotate $PWD/broker.c $(line_of 'when full')"
	lists 'only the longer sleep never timed out' '.waits | map(.node, (.length_ns / 1e9 | round), .file, .line)' \
		"db 60 broker.c $(line_of 'sleep(period)')"
	says 'the page has the whole list' 'print_usage \(/' .simrun/passed.html
	passes 'with a short period' ./broker -env PERIOD=2
	lists 'the retention and its wait are reached' '[.functions[].name, .waits[].stack]' print_usage
	passes 'with both periods' ./broker -vary PERIOD=60,2 -runs 6
	lists 'a function that any run has reached is not listed' '[.functions[].name]' print_usage
	succeeds 'a test that an outage makes longer' "${hunt[@]}" -runs 2 -faults none -fault pause:node=clock,at=1s,for=70s \
		sh -c 'SIMRUN_NODE=db ./broker & SIMRUN_NODE=clock sleep 5; sleep 1'
	lists 'ends the wait' '[.waits | length]' 0
	strip -o stripped broker
	passes 'a stripped broker' ./stripped
	lists 'is named as unknown' '[.unknown_program, (.functions | length)]' 'stripped 0'
	passes 'as a dependency' ./stripped -dependency db -accept idle-fault
	lists 'it is not' '[has("unknown_program")]' false
}

assistant() {
	local line request='{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"simrun_hunt","arguments":%s}}\n'

	coproc simrun mcp
	# shellcheck disable=SC2059 # the format is a constant
	printf "$request" '{"runs":2,"faults":"pause","command":["sh","-c","SIMRUN_NODE=db ./broker & sleep 5"]}' >&"${COPROC[1]}"
	read -rt "$time_limit" line <&"${COPROC[0]}"
	kill "$COPROC_PID"
	wait
	jq .result.structuredContent.unreached <<<"$line" >"$work/unreached.json"
	lists 'MCP has the lists, with source locations' '[.functions[0].file, .waits[0].line]' "$PWD/broker.c $(line_of 'sleep(period)')"
}

lookups() {
	local test=(-shrink 0 -until-fail -json "$work/runs.json"
		sh -c 'simrun start db -ip 10.0.0.2 sleep 1000 & sleep 1; simrun start app -ip 10.0.0.3 ./broker & sleep 10')

	# The kind has a small share. Its first fault comes in one of the first 60 runs or so, depending on the host's programs.
	exits 1 'a hunt makes the lookups of a running node fail' "${hunt[@]}" -runs 300 -env PEER=db "${test[@]}"
	says 'with the kind resolve' '"resolve' "$work/runs.json"
	succeeds 'a node that looks up a name only at its start passes' "${hunt[@]}" -runs 40 -env PEER_AT_START=db "${test[@]}"
	silent 'and gets no such fault' '"resolve' "$work/runs.json"
	succeeds 'so does one that starts slowly' "${hunt[@]}" -runs 40 -env DELAY=2 -env PEER_AT_START=db "${test[@]}"
	silent 'and it gets none either' '"resolve' "$work/runs.json"
	succeeds 'a node that needs a name only to start survives crashes and failed lookups' "${hunt[@]}" -runs 150 -env DELAY=2 \
		-env PEER_AT_START=db -env OPTIONAL_PEER=db "${test[@]}"
	says 'although it gets that fault' '"resolve' "$work/runs.json"
	succeeds 'scope=running skips the first lookup' simrun -env PEER_AT_START=db -env OPTIONAL_PEER=db \
		-fault resolve:node=app,at=0s,scope=running "${test[@]: -3}"
	exits 1 'the default scope does not' simrun -env PEER_AT_START=db -fault resolve:node=app,at=0s "${test[@]: -3}"
}

shards() {
	succeeds 'a shard' simrun hunt -j 1 -runs 2 -faults pause -shard 1/1 -shard-dir shards -coverage shard.info \
		sh -c 'SIMRUN_NODE=db ./broker & sleep 5'
	succeeds 'is merged' simrun merge -html merged.html shards
	says 'with the functions that never ran' 'changes files<td><code>apply_retention ' merged.html
}

# The module is vendored, so that the build needs no network.
go_modules() {
	local module=with_module/vendor/example.com/wal
	have 'Go modules' go || return
	mkdir -p $module && cp "$here/wal.go.txt" $module/wal.go
	printf 'module broker\ngo 1.27\nrequire example.com/wal v1.0.0\n' >with_module/go.mod
	printf '# example.com/wal v1.0.0\n## explicit; go 1.27\nexample.com/wal\n' >with_module/vendor/modules.txt
	printf 'package main\nimport "example.com/wal"\nfunc main() {\n\twal.Rotate()\n\twal.Serve()\n}\n' >with_module/main.go
	(cd with_module && CGO_ENABLED=0 go build -buildvcs=false -o ../in-module .) || exit 1
	passes 'with a Go module' ./in-module -coverage module.info
	lists 'only its removal never ran' '.calls | map(.name, .file, .line)' \
		"os.Remove $PWD/$module/wal.go $(grep -n 'os.Remove' $module/wal.go | cut -d : -f 1)"
	equal 'its lines do not count as coverage' "$(grep ^SF: module.info)" "SF:$PWD/with_module/main.go"
	succeeds 'a shard with a module' simrun hunt -j 1 -runs 2 -faults pause -shard 1/1 -shard-dir module-shards -coverage module.info \
		sh -c 'SIMRUN_NODE=db ./in-module & sleep 5'
	succeeds 'is merged' simrun merge -html merged.html module-shards
	says 'with that call' 'changes files<td><code>os.Remove ' merged.html
}

other_code() {
	local flags

	for flags in -O2 '-O2 -fno-plt' '-fcf-protection -Wl,-z,ibtplt' '-x c++'; do
		# shellcheck disable=SC2086 # several options
		cc -g -pthread $flags -o other broker.c || exit 1
		passes "with $flags" ./other
		lists 'the same code changes files' "[.functions[] | select(.changes_files).name] + [.calls[].name] | sort" \
			'apply_retention remove_segment rotate'
	done
	for flags in 'cc -O2 -flto' 'cc -gsplit-dwarf' 'clang-22' 'clang-22 -O2'; do
		have "$flags" "${flags%% *}" || continue
		$flags -g -pthread -o other broker.c || exit 1
		passes "with $flags" ./other
		lists 'the same functions never ran' '[.functions[].name | sub("\\..*"; "")] | sort' 'apply_retention print_usage remove_segment'
	done
	for flags in 'cc -O2' 'cc -O2 -flto -rdynamic' 'clang-22 -O2'; do
		have "$flags" "${flags%% *}" || continue
		$flags -g -w -o folded "$here/folded.c" || exit 1
		passes "with functions that $flags folds away" ./folded
		lists 'none of them is named' '[.functions[].name]' print_usage
		lists 'but a removal that never ran is' '.calls | map(.name, .line)' "unlink $(grep -n 'unlink(' "$here/folded.c" | cut -d : -f 1)"
	done
	for flags in cc clang-22; do
		have "$flags" "$flags" || continue
		$flags -g -w -Dmain=unused -c -o folded.o "$here/folded.c" && $flags -g -pthread -o other broker.c folded.o || exit 1
		passes "$flags without optimisation" ./other
		lists 'folds nothing' '[.functions[].name | select(. == "limit")]' limit
	done
	if have 'Rust' rustc && rustc -C debuginfo=1 -o in-rust "$here/closure.rs"; then
		passes 'in Rust' ./in-rust
		lists 'a closure does not take the lines of its function' '[.functions[].name | sub(".*::"; "")]' print_usage
	fi
	if have 'Go' go && CGO_ENABLED=0 go build -o in-go broker.go; then
		passes 'in Go' ./in-go
		lists 'removing a file changes it, and opening one does not' "$functions" 'main.applyRetention:true main.printHeader:false'
	fi
	printf 'import time\ndef expire():\n    time.sleep(90)\nexpire()\n' >broker.py
	passes 'in Python' 'python3 -IS broker.py'
	lists 'a wait has its stack' '.waits | map(.stack)' 'expire (broker.py:3), from <module> (broker.py:4)'
}

if [ "${1-}" = long ]; then
	other_code
	go_modules
	shards
	lookups
else
	code_and_waits
	assistant
fi
done_testing
