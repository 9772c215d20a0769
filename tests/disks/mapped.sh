#!/usr/bin/env bash
# Stores to shared mappings: a run is the same whether the kernel tells which pages are clean or all are compared
# (tests/disks/mapped.c; SEEDS of it in each way), and other changes of a mapped file are not taken for stores.
set -u
top=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/lib/tap.sh
. "$top/tests/lib/tap.sh"
work=$(mktemp -d /tmp/simrun-mapped-XXXXXX)
trap 'cd /; rm -rf "$work"' EXIT
mkdir "$work/run"
chmod 777 "$work" "$work/run"
cp "${SIMRUN:-$top/build/simrun}" "$work/simrun" # where an ordinary user can run it
cd "$work/run" || exit 1
unset SIMRUN_NODE SIMRUN_IP
${CC:-gcc} -O2 -g -std=gnu11 -D_GNU_SOURCE -o mapped "$top/tests/disks/mapped.c" || exit 1
${CC:-gcc} -O2 -o ../alarms "$top/tests/lib/alarms.c" || exit 1
seeds=${SEEDS:-2} first=1

# same NAME COMMAND...: simrun and its options. Each time with other seeds.
same() {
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
assert any(o["call"] == "store" for a in runs[0] for o in a["power_losses"][0]["operations"])' "$seeds" 2>&1 || tail -n 8 ../*.out)"
	if [ "$able" ]; then
		clean "$name: pages were left out" "$(grep -q 'pages were skipped' ../verify.json || cat ../verify.out)"
	else
		skip "$name: pages were left out" 'no asynchronous userfaultfd here'
	fi
}

# userfaultfd(UFFD_USER_MODE_ONLY), and UFFDIO_API with UFFD_FEATURE_WP_ASYNC
able=$(python3 -c 'import ctypes, fcntl, struct
fcntl.ioctl(ctypes.CDLL(None).syscall(323, 1), 0xc018aa3f, struct.pack("3Q", 0xaa, 1 << 15, 0))
print("yes")' 2>/dev/null)

same 'drawn changes' ../simrun -disk posix
same 'with signals for simrun, and switches between calls' ../alarms ../simrun -preempt default
same 'with failing msyncs and bit rot' ../simrun -disk btrfs -fault fsync-error:call=msync,when=20 -fault bit-rot:node=n1,call=msync,when=30
nobody=(setpriv --reuid=65534 --regid=65534 --clear-groups env "HOME=$work" USER=nobody ../simrun)
rm -rf .simrun
if [ "$(id -u)" = 0 ] && "${nobody[@]}" -seed 1 true >/dev/null 2>&1; then
	same 'an ordinary user' "${nobody[@]}"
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
../simrun "${lost[@]}" bash ./other.sh driver >../out 2>&1 </dev/null
clean 'what the driver writes to a mapped file is durable' "$(grep -q '^left: 2' ../out || cat ../out)"
../simrun "${lost[@]}" -fault bit-rot:node=n1,at=1s,offset=2,files=db bash ./other.sh node >../out 2>&1 </dev/null
clean 'bit rot makes no store durable' "$(grep -q '^left: 0' ../out || cat ../out)"
done_testing
