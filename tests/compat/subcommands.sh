#!/bin/bash
# Calls the subcommands for scripts in many ways and prints the output and the exit status of each call.
# The working directory must be empty. The output is the same in and outside a simulation.
# shellcheck disable=SC2016
set -u

# The output goes through a pipe, because a simulation does not show what nodes print.
try() {
	local out status
	out=$(simrun "$@" 2>&1)
	status=$?
	printf '$ simrun %.200s\n%s\nstatus %s\n' "$*" "$out" "$status"
}

printf 'echo "no interpreter line: $*"\n' >bare
printf '#!/no/such/interpreter\n' >orphan
printf 'text\n' >plain
chmod +x bare orphan
mkdir dir

for command in op prop event fail setup-complete quiet buggify budget random start; do
	try "$command" -h | sed -n '1p; $p' # a guest gets a shorter text
	[ "$command" != fail ] || continue # with wrong arguments it ends a simulation: see tests/commands/verdicts/run.sh
	try "$command" -no-such-option
	try "$command" a b c d e f
done

try op
try op invoke 1
try op -after x invoke 1 get
try op ok
try op unknown 1 2
try prop always holds true
try prop -details 'a "text"' sometimes larger 2.5 '>' 1
try prop always holds maybe
try prop always holds 1 '=' 1
try prop reachable here
try prop reachable here true
try prop eventually soon
try prop eventually soon never true
try prop eventually 'at once' 1s true
try prop eventually 'third attempt' 2s sh -c 'echo attempt; echo >>attempts; test "$(wc -l <attempts)" = 3'
try prop eventually 'a script' 1s ./bare word
try event started '{"n":1}'
try setup-complete
try quiet 1ms
try quiet soon
try buggify site
try budget 12
try budget 18446744073709551615
try budget many
simrun budget 1 >&-
echo "closed output: status $?"
simrun budget 1 >/dev/full
echo "full output: status $?"

try start
try start a
try start 'a b' true
try start a -ip nowhere true
try start a -ip 10.0.0.7 -- sh -c 'echo "$SIMRUN_NODE $SIMRUN_IP"; exit 3'
SIMRUN_IP=10.0.0.8 try start -ip 10.0.0.9 b printenv SIMRUN_IP
try start c ./bare one 'two words'
PATH=:$PATH try start d bare
try start e ./orphan
try start f ./plain
PATH=.:$PATH try start g plain
try start h plain
try start i ./dir
try start j ./missing
try start k missing
try start l ''
try start m simrun budget 5
(cd dir && try start n ../bare elsewhere)
env -i "$(command -v simrun)" start o true 2>&1
echo "no PATH: status $?"
env -i "$(command -v simrun)" prop eventually 'no PATH' 1s true
echo "no PATH: status $?"
try start p sh -c 'echo "$# ${#1}"' sh "$(printf '%100000s' '')" {1..5000}
