#!/usr/bin/env bash
# What a short hunt tries: a store's power loss, a client's outage and threads, a kind that -faults names, and times that follow set-up.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -O1 -static -o shop "$top/tests/search/messages/shop.c" || exit 1
echo '{"faults_after_setup": true}' >setup.json
hunt=(simrun hunt -c setup.json -j 1 -json runs.json)
runs_with() { grep -c "\"$1\":{\"applied\":[1-9]" runs.json; }

cat >store.sh <<'END'
SIMRUN_NODE=db sh -c ': >>log; sleep 0.1; sync log .; while echo x >>log; do sleep 0.5; done' &
simrun setup-complete
sleep 1.4; before=$(wc -l <log); sleep 2.5
[ "$(wc -l <log)" -ge $((before + 3)) ] || [ "$1" = anything ] || simrun fail 'lost lines'
END
for seed in 1 2 3; do
	answers 1 "seed $seed: a store loses power at once" 'db loses power' "${hunt[@]}" -seed $seed -runs 2 -shrink 0 sh store.sh checked
done
answers 1 'the find names the file' '^  fix: +fsync .log.$' "${hunt[@]}" -runs 2 sh store.sh checked
silent 'and does not need posix' 'disk posix'
sed 's/sync log \.;//' store.sh >unsynced.sh
exits 0 'a program that never syncs' "${hunt[@]}" -runs 10 -keep sh unsynced.sh anything
holds 'soon loses all that it wrote' "$(grep -l all-lost .simrun/hunt-1-*/plan.json | wc -l) >= 1"
exits 0 'a hunt with a named kind' "${hunt[@]}" -fault-counts -runs 30 -faults default,bit-rot sh store.sh anything
holds 'has it in several runs' "$(runs_with bit-rot) >= 4"
sed -i 3q runs.json
holds 'and in one of the first' "$(runs_with bit-rot) == 1"
says 'it first says what its preset lacks' 'the preset default leaves out resolve, power, disk-slow'
says 'and again in its pass' '^  resolve, power, disk-slow.*left out by the options'
answers 1 'an added kind keeps power losses' 'db loses power' "${hunt[@]}" -runs 2 -shrink 0 -faults +fsync-error sh store.sh checked
silent 'and leaves out nothing' 'leaves out'
answers 0 'a pass names an excluded kind' '^  stop \(left out by the options' "${hunt[@]}" -fault-counts -runs 12 -faults +bit-rot,-stop sh store.sh anything
holds 'the added kind is injected' "$(runs_with bit-rot) >= 1"
answers 0 'a pass after few runs offers a longer hunt' '^next: .* -for 10m ' "${hunt[@]}" -runs 4 sh store.sh anything
answers 0 'once it has tried half of the crash points, it offers failing disks' '^next: .* -faults \+disk-full,\+disk-error ' \
	"${hunt[@]}" -runs 130 sh store.sh anything
sweep_hash() { capture simrun -seed 3 "$@" sh store.sh anything && last_hash; }
equal 'a sweep adds to its preset' "$(sweep_hash -faults steady,+power:rate=1/s)" "$(sweep_hash -faults steady,default,power:rate=1/s)"
equal 'or to the named kinds' "$(sweep_hash -faults steady,crash,+crash:rate=1/s)" "$(sweep_hash -faults crash:rate=1/s)"
answers 129 'a preset cannot be added' "'heavy' is a preset" simrun -faults +heavy true

cat >impatient.sh <<'END'
SIMRUN_NODE=db ./shop &
sleep 1; simrun setup-complete
for key in {a..t}; do
	if (exec 3<>/dev/tcp/127.0.0.1/7000 && echo "GET $key" >&3); then refused=0; else refused=$((refused + 1)); fi
	[ "$refused" -lt 8 ] || simrun fail 'it gives up'
	sleep 1
done
END
answers 1 'a dependency soon has a long outage' 'it gives up' "${hunt[@]}" -runs 10 -until-fail -shrink 0 -dependency db bash impatient.sh
${CC:-gcc} -g -pthread -o two_senders "$top/tests/search/hunt/two_senders.c" || exit 1
often_finds "its client's threads soon get switches" -runs 30 -dependency db \
	sh -c 'SIMRUN_NODE=db ./shop & sleep 1; exec ./two_senders'

# The first power losses select all files.
cat >record.sh <<'END'
SIMRUN_NODE=db sh -c '[ -e log ] || { : >log; sync log .; printf "one%3000s" x >>log; }; sleep 9' &
sleep 2
grep -q one log || { [ "$1" = torn ] && [ ! -s log ]; }
END
capture simrun -seed 2 -disk ext4 -fault 'power:node=db,at=1s,downtime=1ms,lose=write:*' sh record.sh lost
exits 1 'a short shrink of lose=write:*' simrun shrink -runs 2 seed-2
cause_has 'names the write' '.details.operations[0] | [.what, .length, .name] == ["write", 3003, "log"]' .simrun/seed-2.shrunk
capture simrun -seed 3 -disk posix -fault 'power:node=db,at=1s,downtime=1ms,lose=head:*' sh record.sh torn
exits 1 'a shrink of lose=head:*' simrun shrink seed-3
cause_has 'says what is left' '.details.operations[0] | [.fate, .selector, .name] == ["torn", "head", "log"]' .simrun/seed-3.shrunk
cause_has 'and recommends no sync' '.kind == "torn-operation"' .simrun/seed-3.shrunk

# Set-up takes 1 to 8 s, and little of the cost, so most runs have their own.
cat >election.sh <<'END'
SIMRUN_NODE=db sh -c 'while sleep 0.5; do echo tick; done' &
sleep $((1 + SRANDOM % 8))
simrun setup-complete
for _ in 1 2 3 4; do sleep 0.5; done
END
exits 0 'a set-up of varying length' "${hunt[@]}" -runs 30 -faults pause bash election.sh
holds 'leaves the faults in the workload' "$(runs_with pause) >= 24"

cat >late.sh <<'END'
SIMRUN_NODE=db ./shop &
sleep 3
simrun setup-complete
sleep 1
SIMRUN_NODE=client ./shop talk PING | grep -q 'after 0' || [ "$1" = anything ] || simrun fail late
END
exits 1 'two faults that follow set-up' simrun -c setup.json -fault pause:node=db,event=setup_complete,lag=876ms,for=5s \
	-fault clock-jump:node=db,event=setup_complete,lag=300ms,by=1s sh late.sh checked
exits 1 'are shrunk' simrun shrink seed-1
json_has 'to one' '.faults | map([.kind, .node, .event]) == [["pause", "db", "setup_complete"]]' .simrun/seed-1.shrunk/plan.json
exits 0 'which is pinned' simrun pin seed-1 late.pin.json
says 'with its trigger' setup_complete late.pin.json

# The edit moves the time at which a restart does harm from the first second after set-up to the last four.
cat >window.sh <<'END'
SIMRUN_NODE=db sh -c '[ ! -e open ] || simrun fail restarted; sleep 99' &
sleep 0.1
simrun setup-complete
sleep 0; : >open; sleep 4
END
exits 1 'a restart soon after set-up' simrun -c setup.json -fault crash:node=db,event=setup_complete,lag=100ms,downtime=1ms sh window.sh
capture simrun pin seed-1 window.pin.json
sed -i 's/^sleep 0;/sleep 1;/' window.sh
exits 1 'fails its retest after an edit' simrun retest -j 1 -runs 30 -json runs.json window.pin.json
holds 'whose neighbours move it' "$(jq -s 'map(select(.chosen_as == "close" and .same_failure)) | length' runs.json) > 0"
silent 'and wait for no second set-up' 'crash\.1[^"]*when=' runs.json

for snapshots in off stats; do
	rm -r .simrun
	capture simrun -c setup.json -fault pause:node=db,event=setup_complete,lag=987654us,for=2s sh -c \
		'dd if=/dev/zero of=f bs=1 count=1500; . ./late.sh' sh checked
	capture simrun shrink -snapshots $snapshots seed-1
	jq -r .determinism_hash .simrun/*/result.json >$snapshots.hashes
done
says 'a branch can change such a fault' 'snapshots: [1-9][0-9]* of .* 0 runs repeated'
equal 'and equals a run from the beginning' "$(cat stats.hashes)" "$(cat off.hashes)"
exits 0 'a hunt of two nodes' "${hunt[@]}" -runs 40 -faults -late-message,-lost-message,-silence,-crash,-stop sh late.sh anything
silent 'starts none late' start-delay runs.json
done_testing
