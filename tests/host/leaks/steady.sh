#!/usr/bin/env bash
# A sweep has the same verdicts and hashes when it is repeated under other circumstances on the host. SEEDS is its
# length, by default 50.
# shellcheck disable=SC2016 # the guest expands its variables
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
seeds=${SEEDS:-50}

# Prints the seed, verdict, hash and number of syscalls of each run of $sweep. COMMAND ends with simrun or an option.
results() { # COMMAND...
	rm -f "$work/runs.json"
	capture "$@" -q -faults none -json "$work/runs.json" -seeds "1-$seeds" -- "${sweep[@]}"
	jq -sc 'sort_by(.seed)[] | [.seed, .verdict, .determinism_hash, .host_calls]' "$work/runs.json"
}

steady() { # NAME PROGRAM...
	local sweep=("${@:2}") first
	first=$(results "$simrun" -j 1)
	equal "$1: every seed passes" "$(grep -c '"pass"' <<<"$first")" "$seeds"
	equal "$1: again" "$(results "$simrun")" "$first"
	equal "$1: with -j 2" "$(results "$simrun" -j 2)" "$first"
	equal "$1: under load" "$(results "$top/tests/lib/load.sh" "$simrun")" "$first"
	equal "$1: with a longer environment outside" "$(results env "LONG=$(printf '%4000s' x)" "$simrun")" "$first"
	equal "$1: on the last CPU" "$(results taskset -c "$(($(nproc) - 1))" "$simrun")" "$first"
}

steady shell bash -c 'for i in 1 2 3; do (sleep 0.$RANDOM; echo $i; od -An -N4 -tx1 /dev/urandom) & done; wait; date +%N'
steady python python3 -c 'import random, subprocess, tempfile, threading, uuid
def work(n):
    with tempfile.NamedTemporaryFile() as f:
        print(n, uuid.uuid4(), random.random(), subprocess.run(["date", "+%N"], capture_output=True).stdout)
threads = [threading.Thread(target=work, args=(n,)) for n in range(4)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()'
done_testing
