#!/usr/bin/env bash
# How many jobs a hunt takes by default, and what its summary calls slow.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires 'the pace of hunts' python3 jq

# Each expense is nearly all of its run, or absent, so the host's speed does not matter.
cat >clients.sh <<'END'
for i in $(seq 20); do python3 -S -c pass; done
END
answers 0 'a program that starts for each operation is named' \
	'^slow: [0-9]+% .* python3, which starts up to 20 times in a run' simrun hunt -fault-counts -runs 1 sh clients.sh
silent 'without a history, no built-in client is advised' '-targets redis://'
answers 0 'it is for a command that starts for each operation' '^slow: .* python3, .* -targets redis://, .* or http://$' \
	simrun hunt -fault-counts -runs 2 simrun workload ids -for 1s -generate 'python3 -S -c "import os; print(os.getpid())"'

mkdir package
seq 20000 | sed 's/.*/def f&(x): return [y + & for y in x if y]/' >package/large.py
answers 0 'a cold cache is named' "^slow: .*compileall .* $PWD/package\$" simrun hunt -fault-counts -runs 1 python3 -S -c 'import package.large'
python3 -m compileall -q package
succeeds 'the hunt passes after that advice' simrun hunt -fault-counts -runs 1 python3 -S -c 'import package.large'
silent 'and nothing is slow' '^slow:'

simrun hunt -j 1 -for 1s sh -c 'until false; do sleep 0.01; done' >endless 2>&1 &
await $! grep -q outlasts endless
kill $!
wait
says 'a first run that does not end is reported' 'the run without faults outlasts -for' endless
silent 'without advice of a longer hunt' '^little was tested: ' endless

cat >restart.sh <<'END'
SIMRUN_NODE=a sh -c 'echo >>starts; exec sleep 99' &
sleep 2
until [ "$(wc -l <starts)" = 1 ]; do sleep 0.01; done
END
: >endless # or await could match the previous hunt's line
simrun hunt -j 1 -for 3s -fault crash:node=a,at=1s,downtime=1ms sh restart.sh >endless 2>&1 &
await $! grep -q outlasts endless
kill $!
wait
says 'so is a last run' 'a run outlasts -for, and may take [0-9]+ s' endless

if [ "$(nproc)" -lt 2 ] || [ "$(awk '/MemTotal/ {print $2}' /proc/meminfo)" -lt $((6 << 20)) ] || ! unshare -rm true; then
	skip 'the default jobs' 'needs two CPUs, 6 GiB and a mount namespace'
	done_testing
fi

# in_group 'FILE=TEXT;...' COMMAND...: runs the command with made-up files of a cgroup, which has 6 GiB unless they differ.
cat >in_group <<'END'
#!/bin/bash
mount -t tmpfs none /sys/fs/cgroup && ln -s . /sys/fs/cgroup/memory || exit
IFS=';' read -ra files <<<"memory.max=$((6 << 30));$1"
for file in "${files[@]}"; do echo "${file#*=}" >"/sys/fs/cgroup/${file%%=*}"; done
exec "${@:2}"
END
chmod +x in_group
in_group=(unshare -m ./in_group)
[ "$EUID" = 0 ] || in_group=(unshare -rm ./in_group)

# The jobs share half of the memory.
share_mib() {
	rm -rf .simrun
	"${in_group[@]}" "$@" -until-fail false >/dev/null 2>&1
	jq '.config.limits.memory / 1048576' .simrun/hunt-*-1/run.json
}
equal 'a hunt takes two CPUs' "$(share_mib 'cpu.max=max 100000' simrun hunt)" 1536
for option in -j -runs -seed; do
	equal "and one with $option 1" "$(share_mib '' simrun hunt "$option" 1)" 3072
done
for files in 'cpu.max=50000 100000' 'cpu.cfs_quota_us=100000;cpu.cfs_period_us=100000' pids.max=600; do
	equal "and one with $files" "$(share_mib "$files" simrun hunt)" 3072
done
equal 'and one with 4 GiB' "$(share_mib "memory.max=$((4 << 30))" simrun hunt)" 2048
first_cpu=$(awk -F '[\t,-]' '/Cpus_allowed_list/ {print $2}' /proc/self/status)
equal 'and one with that affinity' "$(share_mib '' taskset -c "$first_cpu" simrun hunt)" 3072

large=(-for 1s dd if=/dev/zero of=large bs=8M count=100 status=none)
answers 0 'a run that needs more than its share gets it' 'its share of -max-files; going on with -j 1' \
	"${in_group[@]}" '' simrun hunt -accept no-search "${large[@]}"
answers 1 'but not more than the user allows' 'exceeded its limit of 8M' \
	"${in_group[@]}" '' simrun hunt -max-files 8M "${large[@]}"
done_testing
