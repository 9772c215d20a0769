#!/usr/bin/env bash
# What simrun shrink does besides removing faults. tests/commands/cli/replay.sh tests removal and the command line.
# shellcheck disable=SC2016 # guests expand what is in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out

# Fails if the node's two sleeps of a second take 3 seconds or more.
cat >late.sh <<'END'
SIMRUN_NODE=n1 sh -c 'sleep 1; sleep 1; echo done >f' &
sleep 3
[ -s f ]
END
pauses=()
for i in 0 1 2 3 4 5 6 7; do pauses+=(-fault "pause:node=n1,at=$((900 + 160 * i))ms,for=160ms"); done
exits 1 'eight short pauses' simrun "${pauses[@]}" sh late.sh
exits 1 'eight short pauses: shrink' simrun shrink -v seed-1
says 'eight short pauses: become one' '^seed 1 fails with 1 of its 8 faults'
says 'eight short pauses: with round numbers' '^  ([a-z]+:)? +pause:id=[^,]*,node=n1,for=[0-9.]{1,4}s,at=[0-9]{1,3}ms$'
exits 1 'eight short pauses: replay' simrun replay seed-1.shrunk
exits 1 '-runs' simrun shrink -q -runs 4 seed-1
says '-runs: leaves one for the run directory' '\(3 runs\)$'
says '-runs: says that it stopped' '^  ([a-z]+:)? +stopped at the limit'
silent '-runs: claims nothing that it did not try' 'depends on thread order'

# Fails if the node was started twice.
cat >twice.sh <<'END'
sleep 0.25
SIMRUN_NODE=n1 sh -c 'echo start >>starts; sleep 3; :'
[ "$(wc -l <starts)" -lt 2 ]
END
exits 1 'a power loss' simrun -disk posix -fault power:node=n1,at=2.345678s,downtime=765ms,policy=none-lost sh twice.sh
exits 1 'a power loss: shrink' simrun shrink -v seed-1
says 'a power loss: becomes an early, short crash' '^  ([a-z]+:)? +crash:id=crash-1,node=n1,downtime=1ms,at=300ms$'
silent 'a power loss: does not need posix' 'no more than POSIX'
equal 'a power loss: is stored with ext4' "$(jq -r .config.disk .simrun/seed-1.shrunk/run.json)" ext4

# On ext4, syncing a new file also makes its directory entry durable.
cat >entry.sh <<'END'
SIMRUN_NODE=n1 sh -c '[ -e started ] && exit; echo x >data; sync data; sleep 2; :' &
sleep 1
touch started
wait
[ -e data ]
END
exits 1 'a lost directory entry' simrun -disk posix -fault power:node=n1,at=1.5s,policy=all-lost sh entry.sh
exits 1 'a lost directory entry: shrink' simrun shrink -q -runs 8 seed-1
says 'a lost directory entry: needs posix, also on a small budget' 'no more than POSIX'

# The crash depends on the pause for its trigger and its target.
exits 1 'a chain' simrun -fault pause:id=first,node=n1,at=1s,for=10ms \
	-fault 'crash:id=second,node=target(first),end-of=first,lag=5ms' sh twice.sh
exits 1 'a chain: shrink' simrun shrink -v seed-1
says 'a chain: loses its first fault' '^seed 1 fails with 1 of its 2 faults'
says 'a chain: the second gets a node and a time' '^  ([a-z]+:)? +crash:id=second,node=n1,downtime=1ms,at=300ms$'

# With one restart, the test takes so many seconds more, and then fails in the same way.
cat >waits.sh <<'END'
for node in a b; do SIMRUN_NODE=$node sh -c 'echo >>starts; exec sleep 9999' & done
sleep 10
case $(wc -l <starts) in
2) exit ;;
3) while sleep "$1" && $2; do :; done ;;
esac
simrun fail 'a node has restarted'
END
crashes=(-sched fifo -fault 'crash:node=a,at=1s,downtime=1s' -fault 'crash:node=b,at=3s,downtime=1s')
exits 1 'candidates that wait for ever' simrun "${crashes[@]}" sh waits.sh 50 true
exits 1 'candidates that wait for ever: shrink' simrun shrink -runs 8 seed-1
says 'candidates that wait for ever: are not taken' '^seed 1 fails with 2 of its 2 faults'
says 'candidates that wait for ever: are cut and counted' '^  note: +[2-6] smaller runs had not ended after (220s|3m40s) '
exits 1 'a candidate that fails later' simrun "${crashes[@]}" sh waits.sh 200 false
exits 1 'a candidate that fails later: shrink' simrun shrink -runs 8 seed-1
says 'a candidate that fails later: is taken' '^seed 1 fails with 1 of its 2 faults'
silent 'a candidate that fails later: is not cut' 'had not ended'

# A replacement must not pause a node that is exempt from pauses.
echo '{"nodes": [{"name": "n1", "faults": {"pause": false}}]}' >exempt.json
exits 1 'an exempt node' simrun -c exempt.json -fault suspend:node=n1,at=0.5s,for=2s sh late.sh
exits 1 'an exempt node: shrink' simrun shrink -v seed-1
says 'an exempt node: is not paused' '^  ([a-z]+:)? +suspend:'
exits 1 'another node' simrun -fault suspend:node=n1,at=0.5s,for=2s sh late.sh
exits 1 'another node: shrink' simrun shrink -v seed-1
says 'another node: is paused' '^  ([a-z]+:)? +pause:'
done_testing
