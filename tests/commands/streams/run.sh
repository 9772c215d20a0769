#!/usr/bin/env bash
# run.sh [long|PART...]: the workloads log, watch and lock, with the listeners of the SDKs and the built-in clients.
# tests/unit/checker/checker_analysis_test.c has their models, and examples/streams hunts stock servers.
# shellcheck disable=SC2016,SC2317 # guests expand their variables; parts are called by name
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
out_file=$work/out
history=.simrun/seed-1/history.jsonl
calm=(simrun -keep -faults none)
never_appears='.class == "liveness" and .group == "an acknowledged write never appears"'

# Writes test.sh, whose arguments go to the workload.
script() { # SERVER [TARGETS]
	printf '#!/bin/bash\nSIMRUN_NODE=db %s &\nsimrun workload "$1" -targets %s -for 4s "${@:2}"\n' "$1" "${2-tcp://db:7001}" >test.sh
	chmod 755 test.sh
}

use_store() {
	[ -x store ] || ${CC:-gcc} -g -pthread -I"$top/sdk/c" -o store "$here/store.c" "$top"/sdk/c/*.c || exit 1
	script ./store
}

succeeded() { # prints the types of the operations that have succeeded
	jq -sr 'map(select(.type == "ok").f) | unique | join(" ")' "$history"
}

# The run must fail, and simrun check must find exactly these kinds in its history.
finds() { # NAME KINDS MODEL SETTING WORKLOAD...
	exits 1 "$1: fails" "${calm[@]}" -env "$4" ./test.sh "${@:5}"
	equal "$1: $2" "$(simrun check -model "$3" -timeline none -json - "$history" 2>/dev/null |
		jq -r '.findings | map(.kind) | sort | join(" ")')" "$2"
}

part_log() {
	use_store
	succeeds 'a correct log with gaps' "${calm[@]}" ./test.sh log
	equal 'it gets every request' "$(succeeded)" 'commit_offsets list_committed_offsets poll send'
	answers 0 'the run replays' '^the same run as recorded' simrun replay seed-1
	succeeds 'a log without commits' "${calm[@]}" -env BUG=no-commits ./test.sh log
	finds 'a dropped message' 'inconsistent-offset lost' log BUG=drop log
	finds 'a poll that skips' skipped log BUG=skip log -rate 100
	finds 'a poll that goes back' redelivered log BUG=back log
	succeeds 'the weaker model accepts a redelivery' "${calm[@]}" -env BUG=back ./test.sh log -model log-at-least-once
	finds 'a poll in the wrong order' out-of-order log BUG=reversed log
	finds 'a message with another value' 'inconsistent-offset lost phantom' log BUG=other-value log
	finds 'a refused send with an effect' aborted log BUG=denies log
	finds 'an offset that nobody committed' offset-invented log BUG=commit-ahead log -rate 100
	finds 'a forgotten commit' offset-lost log BUG=commit log
	finds 'a message that is stored twice' duplicate log BUG=twice log
	succeeds 'the weaker model accepts that' "${calm[@]}" -env BUG=twice ./test.sh log -model log-at-least-once
	reports_json 1 'polls that return nothing' "$never_appears" "${calm[@]}" -env BUG=empty ./test.sh log -within 2s
	finds 'polls that never reach an end' 'inconsistent-offset phantom' log BUG=invents log
	succeeds 'retention is no loss' "${calm[@]}" -env KEEP=3 ./test.sh log -retention 3
	succeeds 'also without a bound' "${calm[@]}" -env KEEP=3 ./test.sh log -retention any
	finds 'retention that keeps too little' trimmed log KEEP=3 log -retention 5
	finds 'the weaker model checks that too' trimmed log-at-least-once KEEP=3 log -retention 5 -model log-at-least-once
	succeeds 'and counts the copies that a store keeps' \
		"${calm[@]}" -env KEEP=2 -env BUG=twice ./test.sh log -retention 2 -rate 100 -model log-at-least-once
	finds 'retention that the test does not declare' lost log KEEP=3 log
	answers 1 'that names the option' 'which -retention would accept' simrun check "$history" -timeline none
	exits 1 'a hunt finds what a restart loses' simrun hunt -runs 2 -faults none \
		-fault crash:node=db,at=1s,downtime=10ms ./test.sh log
	says 'the find names the operations and their server' 'key [0-9]: [a-z_]+ of [0-9]+ at db '
	answers 1 'writes must be available' 'no write succeeded for' \
		"${calm[@]}" -fault pause:node=db,at=1s,for=9s ./test.sh log -for 12s -timeout 1s -available 3s
}

part_watch() {
	use_store
	succeeds 'a correct watch' "${calm[@]}" ./test.sh watch -rate 100
	equal 'it gets every request' "$(succeeded)" 'compact delete put watch'
	finds 'a watch without deletes' gap watch BUG=no-deletes watch
	finds 'a compaction that the store does not report' gap watch BUG=silent watch -rate 100
	finds 'an event that comes twice' duplicate watch BUG=twice watch -rate 100
	finds 'an event with another value' 'inconsistent-revision phantom' watch BUG=other-value watch -rate 100
	finds 'events in the wrong order' out-of-order watch BUG=reversed watch
	finds 'an event from before the position' too-early watch BUG=back watch
	finds 'a refused put with an effect' aborted watch BUG=denies watch -rate 100
	finds 'a revision that goes back' 'duplicate stale-revision' watch BUG=old-revision watch
	finds 'a delete without an effect' missed-delete watch BUG=keeps-keys watch
	finds 'a compaction that nobody asked for' dropped watch KEEP=3 watch
	succeeds 'the test can declare that' "${calm[@]}" -env KEEP=3 ./test.sh watch -retention 3
	succeeds 'also without a bound' "${calm[@]}" -env KEEP=3 ./test.sh watch -retention any
	finds 'a compaction that keeps too little' dropped watch KEEP=3 watch -retention 5
	exits 2 'a store that compacts every change at once' "${calm[@]}" -env KEEP=0 ./test.sh watch -retention any
}

part_lock() {
	use_store
	succeeds 'a correct lock' "${calm[@]}" ./test.sh lock -for 20s
	equal 'it gets every request' "$(succeeded)" 'acquire release renew'
	succeeds 'its server pauses beyond the lease' simrun -seeds 1-5 -faults pause:rate=20/m,for=3s ./test.sh lock -for 20s -timeout 5s
	succeeds 'its answers come after the lease' \
		simrun -seeds 1-5 -fault late-message:data=acquire_ok,on=db,when=2,for=3s ./test.sh lock -for 10s -timeout 5s
	finds "a release of another owner's lock" two-holders leased-lock BUG=release lock -for 60s
	finds 'a renew without an effect' two-holders leased-lock BUG=renew lock -for 20s
	finds 'a renew of a lease that another owner has had since' late-renewal leased-lock BUG=revives lock -lease 300ms -rate 100 -for 20s
	finds 'a token that goes back' fence leased-lock BUG=token lock
	fails_with 'a lease without an end' 'liveness: .*lock [01] was still held' "${calm[@]}" -env BUG=eternal ./test.sh lock -for 20s
	answers 1 'a single run with a clock fault names the option' 'had a clock fault.* -faults -clock-jump,' \
		"${calm[@]}" -fault clock-jump:node=db,by=1h,at=1s ./test.sh lock -lease 100ms
	exits 1 'a hunt finds that the lock trusts its clock' simrun hunt -runs 2 -faults none \
		-fault clock-jump:node=db,by=1h,at=1s ./test.sh lock -lease 100ms
	says 'the find names the option' 'needs a clock fault.* -faults -clock-jump,'
}

# Runs a workload with client.py, which must end with this status.
with_client() { # STATUS NAME HABIT WORKLOAD [OPTION...]
	exits "$1" "$2" "${calm[@]}" "${config[@]}" \
		simrun workload "$4" -clients 2 -for 3s -rate 10 -within 12s "${@:5}" -- /usr/bin/python3 -SB "$here/client.py" "$3"
}

part_clients() {
	local config=() name
	have 'clients that fall behind' /usr/bin/python3 || return
	for name in watch log; do
		with_client 1 "$name: a client that blocks for ever fails" blocks "$name"
		json_has "$name: while its request is open" "$never_appears and .operations.unknown > 0" .simrun/seed-1/result.json
		with_client 0 "$name: one that exits instead is replaced" exits "$name"
		with_client 0 "$name: a late one passes" late "$name" -for 5s -min-ops 2 -within 60s
		equal "$name: and is kept" "$(jq -sc 'map(.type) | [any(. == "ok"), any(. == "info")]' "$history")" '[true,false]'
		with_client 1 "$name: a client that gets nothing new fails" deaf "$name"
		with_client 1 "$name: so does one that only renews its connections" renews "$name"
		json_has "$name: although another client reads everything" "$never_appears" .simrun/seed-1/result.json
		with_client 0 "$name: an empty answer is not the end" lags "$name" -rate 30
	done
	with_client 0 'slow polls may exceed -within' slow log -fill 40 -within 2s
	echo '{"duration": "3s", "liveness": {"within": "5s"}}' >limit.json
	config=(-c limit.json)
	with_client 2 "at the run's own limit they give no verdict" slow log -fill 40 -within 2s
	json_has 'the result names that limit' '.group == "too few operations" and (.message | contains("\"liveness\""))' \
		.simrun/seed-1/result.json
}

part_stopped() {
	local name type
	use_store
	while read -r name type; do
		local test=("${calm[@]}" -env "STOPS=$type" sh -c)
		fails_with "$name: a $type that never works again" "^liveness: .*no $type succeeded" \
			"${test[@]}" "(sleep 2; : >stopped) & exec ./test.sh $name -rate 50 -within 6s"
		succeeds "$name: one that works again after the load" \
			"${test[@]}" "(sleep 2; : >stopped; sleep 6; rm stopped) & exec ./test.sh $name -rate 50"
	done <<-'X'
		log commit_offsets
		watch delete
		lock renew
	X
}

part_usage() {
	exits 129 '-retention does not fit lock' simrun workload lock -retention 3 -- true
	exits 129 'kv takes no bound' simrun workload kv -retention 3 -- true
	exits 129 '-lease needs lock' simrun workload log -lease 1s -- true
	exits 129 'an invalid retention' simrun workload log -retention 0 -- true
	answers 125 'a misspelt member is no empty log' 'malformed answer.*"offsets":\{"0":0\}' \
		"${calm[@]}" simrun workload log -- sh -c 'read -r line; echo "{\"type\":\"poll_ok\",\"messages\":{}}"; read -r line'
	use_store
	echo '{"nodes": [{"name": "db", "cmd": ["./store"], "env": {"KEEP": "3"}}], "workload": {"name": "w",
		"generate": {"name": "log", "targets": ["tcp://db:7001"], "for": "2s", "retention": 3}}}' >retention.json
	succeeds 'retention in simrun.json' "${calm[@]}" -c retention.json
}

all_workloads() { # NAME
	succeeds "$1: log" "${calm[@]}" ./test.sh log -retention 5
	equal "$1: it gets every request" "$(succeeded)" 'commit_offsets list_committed_offsets poll send'
	exits 1 "$1: its retention shows" "${calm[@]}" ./test.sh log
	succeeds "$1: watch" "${calm[@]}" ./test.sh watch
	# One holder in 25 renews late, so the load must be long enough for some hundred of them.
	succeeds "$1: lock" "${calm[@]}" ./test.sh lock -lease 300ms -rate 100 -for 20s
	says "$1: a late renew fails" '"type":"fail".*"f":"renew"' "$history"
}

part_sdks() {
	if have python python3; then
		script "PYTHONPATH=$top/sdk/python/src python3 -B $here/store.py"
		all_workloads python
	fi
	have go go || return
	exits 0 'go: builds' env -C "$here/go" CGO_ENABLED=0 go build -buildvcs=false -o "$PWD/go-store" .
	script ./go-store
	all_workloads go
}

part_redis() {
	have redis redis-server || return
	script 'redis-server --save ""' redis://db
	succeeds 'redis: log' "${calm[@]}" ./test.sh log
	equal 'redis: it gets every request' "$(succeeded)" 'commit_offsets list_committed_offsets poll send'
	succeeds 'redis: log with retention' "${calm[@]}" ./test.sh log -retention 3
	says 'redis: it trims' '"first":[1-9][0-9]' "$history"
	fails_with 'redis: a restart loses the streams' 'linearizability' "${calm[@]}" -fault crash:node=db,at=2s,downtime=10ms ./test.sh log
	succeeds 'redis: lock' "${calm[@]}" ./test.sh lock
	equal 'redis: it gets every request' "$(succeeded)" 'acquire release renew'
}

part_etcd() {
	have etcd etcd || return
	script 'etcd --data-dir data --logger zap --log-level error' etcd://127.0.0.1
	capture "${calm[@]}" -fault crash:node=db,event=setup_complete,lag=1s,downtime=10ms ./test.sh watch -rate 40
	says 'etcd: the workload watch ends after a restart' '^[0-9]+ acknowledged'
	# Debian's etcd can miss a delete at the revision of a compaction (examples/streams), so the check leaves that out.
	jq -cs 'map(select(.f == "compact").value) as $compacted | (map(select(.f == "delete").value) - [null]) as $deleted |
		.[] | if .f == "watch" and (.value | IN($compacted[]) and IN($deleted[])) then .value = null else . end' "$history" >rest.jsonl
	answers 0 'etcd: its watches have resumed' '^ok ' simrun check -q -timeline none -model watch rest.jsonl
	equal 'etcd: it gets every request' "$(succeeded)" 'compact delete put watch'
	succeeds 'etcd: lock' "${calm[@]}" ./test.sh lock
	equal 'etcd: it gets every request' "$(succeeded)" 'acquire release renew'
	says 'etcd: it has tokens' '"type":"ok".*"f":"acquire".*"value":[1-9]' "$history"
}

case ${1-} in
'') set -- log watch lock usage ;;
long) set -- clients stopped sdks redis etcd ;;
esac
for part; do "part_$part"; done
done_testing
