# shellcheck shell=bash disable=SC2154,SC2016
# Programs and scripts that were written against a release keep working.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"
enter interface
cp -r "$programs"/{prop,history,max_register.so,kvlog/.} .
report=$work/reports/report.json

# ---- commands and options ----

# Earlier releases print everything for -h.
whole_help() { "$1" help all 2>/dev/null || "$1" -h; }
commands() { whole_help "$1" | sed -n '/^commands/,/^$/s/^  \([a-z-]*\) .*/\1/p'; }
superset 'commands' commands
exit_codes() { whole_help "$1" | sed -n '/^exit status/,$s/^  \([0-9]*\) .*/\1/p'; }
superset 'exit statuses' exit_codes
fault_kinds() { "$1" faults -markdown | grep -o '^| `[a-z-]*`'; }
superset 'fault kinds' fault_kinds
models() { "$1" help check | sed -n '/^models:/,/^$/s/^  \([a-z-]*\) .*/\1/p; s/^levels: //p' | tr ' ' '\n'; }
superset 'models and consistency levels' models

# options.bash checks the present build against this list.
clean "interfaces/$RELEASE.txt lists the release's options and MCP tools" \
	"$(python3 "$here/interface.py" list "$old" | diff - "$here/interfaces/$RELEASE.txt")"

# Help and usage errors are written for people, and may be reworded. Their first word and their status must stay.
without_prose() {
	awk '/^\$ simrun / { call = $0; text = ""; print; next }
		call == "" { print; next }
		!/^status [0-9]+$/ { text = text $0 "\n"; next }
		call ~ / -h$/ || $2 == 129 { split(text, word, " "); text = word[1] "\n" }
		{ printf "%s%s\n", text, $0; call = "" }'
}
subcommands() { # BINARY [PREFIX...]
	enter interface-subcommands && rm -rf ./* && PATH=${1%/*}:$PATH run "${@:2}" "$here/subcommands.sh"
	sed '/^property  *seeds/,$d' "$out" | without_prose
}
alike 'subcommands for scripts, natively' subcommands
alike 'subcommands for scripts, in a simulation' subcommands simrun -faults none
malformed_fail() { "$1" fail "${@:2}" 2>&1 | cut -d ' ' -f 1 && echo "status ${PIPESTATUS[0]}"; }
alike 'fail with an unknown option, natively' malformed_fail -no-such-option
alike 'fail with several words, natively' malformed_fail a b c d e f

# ---- reports ----

# The caller's variables, such as PYTHONPATH, would decide whether a report has hints.
sweep() { # BINARY
	rm -rf .simrun
	run env -i PATH="$PATH" "$1" -q -keep -json "$report" -seeds 1-12 -model append -env BUG=1 -faults crash,reset,buggify,driver ./cluster.sh
}

run_keys() { # BINARY
	sweep "$1"
	keys "$report" .simrun/seed-*/{run.json,result.json,plan.json,trace.jsonl,history.jsonl}
	find .simrun -type f -printf 'file %f\n'
}
superset 'JSON keys and files of runs' run_keys

other_keys() { # BINARY
	local reports=$work/reports
	rm -f "$reports"/{good,bad,syscalls,catalog}.json
	run "$1" check -json "$reports/good.json" -model ./max_register.so "$release/examples/model/good.jsonl"
	run "$1" check -json "$reports/bad.json" -timeline none -model ./max_register.so "$release/examples/model/bad.jsonl"
	run "$1" syscalls -json "$reports/syscalls.json" read ptrace
	run "$1" catalog -json "$reports/catalog.json" ./prop
	keys "$reports"/{good,bad,syscalls,catalog}.json
}
superset 'JSON keys of check, syscalls and catalog' other_keys

# Numbers become N. A FAIL line is cut after its class. The verdict of a whole sweep, which older releases lack, is left out.
line_forms() {
	echo "status $status"
	grep -E '^ *((PASS|FAIL) [^ ]|determinism hash|reproduce:|run folder:|[0-9]+ seeds:)' "$out" |
		sed -E 's/hash [0-9a-f]{16} /hash H /; s/^(FAIL seed .* real  [a-z]+:).*/\1/; s|[^ ]*/simrun |simrun |
			/^reproduce/!s/[0-9][0-9.]*/N/g; s/ -epoch [^ ]+//'
}
lines() { # BINARY ARGS...
	run "$@"
	line_forms
}
alike 'the lines of a passing run' lines -seed 3 true
alike 'the lines of a failing run' lines -seed 3 -env 'A=b c' -preempt light sh -c 'exit 4'
alike 'the lines of a sweep' lines -seeds 1-3 ./history kv bad
# The message and the list of faults are compared too, since scripts read the whole line.
fail_lines() { # BINARY ARGS...
	run "$@" -faults none -fault crash:node=a,at=1s,downtime=1s \
		sh -c 'SIMRUN_NODE=a sh -c "echo >>starts; sleep 9" & sleep 3; [ "$(wc -l <starts)" = 1 ] || "$0" fail restarted' "$1"
	sed -En 's/^(FAIL (seed|run) [0-9]+) .* real /\1/p' "$out" | sed -E 's/[0-9.]+s before/TIME before/'
}
if ((format > 1)); then # 0.1.0 has no hunts, and its line has no list of faults
	alike 'the whole FAIL line of a run' fail_lines -seed 3
	alike "the whole FAIL line of a hunt's run" fail_lines hunt -j 1 -runs 2 -shrink 0
fi
alike 'the status of a missing program' lines no-such-program
alike 'the status of a bad command line' lines -seeds x true

# ---- seeds ----

# The workload hardly makes syscalls, so its faults depend only on the seed.
chosen() { # BINARY ARGS...
	rm -rf .simrun
	run "$1" -q -keep -seeds 1-12 "${@:2}" sh -c 'for n in a b c; do SIMRUN_NODE=$n sleep 90 & done; sleep 30'
	jq -c '[.seed, .config.sched, .config.faults]' .simrun/seed-*/run.json
	jq -c '.faults[] | del(.first_ns, .effect)' .simrun/seed-*/plan.json
}
alike 'seeds choose the same faults and policy: default' chosen
alike 'seeds choose the same faults and policy: heavy' chosen -faults heavy -preempt default
alike 'seeds choose the same faults and policy: named kinds' chosen -faults power,partition,pause -disk xfs

# ---- SDKs and the model interface ----

outcome() { # BINARY ARGS...
	rm -f "$report"
	run "$1" -json "$report" "${@:2}"
	echo "${*:2}: status $status"
	jq -c '[.verdict, .class, (.properties // [] | map([.kind, .message, .reached, .true])), .operations,
		(.events // [] | map([.name, .details])), .budget]' "$report"
}
c_sdk() { # BINARY
	local mode model
	for mode in fail assert always unreachable always-some some-gt sometimes eventually; do
		outcome "$1" ./prop "$mode" ok
		outcome "$1" ./prop "$mode" bad
	done
	for model in kv append queue; do
		outcome "$1" -model "$model" ./history "$model"
		outcome "$1" -model "$model" ./history "$model" bad
	done
}
alike 'programs of the C SDK' c_sdk

mkdir go
cp "$release/tests/sdk/gosdk.go" go/main.go
printf 'module example\n\ngo 1.19\n\nrequire simrun v0.0.0\n\nreplace simrun => %s\n' "$release/sdk/go" >go/go.mod
CGO_ENABLED=0 run sh -c 'cd go && go build -buildvcs=false -o ../gosdk .'
ended 'a program of the Go SDK builds' 0
go_sdk() { # BINARY
	local mode
	for mode in good bad stale; do outcome "$1" -catalog go ./gosdk "$mode"; done
}
alike 'a program of the Go SDK' go_sdk

# Its source also builds against the present SDKs.
sed -i "s|=> .*|=> $top/sdk/go|" go/go.mod
CGO_ENABLED=0 run sh -c 'cd go && go build -buildvcs=false -o /dev/null .'
ended 'old Go source builds with the present SDK' 0
run gcc -D_GNU_SOURCE -fsyntax-only -Wall -Werror -I"$top/sdk/c" -I"$top" "$release"/tests/sdk/{prop,history}.c \
	"$release/examples/model/max_register.c"
ended 'old C source builds with the present headers' 0

run "$new" check -model ./max_register.so "$release/examples/model/good.jsonl"
ended 'a model of the release accepts a good history' 0 'is linearizable'
run "$new" check -timeline none -model ./max_register.so "$release/examples/model/bad.jsonl"
ended 'a model of the release rejects a bad history' 1 'not linearizable'
