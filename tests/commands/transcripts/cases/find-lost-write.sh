# shellcheck shell=bash
# The cause and the fix of a power loss that loses or tears a write.
script record.sh <<'END'
SIMRUN_NODE=db sh -c '[ -e log ] || { : >log; sync log .; printf "one%3000s" x >>log; }; sleep 9' &
sleep 2
grep -q one log || { [ "$1" = torn ] && [ ! -s log ]; }
END
mask '/^  (cause|fix):|^ {10}[a-z]/!d' '/also fails with/d'
capture simrun -disk ext4 -fault 'power:node=db,at=1s,downtime=1ms,lose=write:*' ./record.sh lost
piped simrun shrink -runs 2 seed-1
capture simrun -disk posix -fault 'power:node=db,at=1s,downtime=1ms,lose=head:*' ./record.sh torn
piped simrun shrink -runs 12 seed-1

# The failure needs garbage in one file, which lose= cannot describe, and the loss of a write to another.
script segments.sh <<'END'
: >t1
: >t2
SIMRUN_NODE=db sh -c '[ ! -s t2 ] || exit 0; echo y >>t1; echo xxxxxxxx >>t2; sync t2'
[ -z "$(tr -d 'x\n\0' <t2)" ] || [ -s t1 ]
END
capture simrun -seed 19 -sched fifo -disk posix -fault power:node=db,downtime=1ms,call=fsync,when=1,policy=posix-random \
	sh segments.sh
piped simrun shrink -runs 24 seed-19

# The recovery trusts a write that a crash has left unsynced.
# shellcheck disable=SC2154 # command.sh sets $top
"${CC:-gcc}" -g -o store "$top/tests/search/finds/errors.c"
touch wal request
script recovery.sh <<'END'
[ "$(SIMRUN_NODE=db ./store recovers)" != 10 ]
END
capture simrun -fault crash:node=db,call=fdatasync,when=1,downtime=1ms \
	-fault power:node=db,downtime=1ms,policy=all-lost,at=1s ./recovery.sh
piped simrun shrink -runs 12 seed-1
