# shellcheck shell=bash disable=SC2154,SC2016
# The built-in tool: the subcommands for scripts behave as they do natively, and the run does not depend on the binary.
bin=$work/tool-bin
install_as "$simrun" "$bin/simrun"
saved_path=$PATH
PATH=$bin:$PATH

enter tool-native
run "$here/subcommands.sh"
native=$(cat "$out")
ended 'subcommands: natively' 0 'a 10.0.0.7' 'no interpreter line: one two words' '5001 100000' 'full output: status 125'
enter tool-simulated
run simrun -faults none -accept malformed-check,unstarted-node "$here/subcommands.sh"
ended 'subcommands: the run receives the properties' 0 'larger  (largest margin 1.5)' 'third attempt' 'node a ended'
equal 'subcommands: output and exit status as natively' "$native" "$(sed '/^property  *seeds/,$d' "$out")"

enter tool
run simrun -faults none simrun fail 'from the driver'
ended 'simrun as the driver' 1
failed_with 'simrun as the driver: its message' '^assert: driver: from the driver'
run simrun -faults none sh -c 'simrun prop eventually never 1h false; echo unreached'
ended 'eventually: the time limit is virtual' 1 'FAIL seed 1  3600.' 'never: not true within 60m'
run simrun -faults none sh -c 'simrun prop eventually absent 1s no-such-program'
ended 'eventually: a missing program is false' 1 'absent: not true within 1s'
run simrun -faults none sh -c 'simrun op ok "$(simrun op invoke 1 put k a)"; simrun op ok "$(simrun op invoke 1 get k)" b'
ended 'op: the history is checked' 1
failed_with 'op: the verdict' 'history of 2 operations is not linearizable'
run simrun -faults none sh -c 'simrun event name "{"'
ended 'a malformed message fails the run' 1 'the message was: {"simrun":"event"'
run simrun -faults none bash -c 'text=$(printf "%100000s" | tr " " "\1"); simrun op invoke 1 put "$text" "$text"'
ended 'an oversized message fails the run' 1 'a message has at most'
run simrun -faults none -ops 4 sh -c 'echo "budget $(simrun budget 9)"; test "$(simrun random)" != "$(simrun random)"'
ended 'budget and random' 0 'budget 4'
run simrun -faults none bash -c 'exec 5<"$(command -v simrun)"; echo "budget $(/dev/fd/5 budget 7)"'
ended 'execution by descriptor' 0 'budget 7'
run simrun -faults none sh -c 'for name in start exec stop workload op; do simrun $name -h; done'
equal 'a guest gets one line of help, since it enters the hash' "$(grep -oE 'run: simrun help [a-z]+$|^usage' "$out" | cut -d ' ' -f 4 | xargs)" \
	'start exec stop workload op'
run simrun -faults none simrun help workload
ended 'the command that it names has the help' 0 'usage: simrun workload'
mkdir other
cp /bin/echo other/simrun
run simrun -faults none other/simrun op unchanged
ended 'another program named simrun runs itself' 0 'op unchanged'

# Stored runs depend on this sequence: see tracer/tool/tool_guest.c.
syscalls() { # ARGS...
	run simrun -faults none -trace "calls:$work/reports/trace" simrun "$@"
	jq -r 'select(.call) | .call | split("(")[0]' "$work/reports/trace" | xargs
}
equal 'the syscalls of op' 'chdir execve simrun write simrun exit_group' "$(syscalls op invoke 1 get k)"
equal 'the syscalls of start' 'chdir execve simrun execve' "$(syscalls start a true | cut -d ' ' -f 1-4)"
equal 'the syscalls of eventually' 'chdir clock_nanosleep execve exit_group fork simrun wait4' \
	"$(syscalls prop eventually never 1s no-such-program | tr ' ' '\n' | sort -u | xargs)"

enter tool-replay
cp "$here/workload.sh" .
ln -s "$bin/simrun" "$bin/renamed"
run simrun -keep -seeds 1-3 -preempt heavy -faults crash:rate=5/s -faults buggify -accept unstarted-node ./workload.sh
ended 'a script with faults and -preempt' 0 '3 passed'
run simrun -seed 4 -faults none ./workload.sh fail
ended 'a failing script' 1 'as requested'
run simrun -keep -seed 5 -faults none sh -c 'renamed budget 3'
ended 'simrun under another name' 0
equal 'simrun is not in the list of digests' 0 "$(jq -r '.binaries[].path' .simrun/seed-*/run.json | awk -v bin="$bin/" 'index($0, bin) == 1 { n++ } END { if (NR) print n + 0 }')"
run simrun -keep -seed 6 -faults none sh -c 'simrun -version; simrun check -q -history "$0"' "$here/history.jsonl"
ended 'other commands run the real binary' 0 "$(simrun -version)" 'is linearizable'

# Another size, layout of the file, modification time and mode.
rm "$bin/simrun"
strip -o "$bin/simrun" "$simrun"
head -c 12345 /dev/zero >>"$bin/simrun"
touch -d 2021-02-03 "$bin/simrun"
chmod 775 "$bin/simrun"
clean 'the runs replay with another binary' "$(replay_complaints simrun .simrun/seed-[1-5])"
run simrun replay seed-1
equal 'replay reports no change' 0 "$([ -s "$out" ] && grep -c 'has changed' "$out")"
run simrun replay seed-6
equal 'replay names the binary that a run needs' 1 "$(grep -c 'the run executed simrun itself: replay it with the simrun .* binary' "$out")"
PATH=$saved_path
