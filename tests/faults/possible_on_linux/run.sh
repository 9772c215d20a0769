#!/usr/bin/env bash
# Random faults and holds do only what Linux can do, and stored runs from before each correction keep their behaviour.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
out_file=$work/out
# shellcheck disable=SC2016 # the driver prints the node's output, which a run that passes would not show
as_node=(sh -c 'SIMRUN_NODE=n "$@" >log; status=$?; cat log; exit $status' sh)

exits 0 'io_cases builds' cc -o io_cases "$here/io_cases.c"
exits 0 'state builds' cc -o state "$here/state.c"

answers 0 'Linux hits no case' '^0 cases are wrong' "$private_net" ./io_cases none
answers 0 'a run without faults hits no case' '^0 cases are wrong' simrun -seed 1 -faults none ./io_cases none
for kind in short eintr eagain; do
	answers 0 "$kind hits exactly the cases of the table" '^0 cases are wrong' \
		simrun -seed 1 -keep -fault "$kind:node=n,at=0s" "${as_node[@]}" ./io_cases "$kind"
	drop_behaviours .simrun/seed-1 STRICT_IO_FAULTS
	case $kind in short) old=WAITALL ;; eintr) old=POLL_BLOCKED ;; eagain) old=AT_END ;; esac
	capture simrun replay seed-1
	says "$kind in an older run also hits $old" "^$old: expected no hit"
done
answers 1 'a fault that is aimed at a syscall cuts MSG_WAITALL' '^WAITALL: expected no hit' \
	simrun -seed 1 -fault short:node=n,call=recvfrom "${as_node[@]}" ./io_cases none

for hold in 'delay:call=access,path=/marker,by=1ms' 'pause-thread:call=access,path=/marker,for=5ms' 'slow:node=n,at=0s'; do
	answers 0 "a thread is running during ${hold%%:*}" 'asleep after its work' \
		simrun -seed 1 -fault "$hold" "${as_node[@]}" ./state
done
exits 0 'a preempted thread is running' simrun -seeds 1-10 -j 1 -preempt default ./state
capture simrun -seed 1 -keep -fault delay:call=access,path=/marker,by=1ms "${as_node[@]}" ./state
drop_behaviours .simrun/seed-1 RESIDENT_SIZE_AND_STATE
capture simrun replay seed-1
says 'an older run shows a held thread asleep' 'asleep too early'
done_testing
