#!/usr/bin/env bash
# A find calls a sync verified only if simrun has tried that sync, and similar runs pass with it too.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

cause() { jq -c ".[0] | $1" .simrun/seed-1.shrunk/cause.json; }
explain() { # NAME OPTION... COMMAND...
	rm -rf .simrun
	exits 1 "$1: the run fails" simrun -q -seed 1 -sched fifo "${@:2}"
	exits 1 "$1: it is shrunk" simrun shrink seed-1
}

# The node fails if it starts during a backup. Without its index it starts later, and only so meets one.
cat >late.sh <<'END'
SIMRUN_NODE=db sh -c '[ ! -e begun ] || [ -s index ] || sleep 0.4
	: >begun && sync && echo 1 >index
	[ ! -e backup ] || simrun fail "started during a backup"; exec sleep 99' &
for i in 1 2 3; do sleep 0.89; : >backup; sleep 0.11; rm backup; done
END
explain 'luck' -fault power:node=db,at=1.52s,downtime=1ms,policy=all-lost sh late.sh
equal 'luck: the sync is not proved' "$(cause '[.proved, .passed_once]')" '[false,true]'
says 'luck: the find says so' '^ +not enough: '
silent 'luck: and verifies nothing' 'verified'

# The node writes a record, and syncs it a second later. With EARLY it acknowledges the record before that. After a
# restart it reports a record that it finds, with SYNCS only after a sync.
cat >node.sh <<'END'
if [ -e begun ]; then
	sleep 0.2
	[ -z "${SYNCS-}" ] || sync log
	[ ! -s log ] || echo seen
else
	: >begun && sync && echo record >log
	[ -z "${EARLY-}" ] || echo seen
	sleep 1 && sync log
fi
exec sleep 99
END
cat >test.sh <<'END'
: >log
SIMRUN_NODE=db sh node.sh | { read -r line && : >seen; cat; } &
sleep 3
[ ! -e seen ] || [ -s log ] || simrun fail 'a record is lost'
END
crash=crash:id=crash,node=db,at=500ms,downtime=1ms
power=power:node=db,end-of=crash,downtime=1ms,lose=write:log

explain 'a recovery without a sync' -fault $crash -fault $power,lag=500ms sh test.sh
says 'the find advises one' '^  fix: +after the restart, fsync .log.$'
equal 'and has tried that' "$(cause '[.remedy.durable, .proved]')" '[["restart:write:./log"],true]'
equal 'its key is that of any sync of the file' "$(cause .key)" '"durable write:./log"'

# A small budget leaves the needless crash in the plan.
rm -rf .simrun
exits 1 'an early acknowledgement: the run fails' simrun -q -seed 1 -sched fifo -env EARLY=1 -env SYNCS=1 \
	-fault crash:id=crash,node=db,call=fsync,path=log,downtime=1ms -fault $power,lag=100ms sh test.sh
exits 1 'an early acknowledgement: it is shrunk' simrun shrink seed-1
silent 'the recovery, which syncs, is not blamed' 'after the restart'
equal 'the sync after the write is' "$(cause '[.remedy.durable, .proved]')" '[["write:./log"],true]'

# Two nodes keep a copy each. The power fails just as the first syncs its copy, and the second has no sync at all.
cat >copies.sh <<'END'
: >first; : >second
SIMRUN_NODE=a sh -c '[ -e a ] || { : >a && sync && echo 1 >first && cat first && sync first; }; exec sleep 99' |
	{ read -r line && : >seen; cat; } &
SIMRUN_NODE=b sh -c 'sleep 0.1; [ -e b ] || { : >b && sync && echo 1 >second; }; exec sleep 99' &
sleep 0.15
[ -e seen ] && [ -s second ] || exit 0
sleep 2
[ -s first ] || [ -s second ] || simrun fail 'both copies are lost'
END
explain 'two losses' -fault power:node=a,call=fsync,path=first,downtime=1ms,lose=write:first \
	-fault power:node=b,at=1s,downtime=1ms,lose=write:second sh copies.sh
says 'the find advises the sync that the program lacks' '^  fix: +fsync .second.$'

# The write that matters comes after more lost writes than the results list.
cat >many.sh <<'END'
: >index; : >map
SIMRUN_NODE=db bash -c '[ -e begun ] || { : >begun && sync; for i in {1..2100}; do echo $i; done >>index; echo 1 >>map; }
	exec sleep 99' &
sleep 0.9
[ -s map ] || exit 0
sleep 1
[ -s map ] || simrun fail 'the map is lost'
END
explain 'many losses' -fault power:node=db,at=1s,downtime=1ms,policy=all-lost sh many.sh
says 'the find advises a sync of the last file' '^  fix: +fsync .map.$'
equal 'whose write the first run lists too' \
	"$(jq -c '.power_losses[0] | [(.operations[-1].path | endswith("map")), .more]' .simrun/seed-1/result.json)" '[true,100]'
done_testing
