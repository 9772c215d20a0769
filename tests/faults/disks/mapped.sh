#!/usr/bin/env bash
# Stores to shared mappings: a run is the same whether the kernel tells which pages are clean or all are compared
# (tests/faults/disks/mapped.c; SEEDS of it in each way), and other changes of a mapped file are not taken for stores.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
share_with_users
chmod 777 "$work" .
${CC:-gcc} -O2 -g -std=gnu11 -D_GNU_SOURCE -o mapped "$top/tests/faults/disks/mapped.c" || exit 1
${CC:-gcc} -O2 -o ../alarms "$top/tests/lib/alarms.c" || exit 1
seeds=${SEEDS:-2} first=1

# all_ways_agree NAME COMMAND...: simrun and its options. Each time with other seeds.
all_ways_agree() {
	local name=$1 how
	shift
	rm -rf ../*.json .simrun
	for how in compare verify ''; do
		"$@" -seeds $first-$((first + seeds - 1)) -j 1 ${how:+-debug-stores "$how"} -json "../${how:-watch}.json" \
			-fault power:node=n1,call=getpriority,policy=posix-random,downtime=1ms \
			-- sh -c 'SIMRUN_NODE=n1 ./mapped & wait $!' >"../${how:-watch}.out" 2>&1 </dev/null
	done
	first=$((first + seeds))
	clean "$name: the same hashes and operations" "$(python3 -c 'import json, sys
runs = [[json.loads(l) for l in open(f"../{how}.json")] for how in ("compare", "watch", "verify")]
assert all(len(r) == int(sys.argv[1]) for r in runs)
for a, b, c in zip(*runs):
    assert a["verdict"] == b["verdict"] == c["verdict"] == "pass", a["seed"]
    assert a["determinism_hash"] == b["determinism_hash"], a["seed"]
    assert a["power_losses"] == b["power_losses"] == c["power_losses"], a["seed"]
assert any(o["call"] == "store" for a in runs[0] for o in a["power_losses"][0]["operations"])' "$seeds" 2>&1 || show ../*.out)"
	if [ "$able" ]; then
		says "$name: pages were left out" 'pages were skipped' ../verify.json
	else
		skip "$name: pages were left out" 'no asynchronous userfaultfd here'
	fi
}

# userfaultfd(UFFD_USER_MODE_ONLY), and UFFDIO_API with UFFD_FEATURE_WP_ASYNC
able=$(python3 -c 'import ctypes, fcntl, struct
fcntl.ioctl(ctypes.CDLL(None).syscall(323, 1), 0xc018aa3f, struct.pack("3Q", 0xaa, 1 << 15, 0))
print("yes")' 2>/dev/null)

all_ways_agree 'drawn changes' simrun -disk posix
all_ways_agree 'with signals for simrun, and switches between calls' ../alarms simrun -preempt default
all_ways_agree 'with failing msyncs and bit rot' simrun -disk btrfs -fault fsync-error:call=msync,when=20 -fault bit-rot:node=n1,call=msync,when=30
nobody=(setpriv --reuid=65534 --regid=65534 --clear-groups env "HOME=$work" USER=nobody simrun)
rm -rf .simrun
if [ "$(id -u)" = 0 ] && "${nobody[@]}" -seed 1 true >/dev/null 2>&1; then
	all_ways_agree 'an ordinary user' "${nobody[@]}"
else
	skip 'an ordinary user' 'needs root to become one, and namespaces for him'
fi

cat >other.sh <<'END'
printf 0000 >db
SIMRUN_NODE=n1 python3 -S -E -c '
import mmap, os, sys, time
f = os.open("db", os.O_RDWR)
os.pwrite(f, b"0", 3)
os.fsync(f)
m = mmap.mmap(f, 4)
if sys.argv[1] == "node":
    m[0:1] = b"1"
time.sleep(9)' "$1" &
sleep 1
[ "$1" = node ] || printf 2 1<>db
sleep 2
echo "left: $(head -c 1 db)"
END
lost=(-seed 1 -fault 'power:node=n1,at=2s,policy=all-lost,downtime=5s')
simrun "${lost[@]}" bash ./other.sh driver >../out 2>&1 </dev/null
says 'what the driver writes to a mapped file is durable' '^left: 2'
simrun "${lost[@]}" -fault bit-rot:node=n1,at=1s,offset=2,files=db bash ./other.sh node >../out 2>&1 </dev/null
says 'bit rot makes no store durable' '^left: 0'
cat >dated.py <<'END'
import mmap, os, time
for name in "abc":
    fd = os.open(name, os.O_RDWR | os.O_CREAT)
    os.write(fd, b"old")
    mmap.mmap(fd, 3)[:] = b"new"
time.sleep(1)
os.rename("a", "moved"), os.link("b", "linked"), os.unlink("c")
time.sleep(1)
print("times", *(os.stat(file).st_mtime_ns for file in ("moved", "linked", fd)))
END
dated=(-seed 1 -epoch 2030-01-01T00:00:00Z sh -c 'SIMRUN_NODE=n1 python3 -S dated.py | cat')
capture simrun -faults none "${dated[@]}"
without_model=$(grep '^times ' ../out)
answers 0 'the disk model does not change the times of mapped files' "^${without_model:-no times}\$" \
	simrun -accept idle-fault -fault power:node=n1,at=1h "${dated[@]}"
done_testing
