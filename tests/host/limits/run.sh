#!/usr/bin/env bash
# A runaway guest ends its run with the class "limit", and simrun's own memory does not grow with guests' output.
# Without an argument it exceeds each limit once. "more" has the variations.
# shellcheck disable=SC2016 # the guests' shells expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -O1 -D_GNU_SOURCE -pthread -o runaway "$top/tests/host/limits/runaway.c" || exit 1

# The command runs in node n1, beside an idle node.
exceeds() { # NAME LIMIT VALUE COMMAND [OPTION...]
	local name=$1 limit=$2 value=$3 command=$4
	shift 4
	exits 1 "$name: fails" "${as[@]}" simrun -q -faults none "-max-$limit" "$value" "$@" \
		sh -c 'SIMRUN_NODE=idle sleep 1000 & SIMRUN_NODE=n1 sh -c "$0"' "$command"
	failed_with "$name: names the class, the node, the limit and the option" \
		"^limit: n1: the run exceeded its limit of $value .*; -max-$limit raises it\$"
}
as=()

if [ "${1-}" != more ]; then
	exceeds 'memory, heap' memory 64M './runaway heap 400'
	exceeds 'files, one large' files 8M 'head -c 64M /dev/zero >big'
	exceeds 'threads' processes 50 './runaway threads 200'
	exceeds 'output, in one line' output 4M 'head -c 20M /dev/zero' -json result.json
	says 'the JSON names the class and the limit' '"class":"limit".*"limit":"output"' result.json
	done_testing
fi

for how in populate shared memfd sysv; do
	exceeds "memory, $how" memory 64M "./runaway $how 400"
done
exits 1 'memory: a replay fails in the same way, wherever it ends' simrun replay -q seed-1
says 'memory: the replay names the limit' ' limit: n1: '
exits 0 'memory: pages that processes share count once' simrun -max-memory 100M ./runaway forks 40
exits 0 'memory: none is no limit' simrun -max-memory none ./runaway heap 100

exceeds 'files, in /dev/shm' files 8M 'head -c 64M /dev/zero >/dev/shm/big'
exits 0 'files: space that is only reserved does not count' simrun -max-files 8M fallocate -l 64M big
exceeds 'files, by stores to a mapping' files 8M './runaway mapped-file 64'
exceeds 'files, with a disk model' files 8M 'head -c 64M /dev/zero >big' -fault power:node=n1,at=100s
exits 0 'files: deleted ones do not count' simrun -max-files 8M sh -c 'for i in 1 2 3 4; do head -c 5M /dev/zero >f && rm f || exit; done'
exits 1 'files: /dev/full' simrun -max-files 8M sh -c 'echo x >/dev/full'
failed_with 'files: /dev/full is not the limit' '^exit: '

exceeds 'processes' processes 50 'for i in $(seq 200); do sleep 100 & done'
exits 1 'processes: a replay' simrun replay -q seed-1
says 'processes: the replay ends at the same syscall' '^the same run as recorded$'
exits 0 'processes: a replay with a higher limit goes further' simrun replay -q -max-processes 500 seed-1
says 'processes: it says why the hashes differ' '^a limit ended one of the two runs'

# The result is edited, because a real timeout would depend on the host's speed.
timed_out_after() { # SYSCALLS
	simrun -keep sleep 1 >/dev/null &&
		jq ".class = \"timeout\" | .wall_clock_limit = true | .determinism_hash = \"0123456789abcdef\" | .host_calls = $1" \
			.simrun/seed-1/result.json >edited &&
		mv edited .simrun/seed-1/result.json
}
timed_out_after 5
answers 0 'a replay may outlast a timeout' '^the recorded run timed out and this one went further' simrun replay seed-1
timed_out_after 99999
answers 3 'but not end before it' ' nondeterminism: ' simrun replay seed-1

exceeds 'output, in lines' output 16M 'yes | head -c 20M'
clean 'output: the run directory keeps only its end' "$(find .simrun/seed-1 -type f -size +5M)"
exits 0 'output: what is kept of the trace is whole lines' python3 -c 'import json
assert [json.loads(line) for line in open(".simrun/seed-1/trace.jsonl")][-1]["text"].startswith("verdict: n1")'

exits 0 'a long line' simrun -q -keep sh -c 'head -c 2500000 /dev/zero | tr "\0" x; echo; echo next'
equal 'a long line is stored whole' "$(awk '{ print length }' .simrun/seed-1/output/driver | xargs)" '2500000 4'

peak_kib() { # SIZE
	python3 -c 'import resource, subprocess, sys
subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL, check=True)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)' \
		simrun -keep -seeds 1-2 -faults none sh -c "yes $(printf '%0200d' 0) | head -c $1"
}
small=$(peak_kib 1K) large=$(peak_kib 30M)
exits 0 "30 MB of output take less than 10 MB of memory ($small and $large KiB)" test "$large" -lt $((small + 10000))
equal 'all of it is in the run directory' "$(wc -c <.simrun/seed-2/output/driver)" $((30 * 1024 * 1024 + 1))

default_of() { # LIMIT JOBS
	simrun -keep -seeds "1-$2" -j "$2" true >/dev/null &&
		python3 -c 'import json, sys; print(json.load(open(".simrun/seed-1/run.json"))["config"]["limits"][sys.argv[1]])' "$1"
}
for limit in memory files output processes; do
	exits 0 "$limit has a default" test "$(default_of $limit 1)" -gt 0
done
exits 0 'the default takes -j into account' test "$(default_of memory 2)" -lt "$(default_of memory 1)"
exits 1 'a default limit' simrun -q -trace off sh -c 'yes | head -c 20M'
says 'a default limit goes into the reproduce line' '^reproduce: simrun -seed 1 .*-max-output [0-9]+M -- sh'

for value in '' 0 -1 12 1X 1.5G 99999999T; do
	exits 129 "-max-memory '$value' is refused" simrun -max-memory "$value" true
done
exits 129 '-max-processes takes no unit' simrun -max-processes 1K true

if [ "$(id -u)" = 0 ]; then
	cp --remove-destination "$simrun" "$work/bin/simrun" && rm -rf .simrun && chown -R 65534:65534 "$work"
	as=(setpriv --reuid 65534 --regid 65534 --clear-groups)
	exceeds 'as an ordinary user, memory' memory 64M './runaway heap 400'
	exceeds 'as an ordinary user, files' files 8M 'head -c 64M /dev/zero >big'
	exits 0 'as an ordinary user, shared pages count once' "${as[@]}" simrun -max-memory 100M ./runaway forks 40
fi

for limit in '-v 4000000' '-d 1000000'; do
	[[ $limit != -v* ]] || setarch -R true 2>/dev/null ||
		have_namespaces "under ulimit $limit" 'addresses are fixed by filling the address space' || continue
	exits 0 "under ulimit $limit, with a disk model and preemption" sh -c "ulimit $limit && exec \"\$@\"" sh \
		simrun -seeds 1-2 -preempt default -fault power:node=n1,at=100s -accept idle-fault \
		sh -c 'SIMRUN_NODE=n1 sh -c "echo a >f; sync f"'
done
done_testing
