#!/usr/bin/env bash
# Nodes that are not under test: the ways to say so, and which faults they get.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -O1 -g -pthread -o web "$top/tests/search/mild/web.c" || exit 1

rest='./web serve store & ./web ask anything'
named=(sh -c "SIMRUN_NODE=db $rest")
inner='"(power|disk-slow|clock-[a-z]*|leap|pause-thread|short|eintr|eagain|start-delay)":\{'

kinds() { # NAME ARGUMENTS...: a run with many faults
	succeeds "$1" simrun -json runs.json "${@:2:2}" -faults power:rate=1/s,downtime=1ms -faults clock-jump:rate=2/s \
		-faults pause:rate=4/s,for=1ms "${@:4}"
}
spared() {
	kinds "$@"
	says "$1: it is paused" '"pause":\{' runs.json
	silent "$1: its disk and clock are spared" "$inner" runs.json
}

kinds 'an ordinary node' -seed 1 sh -c "SIMRUN_DEPENDENCY=0 SIMRUN_NODE=db $rest"
says 'an ordinary node: loses power' '"power":\{' runs.json
spared 'the option' -dependency db -keep "${named[@]}"
answers 0 'the option: its run replays' 'PASS' simrun replay .simrun/seed-1
spared 'an unnamed server' -dependency web1 sh -c "$rest"
spared 'the variable' -seed 1 sh -c "SIMRUN_DEPENDENCY=1 SIMRUN_NODE=db $rest"
spared 'simrun start' -seed 1 sh -c "simrun start db -dependency $rest"
echo '{"nodes": [{"name": "db", "dependency": true, "cmd": ["./web", "serve", "store"]}]}' >node.json
spared 'a member of the node' -c node.json ./web ask anything
echo '{"dependencies": ["db"]}' >list.json
spared 'the list' -c list.json "${named[@]}"

early='suppressed: the dependency is not up'
for fault in crash:node=db 'partition:groups=db|driver,for=1ms'; do
	answers 2 "$fault waits until it has loaded" "crash.*$early|partition.*$early" \
		simrun -dependency db -fault "$fault,at=500ms" -fault pause:node=db,at=2s "${named[@]}"
	succeeds "$fault, later" simrun -dependency db -fault "$fault,at=1500ms" "${named[@]}"
	silent "$fault, later: fires" "(crash|partition).*$early"
done
answers 2 'its recovery is spared too' "second.*$early" simrun -dependency db -fault crash:node=db,at=2s,downtime=1ms \
	-fault crash:id=second,node=db,at=2500ms "${named[@]}"
sed 's/"dependency"/"healthcheck": {"test": "sleep 3", "interval": "100ms"}, &/' node.json >health.json
answers 2 'faults wait for its health check' "crash.*$early" \
	simrun -c health.json -fault crash:node=db,at=2s -fault pause:node=db,at=4s ./web ask anything
silent 'and fire after it' "pause.*$early"

answers 0 'a wrong name' "no node 'bd'; the nodes were: db" simrun -faults none -dependency db,bd "${named[@]}"
answers 0 'a node that is never up' 'db never waited for input' simrun -dependency db sh -c 'SIMRUN_NODE=db sleep 1; true'
answers 129 'an empty name' "invalid node name ''" simrun -dependency db, true
answers 129 'the driver' 'the driver cannot be a dependency' simrun -dependency driver true

exits 0 'a hunt' simrun hunt -j 1 -runs 120 -fault-counts -json runs.json -dependency db,bd "${named[@]}"
says 'a hunt: reports the wrong name' "no node 'bd'"
silent 'a hunt: spares its disk, clock and threads' "$inner" runs.json
for kind in crash stop pause partition reset; do
	says "a hunt: has $kind" "\"$kind\":\\{" runs.json
done
says 'a hunt: says what it left out' 'start-up of dependencies: db$'

exits 0 'a hunt without the option' simrun hunt -j 1 -runs 80 -json runs.json -faults power,disk-slow,reset "${named[@]}"
with_disks=$(grep -cE '"(power|disk-slow)":\{' runs.json)
with_resets=$(grep -c '"reset":{' runs.json)
only_resets=$(grep '"reset":{' runs.json | grep -cvE '"(power|disk-slow)":\{')
# Most runs of a store's hunt go to its crash points, and some of those have a reset too.
holds 'a hunt without the option: disks get runs, and so do links' "$with_disks >= 10 && $with_resets >= 6 && $only_resets >= 3"

if have 'a stock server' redis-server redis-cli; then
	cat >queue.sh <<-'END'
		SIMRUN_NODE=redis redis-server --appendonly yes --appendfsync no --hz 1 &
		sleep 1; redis-cli set job 1; sleep 3
		[ "$(redis-cli get job)" = 1 ] || simrun fail 'the job is lost'
	END
	answers 1 'a find in a stock server suggests the option' 'add -dependency redis$' \
		simrun hunt -j 1 -runs 2 -shrink 0 -fault power:node=redis,at=2s,policy=all-lost sh queue.sh
fi
exits 1 "a find in the user's server" simrun hunt -j 1 -runs 2 -shrink 0 -fault power:node=db,at=1200ms \
	sh -c 'SIMRUN_NODE=db ./web serve store & ./web ask once'
silent "a find in the user's server: does not" 'add -dependency'
done_testing
