#!/usr/bin/env bash
# Stores with more files than the supervisor has descriptors, and stores that rotate mapped files.
# `large.sh soak` tests only a store of 20,000 files.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -O1 -D_GNU_SOURCE -o many "$top/tests/faults/disks/many.c" || exit 1

# The states of the files after all changes; see many.c.
declare -A changed=([create]='0 N 0' [overwrite]='0 N 0' [replace]='0 N 0' [link]='0 0 N' [remove]='0 0 0' [map]='0 0 0' [move]='0 0 N')
count=1100 limit=1024

states() { sed -nE 's/^([0-9]+) old, ([0-9]+) new, ([0-9]+) moved$/\1 \2 \3/p; /^warning/p' out; }
leaves() { # ACTION POLICY EXPECTED [OPTION...]
	capture prlimit --nofile="$limit" simrun -disk posix -fault "power:node=db,call=getpriority,policy=$2" "${@:4}" \
		sh -c "SIMRUN_NODE=db ./many $1 $count | cat"
	equal "$count files, $1, $2 ${*:4}" "$(states)" "${3//N/$count}"
}

if [ "${1-}" = soak ]; then
	count=20000 limit=4096
	leaves create all-lost '0 0 0'
	leaves remove all-lost 'N 0 0' -sandbox plain
	done_testing
fi

for action in create overwrite replace link remove map move; do
	mkdir "$action" && capture env -C "$action" ../many "$action" 30
	equal "natively: $action" "$(states)" "${changed[$action]//N/30}"
	if [ "$action" = create ]; then before='0 0 0'; else before='N 0 0'; fi
	leaves "$action" all-lost "$before"
	leaves "$action" all-lost "$before" -sandbox plain
	leaves "$action" none-lost "${changed[$action]}"
done

# The hunt's branches begin at snapshots in which most files are parked.
for sandbox in auto plain; do
	answers 0 "a hunt with snapshots, -sandbox $sandbox" '^PASS' prlimit --nofile="$limit" simrun hunt -sandbox $sandbox -j 1 -runs 4 -faults power \
		sh -c "SIMRUN_NODE=db sh -c './many remove $count; sleep 3' & sleep 5"
done

# The host's limit on descriptors either leaves the hash alone, or ends the run as an error that names it.
# The guest is Debian's Python, because some builds of Python lack os.memfd_create().
cat >hold.py <<'END'
import os, sys
for i in range(int(sys.argv[2])):
    os.write(os.open(f"held{i}", os.O_CREAT | os.O_RDWR) if sys.argv[1] == "file" else os.memfd_create("held"), b"x")
print("all are open")
END
cat >hold <<'END'
#!/bin/sh
# hold LIMIT SANDBOX KIND COUNT
exec prlimit --nofile="$1" simrun -seed 1 -epoch 2024-01-01T00:00:00Z -sandbox "$2" -accept idle-fault -fault power:node=db,at=1h \
	sh -c "SIMRUN_NODE=db /usr/bin/python3 -S hold.py $3 $4 | cat"
END
chmod +x hold
for sandbox in auto plain; do
	answers 0 "950 open files under a limit of 1024, -sandbox $sandbox" '^all are open' ./hold 1024 $sandbox file 950
	equal 'they have the hash of a higher limit' "$(grep 'determinism hash' out)" "$(./hold 4096 $sandbox file 950 2>&1 | grep 'determinism hash')"
	for kind in file memfd; do
		answers 125 "too many of the kind $kind, -sandbox $sandbox" 'limit of 1024 open files.*ulimit -Hn' ./hold 1024 $sandbox $kind 1015
		silent 'the guest gets no error' 'Too many open files'
	done
done
answers 0 'such a run replays under a higher limit' 'hashes are not compared' prlimit --nofile=4096 simrun replay .simrun/seed-1
if simrun -sandbox namespaces true >/dev/null 2>&1; then
	limit=256 leaves replace all-lost 'N 0 0'
fi

cat >segments.py <<'END'
import mmap, os, sys, time
data, kept = b"x" * (1 << 20), []
for i in range(60):
    fd = os.open(f"{i}.log", os.O_RDWR | os.O_CREAT)
    os.ftruncate(fd, len(data))
    segment = mmap.mmap(fd, len(data))
    os.close(fd)
    segment[:] = data
    os.unlink(f"{i}.log")
    if sys.argv[1] == "synced":
        os.fsync(os.open(".", os.O_RDONLY))
    else:
        time.sleep(10)
    # The mapping outlives the durable removal, and must stay usable.
    segment.flush()
    assert segment[:] == data
    segment.close()
END
for how in synced unsynced; do
	for sandbox in auto plain; do
		succeeds "removed segments are freed: $how, -sandbox $sandbox" simrun -sandbox $sandbox -max-files 20M -accept idle-fault -fault power:node=db,at=100h \
			sh -c "SIMRUN_NODE=db python3 -S segments.py $how"
	done
done

# No guest opens these files of the host. The driver reads the files that the power loss has recreated from them.
mkdir packed && echo one >packed/removed && echo two >packed/replaced
echo '[ -e once ] || { : >once; sync; rm removed; : >new; mv new replaced; nice; }' >packed/node.sh
answers 0 'removed files of the host come back' '^one two$' env -C packed simrun -seed 1 -keep \
	-fault power:node=db,call=getpriority,when=1,policy=all-lost sh -c 'SIMRUN_NODE=db sh node.sh; sleep 2; cat removed replaced | xargs'
answers 0 'that run is packed' '/packed/removed$' simrun pack -o removed.tar.zst packed/.simrun/seed-1
answers 0 'its archive has their content' '^one two$' simrun replay removed.tar.zst

# The model keeps at most 65,536 pending writes of one file.
for writes in 65536 65537; do
	capture simrun -disk posix -accept idle-fault -fault power:node=db,at=100h \
		sh -c "SIMRUN_NODE=db dd if=/dev/zero of=log ibs=$writes obs=1 count=1"
	equal "$writes unsynced writes: warnings" \
		"$([ -s out ] && grep -c '^warning: .*/log has too many unsynced changes' out)" $((writes - 65536))
done

done_testing
