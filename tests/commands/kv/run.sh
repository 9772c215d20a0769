#!/usr/bin/env bash
# run.sh [long|soak|PART...]: the workload kv, the client for tcp://, and the listeners of the SDKs.
# safe.sh hunts stock systems, and tests/unit/workload/ has damaged values and replies.
# shellcheck disable=SC2016,SC2317 # guests and templates expand their variables; parts are called by name
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
out_file=$work/out
history=.simrun/seed-1/history.jsonl
calm=(simrun -keep -faults none)
follower_first=tcp://db:7002,tcp://db:7001
deleted='a deleted key returns' damaged='a read returns a damaged value'

compile() { # NAME
	[ -x "$1" ] || ${CC:-gcc} -g -pthread -I"$top/sdk/c" -o "$1" "$here/$1.c" "$top"/sdk/c/*.c || exit 1
}

# Writes test.sh, whose arguments go to the workload.
script() { # SERVER [TARGETS]
	printf '#!/bin/bash\nSIMRUN_NODE=db %s &\nsimrun workload "$1" -targets %s -for 2s "${@:2}"\n' "$1" "${2-tcp://db:7001}" >test.sh
	chmod 755 test.sh
}

keys_of() { # OPERATIONS
	jq -sc "map(select(.type == \"invoke\")) | $1 | map(.key) | unique | select(length > 0)" "$history"
}

part_kv() {
	compile log_store && script ./log_store
	succeeds 'a correct store survives a power loss' "${calm[@]}" -fault power:node=db,at=1s,downtime=10ms ./test.sh kv -rate 50
	says 'keys are deleted' '"type":"ok".*"f":"delete"' "$history"
	holds 'the history has no texts' "$(wc -L <"$history") < 200"
	equal 'the final phase reads the keys that were written' \
		"$(keys_of '.[(map(.f) | rindex("write")) + 1:]')" "$(keys_of 'map(select(.f == "write"))')"
	answers 0 'the run replays' '^the same run as recorded' simrun replay seed-1
	answers 0 'its history needs no options' 'linearizable' simrun check -history "$history"
	succeeds 'the model kv' "${calm[@]}" ./test.sh kv -model kv
	says 'there a delete is an empty put' '"f":"put".*"value":""' "$history"
}

part_bugs() {
	compile log_store && script ./log_store
	local after_delete=(simrun -fault 'power:node=db,policy=all-lost,data=delete_ok,lag=5ms,downtime=3s')
	local in_write=(simrun -fault 'power:node=db,lose=tail-data:./log@1,data=v[0-9]+n[0-9]{5}-,moment=before-sync,downtime=3s')
	fails_with 'a lost tombstone' "symptom: $deleted" "${after_delete[@]}" -env BUG=tombstone ./test.sh kv -clients 1
	succeeds 'a synced one' "${after_delete[@]}" ./test.sh kv -clients 1
	fails_with 'a torn value' "assert: .*$damaged: key [0-9]+: write [0-9]+ of [0-9]{5} bytes has [0-9]+ zero bytes at offset" \
		"${in_write[@]}" -env BUG=torn ./test.sh kv -clients 1 -rate 50
	succeeds 'one that recovery drops' "${in_write[@]}" ./test.sh kv -clients 1 -rate 50
	fails_with "another key's value" "assert: .*a read returns another key's value: key [01]: it is write [0-9]+ of key [01]$" \
		"${calm[@]}" -env BUG=collision ./test.sh kv
}

part_headings() {
	operation() { # PROCESS FUNCTION INPUT OUTCOME OUTPUT
		printf '{"type":"%s","process":%s,"f":"%s","value":%s}\n' invoke "$1" "$2" "$3" "$4" "$1" "$2" "$5"
	}
	{ operation 0 write 1 ok 1 && operation 1 delete null info null && operation 0 read null ok null; } >start
	operation 0 read null ok 1 | cat start - >back.jsonl
	answers 1 'only a read has shown the delete' "^problem +$deleted" simrun check back.jsonl
	{ operation 0 read null ok null && operation 1 write 1 ok 1 && operation 2 delete null ok null; } >acknowledged.jsonl
	operation 0 read null ok 1 >>acknowledged.jsonl
	answers 1 'a delete leaves no newer value' 'deleted key: .* which removed the key$' simrun check acknowledged.jsonl
	{ cat start && operation 0 write 2 ok 2 && operation 0 read null ok null; } >lost.jsonl
	answers 1 'a write after the delete is lost' '^problem +a read returns a stale value' simrun check lost.jsonl
	printf '{"process":0,"key":"%s","f":"%s",%s,"start":%s,"end":%s}\n' a write '"value":1' 1 2 a delete '"value":null' 3 4 \
		b write '"value":2' 5 6 b read '"output":null' 7 8 a read '"output":1' 9 10 >two.jsonl
	answers 1 'the earlier of two is the problem' '^problem +a read returns a stale value' simrun check -model register two.jsonl
	says 'so is the verdict' '^FAIL .*: stale read: '
	equal 'and the first evidence' "$(grep -o '^key "."' "$out_file" | xargs)" 'key b key a'
}

part_hunts() {
	compile log_store && script ./log_store
	local hunt=(simrun hunt -j 1 -seed 1 -runs 200)
	answers 1 'a hunt finds the lost tombstone' "$deleted: key [0-9]+: delete" "${hunt[@]}" -until-fail -env BUG=tombstone ./test.sh kv
	answers 1 'a hunt finds the torn value' "$damaged: key [0-9]+: write" "${hunt[@]}" -until-fail -env BUG=torn ./test.sh kv
	holds 'the find has no whole value' "$(wc -L <"$out_file") < 1000"
	succeeds 'the correct store passes' "${hunt[@]}" -runs 30 ./test.sh kv
}

part_c() {
	local name
	compile memory_store && script './memory_store 7001 $1 & SIMRUN_NODE=b ./memory_store 7002 follower' tcp://b:7002,tcp://db:7001
	for name in register set counter queue list-append rw-register bank ids; do
		succeeds "C: $name, with a follower" "${calm[@]}" ./test.sh "$name"
	done
	answers 0 'C: errors' ' 1 unknown, 1 refused' "${calm[@]}" -env ERRORS=1 ./test.sh register -model register
	answers 1 'a follower must still answer at the end' 'tcp://b:7002 did not answer the final reads' \
		"${calm[@]}" bash -c 'sed "2a (sleep 1; kill -STOP \$!) \&" test.sh | bash -s register -within 5s'
	script './memory_store 7001 set'
	answers 125 'a server of another workload' 'malformed answer.*expected the text that was written, or null' "${calm[@]}" ./test.sh kv
	echo 'status=$?; kill $!; exit $status' >>test.sh && sed -i s,//db,//127.0.0.1, test.sh
	answers 0 'natively' '^[1-9][0-9]* acknowledged, 0 unknown' "$private_net" ./test.sh set -for 200ms -rate 200 -timeout 60s -min-ops 2
}

part_go() {
	have Go go || return
	(cd "$here/go" && go build -buildvcs=false -o "$work/cwd/go_store") || exit 1
	script ./go_store "$follower_first"
	answers 0 'Go: errors, and a follower' ' 1 unknown, 1 refused' "${calm[@]}" ./test.sh kv
}

part_python() {
	have Python /usr/bin/python3 || return
	local store=(/usr/bin/python3 -S "$here/store.py") run=("${calm[@]}" -env "PYTHONPATH=$top/sdk/python/src")
	script "${store[*]} listen" "$follower_first"
	answers 0 'Python: errors, and a follower' ' 1 unknown, 1 refused' "${run[@]}" ./test.sh kv
	succeeds 'a client program' "${run[@]}" simrun workload kv -clients 1 -for 2s -- "${store[@]}" serve
	script "${store[*]} listen assert"
	answers 1 "the store's assertion fails the run" '^FAIL .*AssertionError: the index is wrong' "${run[@]}" -v ./test.sh kv
	says 'with its traceback' 'store.py", line [0-9]+, in perform'
	script "${store[*]} listen defect"
	fails_with 'so does an error of the language' 'AttributeError' "${run[@]}" ./test.sh kv
	script "${store[*]} zeros"
	answers 125 'a line with zero bytes is shown whole' 'malformed answer.*"a  z"}' "${run[@]}" ./test.sh kv
	script "${store[*]} http" http://db:7001
	answers 0 'http://' ' 0 unknown, 0 refused' "${run[@]}" ./test.sh kv -http-delete 'POST /$KEY' -http-error e
	answers 125 'a wrapped value is no damage' 'malformed answer.*-http-value must select' \
		"${run[@]}" ./test.sh kv -http-delete 'POST /$KEY' -targets http://db:7001/json -keys 1
}

part_commands() {
	local test=("${calm[@]}" simrun workload kv -clients 1 -keys 2 -for 2s -read '[ ! -s $KEY ] || { read v <$KEY; echo $v; }'
		-write 'echo $VALUE >$KEY' -delete ': >$KEY')
	succeeds 'shell commands' "${test[@]}"
	answers 1 'a delete that does nothing' 'deleted key: ' "${test[@]}" -delete :
	answers 1 'a cut value fails without a fault' "$damaged: key [012] through x://u:\*+@a: write [0-9]+ of [0-9]+ bytes ends after 30$" \
		"${test[@]}" -write 'printf %.30s $VALUE >$KEY' -targets x://u:s3cret@a,x://b
}

part_usage() {
	local workload=("$private_net" simrun workload)
	answers 129 'no port' 'expected tcp://HOST:PORT' "${workload[@]}" kv -targets tcp://db
	answers 129 'no -delete' "a command for 'delete'" "${workload[@]}" kv -read : -write :
	answers 129 'a template without its key' 'http-delete lacks \$KEY' "${workload[@]}" kv -targets http://db -http-delete 'DELETE /'
	answers 129 'a template without deletes' 'only the workload kv deletes' \
		"${workload[@]}" register -targets http://db -http-delete 'DELETE /$KEY'
}

case ${1:-} in
'') set -- kv headings usage ;;
long) set -- bugs c go python commands ;;
soak) set -- hunts ;;
esac
for part; do "part_$part"; done
done_testing
