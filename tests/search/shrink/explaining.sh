#!/usr/bin/env bash
# A hunt explains a find from its snapshots, and in few runs.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

cat >test.sh <<'END'
dd if=/dev/zero of=/dev/null bs=1 count=3000 status=none
SIMRUN_NODE=server sh -c 'echo up >>starts; exec sleep 99' &
sleep 0.1
simrun setup-complete
sleep 8
[ "$(wc -l <starts)" = 1 ] || simrun fail 'the server has restarted'
END
echo '{"faults_after_setup": true}' >setup.json

# The runs of the last command that began from nothing.
whole_runs() { grep '^simrun: snapshots: ' "$out_file" | tr -c '0-9\n' ' ' | awk '{ n += $2 - $1 + $7 } END { print n }'; }
further_runs() { sed -n 's/^explaining took \([0-9]*\) .*/\1/p' "$out_file"; }
find_dir() { sed -n 's/^reproduce: .* replay //p' "$out_file" | tail -n 1; }
find_hash() { jq -r .determinism_hash "$(find_dir)/result.json"; }

hunt() { # NAME OPTION...
	rm -rf .simrun
	exits 1 "$1" simrun hunt -c setup.json -j 1 -seed 1 -v -faults crash -snapshots stats "${@:2}" sh test.sh
}

# One run from nothing records the messages of a find. The same run confirms its failure.
hunt 'a find that is not shrunk' -runs 20 -until-fail -shrink 0
unshrunk=$(whole_runs)
says 'has its conversation' 'the run fails' "$(find_dir)/conversation.jsonl"
hunt 'a find' -runs 20 -until-fail
says 'has one fault' '^  (cause|fault):  server crashes'
equal 'shrinking repeats the start-up only for the stored run' "$(whole_runs)" $((unshrunk + 1))
holds 'it takes few runs' "$(further_runs) <= 10"
hash=$(find_hash)
equal 'it is stored with the usual file system' "$(jq -r .config.disk "$(find_dir)/run.json")" ext4
answers 1 'and replays' "determinism hash $hash" simrun replay "$(find_dir)"
hunt 'without snapshots' -runs 20 -until-fail -snapshots off
equal 'the find is the same' "$(find_hash)" "$hash"

# A quiet period ends the pause, but would not end a downtime that is as long.
cat >quiet.sh <<'END'
SIMRUN_NODE=server sh -c 'echo up >>starts; while echo >>beats; do sleep 1; done' &
sleep 2
starts=$(wc -l <starts)
sleep 4
before=$(wc -l <beats)
simrun quiet 1h
sleep 3
[ "$(wc -l <beats)" -gt "$before" ] || simrun fail 'the server is broken'
[ "$starts" = 1 ] || [ "$before" -gt 5 ] || simrun fail 'the server is broken'
END
rm -rf .simrun
exits 1 'a run that needs a crash and a pause' simrun -seed 1 -fault crash:node=server,at=1500ms,downtime=10ms \
	-fault pause:node=server,at=2200ms,for=1h sh quiet.sh
capture simrun shrink .simrun/seed-1
equal 'is not shrunk to a crash that outlasts the test' \
	"$(jq '.faults | length' "$(find_dir)/plan.json")" 2

cat >workload.sh <<'END'
SIMRUN_NODE=server sh -c 'while sleep 1; do :; done' &
simrun workload register -clients 1 -keys 1 -for 1s -rate 10 \
	-write 'echo $VALUE >v.$KEY' -read 'cat v.$KEY 2>/dev/null || :'
END
capture simrun hunt -j 1 -runs 2 -keep -json runs.json sh workload.sh
equal 'a workload has one run without faults' "$(jq -r '.determinism_hash // empty' runs.json | sort -u | wc -l)" 2
equal 'whose faults would wait for its set-up' "$(jq .config.scenario.faults_after_setup .simrun/hunt-1-1/run.json)" true

# Only the shutdown differs between the two hunts.
executed() { sed -n 's/.*syscalls executed: //p' "$out_file"; }
{ sed 's/exec sleep 99/exec sh server.sh/' test.sh && echo ': >over'; } >exit.sh
slow_exit() { # BYTES
	echo "trap '[ ! -e over ] || dd if=/dev/zero of=/dev/null bs=1 count=$1; exit' TERM; sleep 99 & wait" >server.sh
	exits 1 "a shutdown that copies $1 bytes" simrun hunt -c setup.json -runs 2 -snapshots stats \
		-fault crash:node=server,at=1s,downtime=1ms sh exit.sh
}
slow_exit 1000
short=$(executed)
slow_exit 2000
equal 'only the first run has that shutdown' "$((($(executed) - short + 1000) / 2000))" 1

hunt 'a hunt that can afford polish' -runs 60
says 'tries schedules from the snapshot' '^  ([a-z]+:)? +independent of thread order: .* 4 random schedules after start-up$'

sed -i '1c SIMRUN_NODE=other sleep 99 \&' test.sh
for culprit in 1 4 6; do
	faults=()
	for i in 1 2 3 4 5 6; do
		if ((i == culprit)); then node=server; else node=other; fi
		faults+=(-fault "crash:node=$node,at=${i}s,downtime=1ms")
	done
	exits 1 "fault $culprit of 6 matters" simrun -q -seed 1 -sched fifo "${faults[@]}" sh test.sh
	# The recorded run and the stored one count too.
	exits 1 'a shrink of six runs' simrun shrink -runs 6 seed-1
	json_has 'four runs find it' '[.faults[].node] == ["server"]' .simrun/seed-1.shrunk/plan.json
done
exits 1 'a shrink' simrun shrink seed-1
hash=$(last_hash)
exits 1 'and a second one' simrun shrink seed-1
equal 'have the same result' "$(last_hash)" "$hash"

if have 'a retry' python3; then
	cat >retry.py <<-'END'
		import socket, sys, time
		if sys.argv[1:]:
		    server = socket.create_server(("", 7000))
		    while True:
		        try:
		            peer = server.accept()[0]
		            peer.send(peer.recv(9))
		        except OSError:
		            pass
		def put(request=b"put"):
		    try:
		        peer = socket.create_connection(("127.0.0.1", 7000))
		        peer.send(request)
		        return peer.recv(9)
		    except OSError:
		        return None
		time.sleep(1)
		put() or put()
		if not put():
		    put(b"ping")  # with this reply, the failure is no missing retry
		    sys.exit("the second put is lost")
	END
	cat >once.sh <<-'END'
		SIMRUN_NODE=db python3 -S retry.py server &
		sleep 0.5
		simrun setup-complete
		python3 -S retry.py
	END
	answers 1 'a find with messages' 's  driver -> db #[0-9]+ +put' simrun hunt -c setup.json -j 1 -runs 20 \
		-until-fail -dependency db -faults lost-message -snapshots stats sh once.sh
	silent 'they are compared' 'not compared'
	equal 'with those of the first run, so only the confirming and the stored run follow' "$(whole_runs)" 3
	says 'the hunt says at once that it fails' '^simrun: run [0-9]+ failed .*; to see it now: simrun replay \.simrun/hunt-'
	lose=lost-message:on=driver,data=put
	exits 1 'a harmless fault shifts the count of another' simrun -q -seed 2 -sched fifo -fault $lose,when=1 -fault $lose,when=3 \
		sh -c 'SIMRUN_NODE=db python3 -S retry.py server & python3 -S retry.py'
	exits 1 'its shrink' simrun shrink -runs 8 seed-2
	json_has 'removes it, and the other has the new count' '.faults | map([.kind, .when]) == [["lost-message", "2"]]' \
		.simrun/seed-2.shrunk/plan.json
fi
done_testing
