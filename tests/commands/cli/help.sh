#!/usr/bin/env bash
# The length of the help, and the answers to mistyped command lines.
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

too_long() { # ARGS...
	local lines most=30
	lines=$(simrun "$@" | wc -l)
	[[ $1 != -h && $1 != help && $1 != check ]] || most=36 # they list the commands, and show a history
	((lines >= 3 && lines <= most)) || echo "simrun $*: $lines lines"
}

answers 0 'help all lists the commands' '^  setup-complete ' simrun help all
mapfile -t names < <(sed -n '/^commands/,/^$/s/^  \([a-z][a-z-]*\) .*/\1/p' out)
clean 'each -h fits on a screen' "$(too_long -h && for name in "${names[@]}"; do too_long "$name" -h; done)"
exits 0 '-h' simrun -h
equal "-h follows a new user's path" "$(sed -n 's/^  simrun \([a-z-]*\).*/\1/p' out | head -n 7 | xargs)" \
	'doctor init -faults hunt replay retest pin'
says 'and says where the other commands are' '^simrun help all lists every command'
answers 0 'hunt -h says where the rest is' '^simrun help hunt lists [0-9]+ more options' simrun hunt -h
for option in dependency runs j vary; do says "hunt -h has -$option" "^  -$option "; done
says 'and -accept, which a last line can name' '^  -accept '
answers 0 'help replay has what -h leaves out' '^  -max-memory ' simrun help replay
answers 0 'so has help workload' '^  -dequeue ' simrun help workload
answers 0 'help hunt has the rest' '^  -feedback ' simrun help hunt
says 'a hunt has ticks by default' 'wall clock instead; default: in some runs$'
answers 0 'so has flaky' 'wall clock instead; default: in some runs$' simrun help flaky
answers 0 'a plain run has none' 'wall clock instead; default off$' simrun help run
answers 0 'a topic' '^  -preempt ' simrun help threads
silent 'it has only its own options' '^  -seeds '
silent 'it lacks those that only repeat a run' '^  -sched-seed '
answers 0 'those have a topic of their own' '^  -sched-seed ' simrun help reproduction
answers 0 'the exit statuses' '^  124 ' simrun help status

printf '#!/bin/sh\necho "got $*"\n' >t.sh
chmod +x t.sh
answers 127 'a mistyped command' "did you mean the command 'hunt'" simrun hnut ./t.sh
answers 127 'a misplaced command' 'hunt is a command, and must come first' simrun -j 1 hunt ./t.sh
answers 129 'a mistyped topic' "did you mean 'threads'" simrun help thread
answers 129 'a mistyped option' "did you mean '-until-fail'" simrun -untilfial ./t.sh
answers 129 'a mistyped kind among random faults' "did you mean 'partition'" simrun -faults crash,partion ./t.sh
answers 129 'a mistyped kind of one fault' "did you mean 'crash'" simrun -fault carsh:at=1s ./t.sh
answers 129 'a mistyped model' "did you mean 'cas-register'" simrun check -model cas-regsiter t.sh
answers 0 'version' '^simrun [0-9]+\.' simrun version
succeeds '-j2' simrun -j2 -seeds 1-2 ./t.sh
succeeds '--jobs' simrun --jobs 2 -seeds 1-2 ./t.sh
answers 0 'init -o' '^wrote other.json' simrun init -o other.json
answers 129 'init with two files' "unexpected argument 'b'" simrun init -o a b
answers 129 '-j0' "option '-j 0'" simrun -j0 ./t.sh

answers 0 'an option after a test runner' 'note: -junit goes to the program' simrun flaky -runs 2 ./t.sh -junit x.xml
answers 0 'an option after the program' 'note: -seeds goes to the program' simrun ./t.sh -seeds 1-100
says 'the program gets it' '^got -seeds 1-100$'
exits 0 'the same after --' simrun -- ./t.sh -seeds 1-100
silent 'there it is meant' 'note:'
exits 0 "other programs' options" simrun ./t.sh -j 2 -v -timeout 5s
silent 'they get no note' 'note:'
echo '{}' >simrun.json
answers 0 'a configuration that is not read' 'note: ./simrun.json is not read without -c' simrun ./t.sh
exits 0 'one that is read' simrun -c simrun.json ./t.sh
silent 'it gets no note' 'note:'
rm simrun.json

bind="import socket; socket.socket(socket.AF_UNIX).bind('db.sock')"
connect="import socket; socket.socket(socket.AF_UNIX).connect('db.sock')"
exits 1 'a socket that a guest left' simrun /usr/bin/python3 -Sc "$bind; $connect"
silent "it is not taken for the host's" '^hint:'
/usr/bin/python3 -Sc "$bind"
answers 1 'a service of the host' "^hint: .*db.sock, but guests cannot reach the host's services" \
	simrun /usr/bin/python3 -Sc "$connect"

# The server answers each connection with a line. The client is bash.
cat >server.py <<'END'
import socket
server = socket.create_server(("127.0.0.1", 7001))
while True:
    server.accept()[0].sendall(b"yes\n")
END
client() { # TRIES EXPECTED
	cat >client.sh <<-END
		SIMRUN_NODE=db /usr/bin/python3 -S server.py &
		sleep 2
		for try in {1..$1}; do read -r reply </dev/tcp/127.0.0.1/7001 && break; sleep 1; done
		[ "\$reply" = $2 ]
	END
}
outage=(-fault 'crash:node=db,at=1s,downtime=3500ms' bash client.sh)
client 1 yes
reports_json 2 'a script that does not retry' '.missing_retry and .gave_up == "unanswered"' simrun "${outage[@]}"
exits 2 'its hunt' simrun hunt -runs 2 -shrink 0 -finds "$work/finds.json" "${outage[@]}"
json_has 'its find only lacks a retry' .lacks_retry "$work/finds.json"
silent 'the hunt has no hint outside the find' '^hint:'
client 2 yes
exits 1 'a script that retries too briefly' simrun "${outage[@]}"
silent 'it is not told to retry' '^hint:'
client 9 no
exits 1 'a wrong reply after an outage' simrun "${outage[@]}"
silent 'it is not blamed on the script' '^hint:'
printf '%s\n' 'SIMRUN_NODE=db /usr/bin/python3 -S server.py &' 'sleep 0.5' ': </dev/tcp/127.0.0.1/7001' 'sleep 9' 'exit 1' >client.sh
answers 1 'a failure after a probe of the port and a later outage' '^  faults: .* crashes' simrun "${outage[@]}"
silent 'the probe is no unanswered request' '^hint:'
done_testing
