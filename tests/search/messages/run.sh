#!/usr/bin/env bash
# Faults at single messages: the trigger data=, the three kinds, and the hunt's classes.
# shellcheck disable=SC2016 # guests expand what is in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -O1 -static -o shop "$top/tests/search/messages/shop.c" || exit 1
export start='SIMRUN_NODE=db ./shop & sleep 0.1; simrun setup-complete'

# replies NAME EXPECTED OPTIONS...: one client updates the stock, and half a second later another one reads it.
replies() {
	capture simrun -faults none "${@:3}" sh -c "$start"'
		./shop talk PING "UPDATE n=7" PING >first & sleep 0.5; ./shop talk SELECT >second; wait $!; echo got $(cat first second)'
	equal "$1" "$(sed -n 's/UPDATE n=7/done/; s/ after /@/g; s/^got //p' "$out_file")" "$2"
}
untouched='PING@0 done@0 PING@0 7@0' held='PING@0 done@2 PING@0 0@0'
replies 'without faults, all replies are prompt' "$untouched"
plain=$(last_hash)
replies 'an expression that nothing matches has no effect' "$untouched" -fault late-message:data=DELETE
equal 'and leaves the hash' "$(last_hash)" "$plain"
replies 'node= also limits the messages' "$untouched" -fault crash:node=db,data=DELETE
replies 'a request is held while another connection goes on' "$held" -fault 'late-message:data=^UPDATE n=\w $,for=2s'
for call in write writev sendmsg; do
	replies "also with $call" "$held" -env SEND=$call -fault late-message:data=^UPDATE,for=2s
done
replies 'position= selects an encrypted message' "$held" -env OPAQUE=1 -fault late-message:data=.,position=2,for=2s
replies 'so does size=' "$held" -env OPAQUE=1 -fault late-message:data=.,size=11,for=2s
replies 'a late reply follows the effect' 'PING@0 done@2 PING@0 7@0' -fault late-message:data=UPDATE,which=reply,for=2s
replies 'peer= is the receiver' 'PING@0 done@2 PING@0 7@0' -fault late-message:data=UPDATE,peer=driver,for=2s
replies 'when= repeats the fault' 'PING@1 done@0 PING@1 0@0' -fault late-message:data=PING,on=driver,which=reply,when=1+
replies 'a lost request has no effect' 'PING@0 broken@0 broken@0 0@0' -fault lost-message:data=UPDATE
replies 'a lost reply hides one' 'PING@0 broken@0 broken@0 7@0' -fault lost-message:data=UPDATE,which=reply
replies 'TCP gives up on a silent connection' 'PING@0 broken@924 broken@0 0@0' -fault silence:data=UPDATE
replies 'a silence ends with a reset' 'PING@0 broken@60 broken@0 7@0' -fault silence:data=UPDATE,which=reply,for=1m
replies 'after another trigger, the next message is hit' 'PING@0 done@0 PING@0 7@1' -fault late-message:at=300ms
replies 'data= triggers other kinds' 'PING@0 broken@0 broken@0 0@0' -fault crash:node=db,data=UPDATE,downtime=1ms
replies 'an exempt node is spared' "$untouched" -faults exempt=db -fault lost-message:data=UPDATE
answers 2 'max_down counts a held connection' 'crash.1 .*too many nodes' simrun -faults max_down=1 -fault late-message:data=PING \
	-fault crash:node=third,at=300ms sh -c "SIMRUN_NODE=third sleep 9 & $start; ./shop talk PING"
replies 'the driver can be paused by name' 'PING@0 done@2 PING@0 7@0' -fault pause:node=driver,data=UPDATE,for=2s
replies 'peer=driver matches a syscall' 'PING@0 done@0 PING@0 7@1' -fault pause:node=db,call=sendto,peer=driver,when=4
capture simrun -keep -fault pause:node=db,call=sendto,peer=driver sh -c "$start; ./shop talk PING"
drop_behaviours .simrun/seed-1 FAULTS_NAME_DRIVER
capture simrun replay .simrun/seed-1
says 'in an older run, it does not' 'PING after 0'
answers 0 'a quiet period has no faults' 'PING after 0' simrun -accept idle-fault -fault lost-message:data=PING sh -c "$start; simrun quiet 1h; ./shop talk PING"
exits 2 'a failure after a silence' simrun -seed 2 -fault silence:data=PING,for=1s sh -c "$start; ./shop talk PING | grep -q PING"
exits 2 'is shrunk' simrun shrink seed-2
json_has 'and needs only the reset at its end' '.faults | map([.kind, .effect.connections_reset]) == [["lost-message", 1]]' \
	.simrun/seed-2.shrunk/plan.json
while IFS='|' read -r fault error; do
	answers 129 "$fault is refused" "$error" simrun -fault "$fault" true
done <<'END'
silence:data=(|invalid regular expression
silence:at=1s,size=3|select among the messages of data=
silence:data=x,position=0|expected 1 or more
silence:data=x,lag=1s|remove lag=
silence:data=x,peer=:80|expected the name of the receiving node
END

cat >hunt <<'END'
#!/bin/bash
# hunt SCRIPT OPTIONS...
rm -rf .simrun
exec simrun hunt -j 1 -seed 1 -runs 60 -until-fail -dependency db -json runs.json "${@:2}" sh -c "$start; $1"
END
chmod +x hunt
answers 1 'a hunt finds a late reply in a handshake' 'the reply to another request' ./hunt './shop handshake'
says 'and names the message' 'when driver first sends "CLIENT.*name.*shop.*" to db, the (message|reply) is held back for '
answers 1 'the find replays' 'the reply to another request' simrun replay "$(dirname "$(find .simrun -name run.json | head -n 1)")"
answers 1 'without words it goes by position' "connection's 2nd message to db.* held back" \
	./hunt './shop handshake' -env OPAQUE=1 -faults late-message
answers 0 'the fixed client passes, with all classes tried' 'single messages: ([0-9]+) of \1 classes' ./hunt './shop handshake' -env FIXED=1 -runs 90 -fault-counts
grep -o '"determinism_hash":"[^"]*"' runs.json >branched
capture ./hunt './shop handshake' -env FIXED=1 -runs 90 -snapshots off
equal 'branches equal runs from the beginning' "$(grep -o '"determinism_hash":"[^"]*"' runs.json)" "$(cat branched)"
answers 1 'a login is found without its words' "connection's 1st message" ./hunt './shop talk "AUTH $PW" | grep -q "after 0"' -env PW=swordfish -faults late-message
clean 'and no plan has the password' "$(find .simrun -name plan.json -exec cat {} + >plans; grep -q late-message plans || echo 'no plan'; grep swordfish plans)"

race='./shop work & sleep 0.5; ./shop work; wait $!; ./shop talk SELECT | grep -q ^2 || simrun fail "lost update"'
answers 1 'a held statement shows a race of two workers' 'sends "(UPDATE|SELECT).* held back' ./hunt "$race" -faults late-message
exits 0 'an atomic update passes' ./hunt "$race" -faults late-message -env FIXED=1 -runs 30
answers 1 'so does a pause between a reply and its use' 'worker is paused .* sends "SELECT' ./hunt "SIMRUN_NODE=worker $race" -faults pause -runs 12
answers 1 'a request arrives just after its retry' 'driver: a stale value' ./hunt './shop overwrite' -faults late-message -runs 16
says 'and the find has the write that it undoes' 'driver -> db .*UPDATE n=2'
answers 1 'a timer and a reply fall due in a stall of the driver' 'driver is paused' ./hunt './shop loop'
answers 1 'a client without a timeout misses its deadline' 'connection goes silent' ./hunt './shop persist 600'
exits 0 'one with a timeout does not' ./hunt './shop persist 600' -env FIXED=1
answers 0 'without a deadline, a silence is no hang' 'silence [0-9]' ./hunt './shop persist 0' -fault-counts
answers 0 'a short hunt says which faults were never alone' 'faults on their own' ./hunt './shop persist 0' -faults late-message -runs 2 -fault-counts
says 'because they share a run' '"late-message":\{"applied":[2-6]' runs.json
answers 0 'a longer one tries all pairs' '([0-9]+) of \1 pairs' ./hunt './shop persist 0' -faults late-message -runs 24 -fault-counts
silent 'and each alone' 'faults on their own'
for faults in -silence -cut crash,cut exempt=driver; do
	answers 0 "with -faults $faults, messages are tried" 'single messages: [1-9]' ./hunt './shop persist 600' -faults $faults -runs 24 -fault-counts
	silent 'but no silence' '"silence"' runs.json
done

done_testing
