#!/usr/bin/env bash
# Kernel AIO: the order of completions, the disk model, faults, searches, snapshots and stored runs.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
debug=$simrun-debug
share_with_users
out_file=$work/out
${CC:-gcc} -O0 -g -D_GNU_SOURCE -pthread -o steps "$top/tests/faults/aio/steps.c" || exit 1
echo 'SIMRUN_NODE=db ./steps $1 | paste -sd " "' >node.sh
power=(-fault 'power:node=db,at=1s,policy=all-lost')
as=()

shows() { # NAME REGEX STEPS OPTION...
	answers 0 "$1" "$2" "${as[@]}" "$simrun" -check -faults none "${@:4}" sh node.sh "$3"
}

outcomes() { # STEPS OPTION...: the different outputs of ten seeds
	for seed in {1..10}; do simrun -seed "$seed" -sched fifo -faults none "${@:2}" sh node.sh "$1" 2>&1; done |
		grep -o 'events:.*file: ....' | sort -u
}

holds 'the seed orders direct writes' "$(outcomes 'write write write write wait' | grep -c 'file: abcd') >= 5"
equal 'buffered writes keep their order' "$(outcomes 'buffered write write wait')" 'events: a=4096 b=4096 file: ab--'
equal 'a sync does not cover a write in flight, whichever completes first' "$(outcomes 'write sync wait' "${power[@]}" | xargs)" \
	'events: S=0 a=4096 file: ---- events: a=4096 S=0 file: ----'

shows 'O_DIRECT is not durable' 'a=4096 file: ----' 'write wait' "${power[@]}"
shows 'a sync covers a completed write' 'file: a---' 'write wait sync wait write wait' "${power[@]}"
shows 'fsync does not cover a write in flight' 'b=4096 file: a---' 'write wait write fsync wait' "${power[@]}"
shows 'it covers a buffered write' 'file: a---' 'buffered write fsync' "${power[@]}"
shows 'O_DSYNC' 'file: -b--' 'write O_DSYNC write wait' "${power[@]}"
shows 'RWF_DSYNC' 'file: -b-d' 'write RWF_DSYNC buffered write RWF_DSYNC wait' "${power[@]}"
slow=(-fault 'delay:call=pwrite64,by=1500ms')
shows 'a power loss drops a write in flight' 'file: ----' 'O_DSYNC write' "${slow[@]}" "${power[@]}"
shows 'a crash completes it' 'file: a---' write "${slow[@]}" -fault crash:node=db,at=1s

for mode in '' buffered; do
	name=${mode:-direct}
	shows "$name: a power loss before a write" '^file: ----' "$mode write wait" -fault power:call=pwrite64,when=1,policy=none-lost
	shows "$name: and after it" '^file: a---' "$mode write wait" -fault power:call=pwrite64,when=1,after,policy=none-lost
	shows "$name: disk-error" 'b=-5 file: a---' "$mode write wait write wait" -fault disk-error:call=pwrite64,path=data,when=2,then=continue
	shows "$name: bad-write" 'a=4096 file: ----' "$mode write wait" -fault bad-write:call=pwrite64,how=lost
	shows "$name: fsync-lie" 'a=4096 file: ----' "$mode RWF_DSYNC wait" -fault fsync-lie:call=pwritev2 "${power[@]}"
done
shows 'disk-full' 'e=-28.*file: abcd' 'write write write write RWF_DSYNC wait' \
	-fault disk-full:call=pwrite64+pwritev2,then=continue
shows 'fsync-error' 'S=-5' 'write wait sync wait' -fault fsync-error:call=fdatasync,then=continue
shows 'disk-slow delays only the request' '^0 ms events: a=4096 R=4096 30[01] ms' 'read write time wait time' \
	-fault disk-slow:call=pread64,by=300ms
shows 'a buffered request delays io_submit' '^300 ms' 'buffered read time' -fault disk-slow:call=pread64,by=300ms
shows '-disk-cost overlaps' '^0 ms events: .* 5[01] ms' 'write write read time wait time' -disk-cost 50ms
answers 1 'eintr' 'Interrupted system call' simrun -fault eintr:on=driver,call=io_getevents ./steps write wait
shows 'an unmapped ring is reported' 'ring of an AIO context' 'write unmap'
capture simrun -faults none -json "$work/idle.json" sh -c 'SIMRUN_NODE=db ./steps serve wait & wait'
equal 'a server that polls through AIO is idle' "$(jq -r .class "$work/idle.json")" idle

# An acknowledged write must survive.
cat >check.sh <<'END'
case $(sh node.sh "$1") in *a=4096*'file: -'*) exit 1 ;; esac
END
exits 1 'a write without a sync is lost' simrun "${power[@]}" sh check.sh 'write wait'
answers 1 'shrink names the write' 'of .data. was never made durable' simrun shrink -q seed-1
says 'and the stack of its io_submit' 'submit_at .*from submit '
exits 1 'so is one whose sync is too early' simrun "${power[@]}" sh check.sh 'write sync wait'
answers 1 'shrink says so' 'sync that was issued before the write completed' simrun shrink -q seed-1
exits 1 '-explore finds it' simrun -j 1 -explore crashes sh check.sh 'write wait'
exits 0 'but not with O_DSYNC' simrun -j 1 -explore crashes sh check.sh 'O_DSYNC write wait'

writes="nap $(printf 'write write write wait %.0s' {1..12})"
for mode in '' buffered; do
	rm -rf .simrun
	capture simrun -keep -fault crash-at-change:at=500ms,changes=4 sh node.sh "$mode $writes"
	chosen=$(hash_line)
	holds "a generator restarts a node at a ${mode:-direct} request" \
		"$(jq '[.faults[] | select(.call == "pwrite64" and .applied > 0)] | length' .simrun/seed-1/plan.json) > 0"
	cp .simrun/seed-1/plan.json plan.json
	capture simrun -plan plan.json sh node.sh "$mode $writes"
	equal 'and its plan gives the same run' "$(hash_line)" "$chosen"
done

branches_agree() { # NAME ARGUMENT...
	rm -f "$work/oracle"
	SIMRUN_DEBUG_SNAPSHOTS=20,1,$work/oracle capture "$debug" -faults none "${@:2}"
	says "$1: branches equal the straight run" '^same [1-9][0-9]* [1-9]' "$work/oracle"
}
for name in aio_files aio_life aio_wait; do branches_agree $name "$top/build/tests/guest/$name"; done
branches_agree 'requests in flight' "${power[@]}" -fault delay:call=fdatasync,when=2,by=1ms \
	sh node.sh "$(printf 'write read sync %.0s' {1..30}) wait buffered $(printf 'write sync %.0s' {1..30}) wait"

succeeds 'a run is stored' simrun -seed 2 -keep ./steps write wait
drop_behaviours .simrun/seed-2 KERNEL_AIO
capture simrun replay seed-2
says 'without KERNEL_AIO, io_setup is refused' 'Function not implemented'

if [ "$(id -u)" = 0 ]; then
	answers 1 'fs.aio-max-nr is enforced' 'temporarily unavailable' simrun sh -c 'echo 7 >/proc/sys/fs/aio-max-nr; ./steps'
	rm -rf .simrun && chown -R 65534:65534 .
	as=(setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/nonexistent USER=nobody)
fi
shows 'an ordinary user' 'file: -b--' 'write RWF_DSYNC wait' "${power[@]}"
done_testing
