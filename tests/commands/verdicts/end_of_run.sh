#!/usr/bin/env bash
# What must have happened by the end of a run, and which failures are only unclear. Usage: end_of_run.sh [PART...]
# shellcheck disable=SC2016,SC2317 # the guests' shell expands these; parts are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
requires 'the end of a run' jq
${CC:-gcc} -g -w -o store "$top/tests/faults/fail_stop/store.c" || exit 1

# Prints the status of a single run, and the value of a jq expression for its result.
result_of() { # EXPRESSION ARGUMENTS...
	capture simrun -faults none -json run.json "${@:2}"
	echo "$? $(jq -r "select(.verdict) | $1" run.json)"
}

pin_last() { capture simrun pin -f seed-1 "$1"; } # FILE

workload_setup() {
	local crash=(-fault 'crash:node=db,at=50ms,downtime=10ms')

	cat >start.sh <<-'END'
		while [ -e lock ]; do sleep 5; done
		touch "$1" && sleep 0.2 && rm "$1" && exec ./store exit
	END
	cat >load.sh <<-'END'
		SIMRUN_NODE=db sh start.sh "$1" &
		simrun workload register -targets "http://db:$2" -http-write 'PUT /$KEY/$VALUE' -for 1s -rate 20 -setup 2s -within 4s
	END
	equal 'a stale lock from the first start fails the run' "$(result_of .class "${crash[@]}" sh load.sh lock 7001)" '1 liveness'
	replays_alike 1 'its replay agrees' .simrun/seed-1
	equal 'a server without that lock passes' "$(result_of .verdict "${crash[@]}" sh load.sh other 7001)" '0 pass'
	equal 'a fault that only outlasts the set-up gives no verdict' \
		"$(result_of .class -fault crash:node=db,at=50ms,downtime=1h sh load.sh other 7001)" '2 inconclusive'
	equal 'nor does a set-up that fails without faults too' "$(result_of .class "${crash[@]}" sh load.sh other 7002)" '2 inconclusive'
}

# The node "app" looks for "db" only once, so it never becomes ready if that starts late.
declared_setup() {
	local late=(-fault 'start-delay:node=db,for=2s') more
	local start='SIMRUN_NODE=db sh -c ": >up; exec sleep 999" & SIMRUN_NODE=app sh -c "sleep 1; $0 && : >ready; exec sleep 999" &'
	local poll=(sh -c "$start until [ -e ready ]; do sleep 10; done; simrun setup-complete")

	mkdir -p template && ln -sf /bin/true template/singleton_driver_check
	for more in '' ', "liveness": {"within": "20s"}' ', "templates": {"dir": "template"}'; do
		echo '{"faults_after_setup": true, "duration": "30s"'"$more}" >setup.json
		equal "a late start stalls the set-up$more" "$(result_of .class -c setup.json "${late[@]}" "${poll[@]}" '[ -e up ]')" '1 liveness'
	done
	echo '{"faults_after_setup": true, "duration": "30s"}' >setup.json
	equal 'a set-up that completes after the faults has no verdict' \
		"$(result_of .class -c setup.json -fault start-delay:node=db,for=1h "${poll[@]}" 'until [ -e up ]; do sleep 5; done')" '2 inconclusive'
	equal 'one that never completes is invalid' "$(result_of .verdict -c setup.json "${late[@]}" "${poll[@]}" false)" '2 invalid'
	echo '{"faults_after_setup": true}' >setup.json
	equal 'a set-up that is blocked for good fails without a duration' "$(result_of .verdict -c setup.json "${late[@]}" sh -c \
		'mkfifo never; SIMRUN_NODE=db touch up & sleep 1; [ -e up ] || read -r _ <never; simrun setup-complete')" '1 fail'
}

endless_driver() {
	local evidence gaps='[.gaps[]?.name] | join(",")'

	echo '{"duration": "5s"}' >timed.json
	for evidence in 'simrun prop reachable begun' 'simrun op ok $(simrun op invoke 1 put k 1)' \
		'SIMRUN_NODE=n simrun prop reachable begun &'; do
		equal "a driver that has not ended is a gap: $evidence" \
			"$(result_of "$gaps" -c timed.json sh -c "$evidence"$'\n''sleep 99')" '2 unfinished-driver'
	done
	exits 0 '-accept names it' simrun -faults none -c timed.json -accept unfinished-driver sh -c 'simrun prop reachable begun; sleep 99'
	exits 2 'but that is no evidence' simrun -faults none -c timed.json -accept unfinished-driver sleep 99
	exits 2 'one such run is enough in a sweep' simrun -faults none -seeds 1-12 -json all.json -c timed.json \
		sh -c 'simrun prop reachable begun; case $(simrun random) in *[0-4]) sleep 99 ;; esac'
	equal 'although other runs end' "$(jq -sc 'map(select(.verdict).time_horizon) | unique' all.json)" '[false,true]'
}

descendants() { # PID
	local child
	for child in $(pgrep -P "$1"); do
		echo "$child"
		descendants "$child"
	done
}

has_victim() { # PID
	local pid
	for pid in $(descendants "$1"); do
		[ "$(cat "/proc/$pid/comm" 2>/dev/null)" != victim ] || victim=$pid
	done
	[ -n "$victim" ] && grep -q started "$out_file"
}

# Kills the guest "victim" of a run, which then goes on for a few more seconds unless simrun notices.
host_kills() { # NAME SCRIPT
	local victim='' pid

	simrun -faults none -timeout 1m -json run.json sh -c "$2" >"$out_file" 2>&1 </dev/null &
	pid=$!
	await "$pid" has_victim "$pid" && kill -KILL "$victim"
	wait "$pid"
	equal "$1" "$? $(jq -r 'select(.verdict) | .class' run.json)" '125 harness'
}

killed_guests() {
	local busy='i=0; while [ $i -lt 99999999 ]; do i=$((i + 1)); : </dev/null; done'

	cp "$(command -v dash || command -v bash)" victim
	host_kills 'the host kills a node that runs' "SIMRUN_NODE=db ./victim -c '$busy' & sleep 0.001; echo started; wait \$!"
	host_kills 'or one that is blocked' "mkfifo never; SIMRUN_NODE=db ./victim -c 'read x <never' & sleep 1; echo started; $busy"
	host_kills 'or the driver' "exec ./victim -c 'echo started; $busy'"
	succeeds "the script's own SIGKILL is no error" simrun -faults none sh -c 'SIMRUN_NODE=db sleep 9 & sleep 1; kill -9 $!; wait'
}

missing_retry() {
	local crash=(-fault 'crash:node=db,at=500ms,downtime=5s') fact='.missing_retry // false'
	local start='SIMRUN_NODE=db ./store exit & sleep 1' ask='(: </dev/tcp/127.0.0.1/7001)'

	equal 'a script that gives up at once is unclear' "$(result_of "$fact" "${crash[@]}" bash -c "$start; $ask")" '2 true'
	exits 2 'so is its replay' simrun replay seed-1
	pin_last retry.pin.json
	exits 1 'a retest fails at its own failure' simrun retest -j 1 -runs 2 retry.pin.json
	drop_behaviours .simrun/seed-1 UNCLEAR_RETRIES_AND_ASSERTIONS
	exits 1 'a run of an earlier release keeps its status' simrun replay seed-1
	exits 2 'a hunt has the same status' simrun hunt -j 1 -runs 2 -shrink 0 -finds finds.json "${crash[@]}" bash -c "$start; $ask"
	equal 'and marks the find' "$(jq -c '[.unclear, .lacks_retry]' finds.json)" '[true,true]'
	equal 'a script that has retried fails' "$(result_of "$fact" "${crash[@]}" bash -c "$start; $ask || { sleep 1; $ask; }")" '1 false'
	equal 'a missing retry hides no dead server' "$(result_of "$fact" "${crash[@]}" bash -c \
		"SIMRUN_NODE=other sh -c 'sleep 0.1; exit 3' & $start; $ask")" '1 false'
	equal 'nor a false property' "$(result_of "$fact" "${crash[@]}" bash -c "$start; $ask || simrun prop always served false")" '1 false'
	equal 'nor a race that a short delay shows' "$(result_of "$fact" -fault pause:node=db,at=0s,for=20ms bash -c \
		"SIMRUN_NODE=db sh -c 'sleep 0.01; exec ./store exit' & sleep 0.02; $ask")" '1 false'
}

# Prints the status and the fact for a node that runs the Python code after a failed write.
asserting() { # CODE [OPTION...]
	printf '%s\n' 'import os, sys, time' 'try: time.sleep(0.1); os.write(os.open("log", os.O_WRONLY | os.O_CREAT), b"x")' \
		"except OSError as e: error = e" 'else: time.sleep(99)' "$1" >node.py
	result_of '.asserted_stop // false' -fault disk-error:node=db,call=write,path=log,when=1 "${@:2}" \
		sh -c 'SIMRUN_NODE=db python3 -IS node.py & sleep 5; simrun quiet 1h; sleep 1; eval "${LAST-}"'
}

assertions() {
	local log='print(error, file=sys.stderr)'

	have 'assertions' python3 || return 0
	equal 'an assertion that quotes its disk error is unclear' "$(asserting 'assert False, error')" '2 true'
	pin_last stop.pin.json
	exits 1 'a retest fails at its own failure' simrun retest -j 1 -runs 1 stop.pin.json
	equal 'so is one after a log line' "$(asserting "$log; assert False")" '2 true'
	equal '-disk-error-panics any does not accept it' "$(asserting "$log; assert False" -disk-error-panics any)" '2 true'
	equal 'an assertion hides no later failure' "$(asserting "$log; assert False" -env 'LAST=simrun fail lost')" '1 false'
	equal 'one that does not name the error fails' "$(asserting 'assert False')" '1 false'
	equal 'so does one long after the log line' "$(asserting "$log; time.sleep(3); assert False")" '1 false'
	equal 'and a runtime error after it' "$(asserting "$log; len(None)")" '1 false'
}

[ $# != 0 ] || set -- workload_setup declared_setup endless_driver killed_guests missing_retry assertions
for part; do
	rm -rf .simrun
	"$part" || not_ok "$part" 'the part could not be set up'
done
done_testing
