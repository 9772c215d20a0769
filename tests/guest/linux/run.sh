#!/usr/bin/env bash
# What tests/guest/programs/run.sh cannot show: quiet probes, process 1's files, the disk model, an ordinary user, old runs. TAP.
# `run.sh soak` runs spin loops that release memory.
# shellcheck disable=SC2016 # the guest's shell expands the scripts
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
share_with_users
as_user=()

passes() { # NAME ARGUMENT...
	answers 0 "$1" '^PASS' "${as_user[@]}" "$simrun" -seed 1 -timeout 60s "${@:2}"
}

warnings() { # NAME COUNT
	equal "$1" "$(grep -cE '^warning: (refused|simrun has no) ' ../out)" "$2"
}

if [ "${1-}" = soak ]; then
	cc -D_GNU_SOURCE -O1 -pthread -o spin "$top/tests/guest/linux/releasing_spin.c" || exit 1
	for call in munmap madvise; do passes "a spin loop of $call ends" -faults none -timeout 10m ./spin $call; done
	done_testing
fi

cc -D_GNU_SOURCE -I"$top/tests/guest/programs" -o probes "$top/tests/guest/linux/probes.c" || exit 1
passes 'probes are refused' -faults none ./probes
warnings 'a probe prints no warning' 1
passes 'probes are refused with -v' -faults none -v ./probes
warnings '-v names the probes' 4

passes 'every file of process 1 can be read' -faults none sh -c '
	for f in /proc/1/* /proc/1/task/1/*; do
		if [ -f "$f" ] && [ -r "$f" ] && [ ! -L "$f" ]; then cat "$f" >/dev/null || exit 1; fi
	done
	ls /proc/1/fd /proc/1/cwd/ >/dev/null || [ "$(id -u)" != 0 ]'

files=(file_sparse file_inode_flags memfd_reopen mmap_times mmap_many mmap_protections limit_file_size file_dir_links)
others=(mem_resident mem_resident_steps id_caps_files proc_init sched_privileged time_timer_clocks pty_termio)
for name in "${files[@]}" "${others[@]}"; do cp "$top/build/tests/guest/$name" . || exit 1; done
for name in "${files[@]}"; do
	passes "$name with the disk model" -faults none -fault power:at=1h,node=n -accept idle-fault "$simrun" start n -- "./$name"
done

passes 'a sparse file has no blocks' -faults none -keep sh -c 'truncate -s 1M /tmp/simrun-sparse; stat -c "%b blocks." /tmp/simrun-sparse'
says 'the option is on by default' '^0 blocks\.'
drop_behaviours .simrun/seed-1 HOLES_AND_INODE_FLAGS LINK_COUNTS_AND_CAPABILITIES KERNEL_AIO
"$simrun" replay seed-1 >../out 2>&1
says 'a run without HOLES_AND_INODE_FLAGS sees the blocks of 0.1.0' '^2048 blocks\.'

passes 'a new directory has links' -seed 2 -faults none -keep sh -c 'mkdir -p /tmp/simrun-link-count/a; stat -c "%h links." /tmp/simrun-link-count'
says 'they are counted' '^3 links\.'
drop_behaviours .simrun/seed-2 LINK_COUNTS_AND_CAPABILITIES KERNEL_AIO
"$simrun" replay seed-2 >../out 2>&1
says 'a run without LINK_COUNTS_AND_CAPABILITIES sees one link' '^1 links\.'

passes 'a shell that holds 40 MB' -seed 3 -faults none -keep bash -c 'printf -v x %40000000s; read -r _ pages _ </proc/$$/statm; echo "$((pages >> 8)) MiB."'
says 'has that resident size' '^([4-9]|1[0-9])[0-9] MiB\.'
drop_behaviours .simrun/seed-3 RESIDENT_SIZE_AND_STATE
"$simrun" replay seed-3 >../out 2>&1
says 'a run without RESIDENT_SIZE_AND_STATE sees 16 MiB' '^16 MiB\.'

passes 'a timer that reads its resident size' -seed 4 -faults none -keep ./mem_resident
sed -i 's/"behaviour": *[0-9]*/"behaviour": 6/' .simrun/seed-4/run.json
"$simrun" replay seed-4 >../out 2>&1
says 'gets a new measurement each time in a run of 0.5.0' 'size_after\(100\)\) - \(before\)'

passes 'a process that asks for its size after each page' -faults none ./mem_resident_steps
fast=$(grep -o 'hash [0-9a-f]*' ../out)
passes 'the same with smaps' -faults none -fast-path off ./mem_resident_steps
says 'gets the same sizes' "${fast:-no hash} over"

[ "$(id -u)" != 0 ] || as_user=(setpriv --reuid 65534 --regid 65534 --clear-groups)
rm -rf .simrun
for name in "${files[@]}" "${others[@]}"; do passes "$name as an ordinary user" -faults none "./$name"; done
done_testing
