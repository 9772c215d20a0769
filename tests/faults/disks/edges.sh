#!/usr/bin/env bash
# Disk faults at their edges: holes on a full disk, delays when the faults end, and a power loss during a stop.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

writes() { # NAME BYTES FREE PREPARATION [OPERAND_OF_DD]: so many of 10000 bytes fit
	answers 0 "$1" "^$2 bytes" simrun -check -fail-stop off -accept idle-fault -fault "disk-full:at=1s,free=$3" sh -c \
		"SIMRUN_NODE=db sh -c '$4; sleep 2; dd if=/dev/zero of=f bs=10000 count=1 conv=notrunc oflag=seek_bytes ${5-}' 2>&1 | cat"
}
writes 'a hole needs space' 0 0 'truncate -s 1M f'
says 'the error' 'No space left'
writes 'it takes whole blocks' 3996 8000 'truncate -s 1M f' seek=100
writes 'three blocks are enough' 10000 12288 'truncate -s 1M f'
writes 'a written block needs none' 4096 0 'echo >f; truncate -s 1M f'
writes 'nor does a reserved one' 10000 0 'fallocate -l 1M f'
writes 'nor one that is reserved beyond the end' 8192 0 ': >f; fallocate -n -l 8192 f'
writes 'truncation frees that' 0 0 ': >f; fallocate -n -l 8192 f; : >f'
reserves() { # NAME STATUS FREE LENGTH: fallocate on a file of which 8192 bytes are allocated
	exits "$2" "$1" simrun -check -fail-stop off -accept idle-fault -fault "disk-full:at=1s,free=$3" sh -c "SIMRUN_NODE=db sh -c 'fallocate -l 8192 f; sleep 2; fallocate -l $4 f'"
}
reserves 'a repeated reservation needs no space' 0 0 8192
reserves 'a longer one needs the difference' 0 4096 12288
reserves 'and no less' 1 4095 12288
writes 'a punched hole does' 8192 0 'fallocate -l 1M f; fallocate -p -o 8192 -l 4096 f'
writes 'a hole and growth share the space' 5000 5000 'truncate -s 4096 f'

for kind in aio uring; do
	${CC:-gcc} -D_GNU_SOURCE -pthread -o $kind "$top/tests/faults/$kind/steps.c" || exit 1
done
delayed() { # NAME REGEX FAULT COMMAND
	answers 0 "a quiet period ends $1" "$2" simrun -check -fault "$3" sh -c \
		"SIMRUN_NODE=db $4 | cat & sleep 2; simrun quiet 1s; sleep 2"
}
echo 'a=$(date +%s%N); sync .; echo $((($(date +%s%N) - a) / 1000000)) ms' >syncs.sh
two_seconds='^(19|20).. ms'
delayed 'a delay that outlasts its window' "$two_seconds" disk-slow:node=db,at=0s,for=1s,call=fsync,by=9s 'sh syncs.sh'
delayed 'an endless delay' "$two_seconds" delay:call=fsync,when=1,by=forever 'sh syncs.sh'
delayed 'that of kernel AIO' "$two_seconds" disk-slow:call=pwrite64,by=9s './aio write wait time'
delayed 'that of a buffered request' "$two_seconds" disk-slow:call=pwrite64,by=9s './aio buffered write time'
delayed 'that of io_uring' "$two_seconds" disk-slow:call=pwrite64,by=forever './uring write wait time'

${CC:-gcc} -static -o store "$top/tests/faults/disks/shutdown.c" || exit 1
store=(sh -c 'SIMRUN_NODE=db ./store $0 & sleep 5')
both=(-fault 'stop:node=db,at=1s,grace=2s' -fault 'power:node=db,call=fsync,path=log,since=1s,downtime=1s,policy=all-lost')
answers 1 'the power fails during a stop' 'SIGABRT' simrun "${both[@]}" "${store[@]}" ''
exits 1 'its shrink' simrun shrink -runs 12 seed-1
json_has 'keeps the stop' '.faults | map(.kind) == ["stop", "power"]' .simrun/seed-1.shrunk/plan.json
succeeds 'a correct shutdown survives it' simrun -trace events:trace "${both[@]}" "${store[@]}" correct
equal 'the node restarts once' "$(grep -c 'up again' trace)" 1
[ "${1-}" != soak ] || often_finds 'a hunt reaches a brief shutdown' -runs 300 -faults stop,power "${store[@]}" ''
done_testing
