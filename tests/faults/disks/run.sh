#!/usr/bin/env bash
# Disks: what is left of each way of changing files after a loss of power, by file system (tests/faults/disks/rows.tsv); what other
# faults of disks do (tests/faults/disks/probe.c); that all of it repeats.
# shellcheck disable=SC2015 # A && B || C: C tells why
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# Scripts run in ./run, which holds nothing else: what they see must not depend on what is tested.
mkdir run
for p in rows probe stores; do
	${CC:-gcc} -O1 -g -std=gnu11 -D_GNU_SOURCE -Wno-misleading-indentation -o "run/$p" "$top/tests/faults/disks/$p.c" || exit 1
done
cat >run/row.sh <<'END'
mkdir d
cd d
SIMRUN_NODE=n1 ../rows "$1" &
wait
END
cat >run/rows.sh <<'END'
for row; do
	mkdir "$row"
	(cd "$row" && SIMRUN_NODE=$row exec ../rows "$row") &
done
wait
END

# Takes away the files that every row begins with.
without_rest() { sed -f "$top/tests/faults/disks/rows.sed"; }

declare -A left all_left expected # what is left by FILE ROW, the latter with those files; what must be by FILESYSTEM ROW
# rows RUN FAULT OPTIONS...: what is left of every row of $rows, in one run: each is a node, with a disk of its own. FAULT without its node.
rows() {
	local run=$1 fault=$2 name text faults=()
	shift 2
	for name in $rows; do [ -z "$fault" ] || faults+=(-fault "${fault/:/:node=$name,call=getpriority,downtime=1ms,}"); done
	# shellcheck disable=SC2086 # words
	(cd run && timeout -k 5 120 "$simrun" -seed 1 -v "$@" "${faults[@]}" -- bash ./rows.sh $rows) >out 2>&1 </dev/null
	grep -q '^PASS' out || not_ok "rows: $run" <out
	sed -nE 's/^[0-9.]*s ([a-z_]+) \| (left:)/\1\t\2/p' out >lines
	while IFS=$'\t' read -r name text; do all_left[$run $name]=$text; done <lines
	while IFS=$'\t' read -r name text; do left[$run $name]=$text; done < <(without_rest <lines)
}

while IFS=$'\t' read -r name systems text; do
	[ "$systems" != all ] || systems=posix,ext4,xfs,btrfs
	for fs in ${systems//,/ }; do expected[$fs $name]=$text; done
done < <(grep -v '^#' "$top/tests/faults/disks/rows.tsv")

# ---- every row, on every file system ----
all=$(run/rows)
names=$(grep -v '^fail_' <<<"$all")
systems=(posix ext4 xfs btrfs)
# Each random policy is tested on one file system.
declare -A drawn=([posix]=posix-random [ext4]=ext4-ordered [xfs]=adversary [btrfs]=prefix)
rows=$names
rows seen ''
rows crash crash:
for fs in "${systems[@]}"; do
	for policy in all-lost none-lost ${drawn[$fs]}; do rows "$policy,$fs" "power:policy=$policy" -disk "$fs"; done
done
rows=$(grep -E '^(collapse|insert)' <<<"$names") # btrfs refuses these, so the process sees something else
rows seen,btrfs '' -disk btrfs

# Of a policy that draws: a file that is the same when all is lost and when nothing is, is durable, and so it is there; and
# where nothing at all could be lost, there is no other.
drawn_outcome() { # GOT ALL-LOST NONE-LOST
	local files file
	read -ra files <<<"$2"
	for file in "${files[@]}"; do
		[[ " $3 " != *" $file "* || " $1 " = *" $file "* ]] || return
	done
	[ "$2" != "$3" ] || [ "$1" = "$2" ]
}

for name in $names; do
	why=
	seen=${all_left[seen $name]}
	for fs in "${systems[@]}"; do
		got=${left[all-lost,$fs $name]:-}
		[ "$got" = "${expected[$fs $name]}" ] || why+="$fs: '$got', not '${expected[$fs $name]}'"$'\n'
		# What nothing was lost of is what the process saw.
		kept=${all_left[none-lost,$fs $name]:-} want=${all_left[seen,$fs $name]:-$seen}
		[ "$kept" = "$want" ] || why+="none-lost, $fs: '$kept', not '$want'"$'\n'
		for policy in ${drawn[$fs]}; do
			got=${all_left[$policy,$fs $name]:-}
			drawn_outcome "$got" "${all_left[all-lost,$fs $name]:-}" "$kept" || why+="$policy, $fs: '$got' lacks what is durable"$'\n'
		done
	done
	[ "${all_left[crash $name]:-}" = "$seen" ] || why+="a crash of the process: '${all_left[crash $name]:-}', not '$seen'"$'\n'
	clean "row $name" "$why"
done
# Errors are told by file system, not by file: alone. What a failed fsync has dropped no policy brings back.
rows=$(grep '^fail_' <<<"$all")
for name in $rows; do
	why=
	for fs in "${systems[@]}"; do
		for policy in all-lost none-lost ${drawn[$fs]}; do
			(cd run && timeout -k 5 60 "$simrun" -seed 1 -v -disk "$fs" -fault fsync-error:call=fsync+msync,when=1 \
				-fault "power:node=n1,call=getpriority,policy=$policy,downtime=1ms" -- bash ./row.sh "$name") >out 2>&1 </dev/null
			got=$(sed -n 's/^[0-9.]*s n1 | //p' out | without_rest | tr '\n' ' ' | sed 's/ $//')
			[ "$got" = "${expected[$fs $name]}" ] || why+="$policy, $fs: '$got', not '${expected[$fs $name]}'"$'\n'
		done
	done
	clean "row $name" "$why"
done
clean 'rows: the table has no other' "$(grep -v '^#' "$top/tests/faults/disks/rows.tsv" | cut -f 1 | sort -u | grep -vxF "$all")"

# ---- policies: a state between none and all, the same again ----
for policy in prefix ext4-ordered posix-random adversary; do
	why=
	states=
	for seed in 1 2 3 4 5 6; do
		for name in replace wal o_trunc dsync_other_page; do
			(cd run && "$simrun" -seed $seed -check -v -disk posix -fault "power:node=n1,call=getpriority,policy=$policy,downtime=1ms" \
				-- bash ./row.sh $name) >out 2>&1 </dev/null
			grep -q '^PASS.*two runs, no difference' out || why+="$name, seed $seed: $(tail -n 3 out)"$'\n'
			states+="$name $(sed -n 's/^[0-9.]*s n1 | //p' out)"$'\n'
		done
	done
	[ "$(sort -u <<<"$states" | wc -l)" -ge 8 ] || why+="hardly any different states: $(sort <<<"$states" | uniq -c)"
	clean "policy $policy" "$why"
done

# ---- other faults ----

script() { # ARGS: of the probe
	# shellcheck disable=SC2016
	printf 'SIMRUN_NODE=n1 ./probe %s &\nwait\n' "$1" >run/s.sh
}

# try NAME EFFECT OUTPUT OPTIONS...: the node's lines must match OUTPUT, EFFECT be counted; and again, and from the plan.
try() {
	local name=$1 effect=$2 output=$3 why="" f
	shift 3
	for f in a b; do
		rm -rf run/.simrun
		(cd run && "$simrun" -seed 3 -v -keep -json "../$f.json" "$@" bash ./s.sh) >$f.out 2>&1 </dev/null
		[ $f = a ] && cp run/.simrun/seed-3/plan.json plan.json
	done
	(cd run && "$simrun" -seed 3 -v -json ../c.json -disk "${DISK:-ext4}" -plan ../plan.json bash ./s.sh) >c.out 2>&1 </dev/null
	grep -q '^PASS' a.out || why+="$(show a.out)"
	sed -n 's/^[0-9.]*s n1 | //p' a.out | tr '\n' ';' >lines
	grep -qE -- "$output" lines || why+=" not '$output' but: $(cat lines)"
	grep -q "\"$effect\": *[1-9]" plan.json || why+=" no $effect in the plan"
	grep -q '"determinism_hash": *"[0-9a-f]' a.json || why+=' no hash'
	for f in b c; do
		[ "$(grep -o '"determinism_hash": *"[^"]*"' a.json)" = "$(grep -o '"determinism_hash": *"[^"]*"' $f.json)" ] || why+=" $f: another hash"
	done
	clean "$name" "$why"
}

script 'log 6'
try 'power: the report names policy and file system, and lists what was lost' operations_lost \
	'file: 16 rec-000/rec-001/' -fault power:node=n1,call=fsync,when=3,policy=all-lost
says 'power: its report' '^  disk: +power loss of n1 at 0.2[0-9]*s on simulated ext4: 1 of 1 unsynced operations are lost, 0 partly written$' a.out
clean 'power: its list in the results' "$(python3 -c 'import json
p = json.load(open("a.json"))["power_losses"][0]
o = p["operations"][0]
assert (p["node"], p["policy"], p["pending"], p["lost"]) == ("n1", "all-lost", 1, 1), p
assert (o["fate"], o["call"], o["offset"], o["length"]) == ("lost", "write", 16, 8) and o["path"].endswith("/run/log"), o' 2>&1)"
try 'power after the call: it was performed' processes_killed 'file: 24 rec-000/rec-001/rec-002/' \
	-fault power:node=n1,call=fsync,when=3,after,policy=all-lost
try 'power with an empty disk' processes_killed 'ENOENT .*file: ENOENT .*record' -fault power:node=n1,call=fsync,when=3,policy=all-lost,disk=wipe
try 'power: a disk that is set back to what it was' operations_lost 'file: 16 rec-000/rec-001/' -fault power:node=n1,at=450ms,back=300ms
try 'fsync-error: once; the next write of the page takes what failed along' calls_failed 'fsync EIO .*fsync 0.*file: 40 rec-000/rec-001/rec-002/rec-003/rec-004/' \
	-fault fsync-error:call=fsync,when=3 -fault power:node=n1,call=fsync,when=6,policy=all-lost
try 'fsync-lie: nothing is durable' syncs_ignored 'fsync 0.*file: (ENOENT|0 )' \
	-fault fsync-lie:call=fsync -fault power:node=n1,call=fsync,when=4,policy=all-lost
try 'disk-error' calls_failed 'write EIO fsync 0' -fault disk-error:call=write,path=log,when=2
try 'disk-full: a short write, then the error, then room again' calls_failed \
	'write 8 fsync 0 [^;]*;record: write 4 fsync 0 [^;]*;record: write ENOSPC .*write 8 .*' -fault disk-full:node=n1,path=log,free=12,for=350ms
try 'disk-full: another error' calls_failed 'write EDQUOT' -fault disk-full:node=n1,path=log,errno=EDQUOT,free=8
try 'disk-readonly' calls_failed 'write EROFS' -fault disk-readonly:node=n1,call=%write,path=log,when=3+
try 'disk-slow' calls_delayed 'after 250 ms' -fault disk-slow:call=fsync,when=2,by=250ms
try 'bad-write: lost' writes_spoiled 'file: 48 rec-000/00000000rec-002/' -fault bad-write:call=write,path=log,when=2
try 'bad-write: to another place' writes_spoiled 'file: 48 rec-001/0000000' -fault bad-write:call=write,path=log,when=2,how=misdirected,distance=8
try 'bad-write: a bit' writes_spoiled 'file: 48 rec-000/' -fault bad-write:call=write,path=log,when=2,how=flipped
silent 'bad-write: a bit differs' 'rec-000/rec-001/' lines
try 'bad-write: is pending as any other' writes_spoiled 'file: 32 rec-000/[^0]' -fault bad-write:call=write,path=log,when=2,how=flipped \
	-fault fsync-lie:call=fsync -fault power:node=n1,call=fsync,when=4,policy=none-lost
try 'bad-read: another block, once' reads_spoiled 'file: 48 rec-001/rec-002/rec-003/rec-004/rec-005/00000000;' -fault bad-read:path=log,how=misdirected,distance=8,call=read
try 'bad-read: a bit' reads_spoiled 'file: 48 ' -fault bad-read:call=read,path=log,how=flipped
silent 'bad-read: a bit differs' 'rec-000/rec-001/rec-002/rec-003/rec-004/rec-005/' lines
try 'faults by rate and by path' calls_failed 'write 8 .*write EIO' -faults 'disk-error:rate=600/s,path=lo*,p=100%'
try 'bit-rot: zeros' bytes_spoiled 'file: 48 rec-000/0000001/rec-002/' -fault bit-rot:node=n1,call=fsync,when=5,how=zero,offset=8,bytes=4,files=log
try 'bit-rot: the end is gone' bytes_spoiled 'file: 42 rec-000/.*rec-003/rec-004/re|rec-' -fault bit-rot:node=n1,call=fsync,when=5,how=truncate,bytes=6

cat >run/s.sh <<'END'
# Other builds of Python may lack os.copy_file_range.
SIMRUN_NODE=n1 /usr/bin/python3 -S -E -c '
import os, time
if os.path.exists("from"):
    print(*(os.stat(n).st_size for n in ("a", "b")), flush=True)
else:
    f = os.open("from", os.O_RDWR | os.O_CREAT)
    os.write(f, b"x" * 100)
    a, b = (os.open(n, os.O_RDWR | os.O_CREAT | os.O_DSYNC) for n in "ab")
    d = os.open(".", os.O_RDONLY)
    os.fsync(f), os.fsync(a), os.fsync(b), os.fsync(d)
    os.sendfile(a, f, 0, 10)
    os.copy_file_range(f, b, 10, 0)
time.sleep(5)
' & sleep 3; kill $!; exit 0
END
lost=(-fault 'power:node=n1,at=1s,policy=all-lost,downtime=100ms')
(cd run && "$simrun" -seed 3 -v "${lost[@]}" bash ./s.sh) >out 2>&1 </dev/null
says 'O_DSYNC: sendfile and copy_file_range write durably' 'n1 \| 10 10$'
try 'fsync-lie: so they do not' syncs_ignored '^0 0;' -fault fsync-lie:what=dsync "${lost[@]}"

cat >run/s.sh <<'END'
# Other builds of Python may lack os.copy_file_range.
SIMRUN_NODE=n1 /usr/bin/python3 -S -E -c '
import errno, os, time
def t(name, fn, *args):
    try:
        fn(*args)
    except OSError as e:
        print(name, errno.errorcode[e.errno])
f, g = (os.open(n, os.O_RDWR | os.O_CREAT) for n in "fg")
os.write(f, b"x" * 100)
time.sleep(0.3)
t("sendfile", os.sendfile, g, f, 0, 10)
t("copy", os.copy_file_range, f, g, 10, 0)
t("symlink", os.symlink, "f", "s")
t("tmpfile", os.open, ".", os.O_TMPFILE | os.O_RDWR)
t("chmod", os.chmod, "f", 0o600)
t("utime", os.utime, "f", (1, 1))
t("xattr", os.setxattr, f, "user.a", b"1")
t("other", os.open, "/dev/shm/x", os.O_CREAT | os.O_WRONLY)'
END
try 'disk-readonly: whatever changes a file' calls_failed \
	'^sendfile EROFS;copy EROFS;symlink EROFS;tmpfile EROFS;chmod EROFS;utime EROFS;xattr EROFS;$' -fault disk-readonly:node=n1,at=200ms
try 'disk-full: whatever needs room' calls_failed '^sendfile ENOSPC;copy ENOSPC;symlink ENOSPC;tmpfile ENOSPC;$' -fault disk-full:node=n1,at=200ms
try 'disk-error: whatever reads or writes' calls_failed '^sendfile EIO;copy EIO;$' -fault disk-error:node=n1,at=200ms
cat >run/s.sh <<'END'
SIMRUN_NODE=n1 sh -c 'printf aaaaaaaa >f; printf bbbbbbbb 1<>f; sync f; cat f; echo'
END
try 'bit-rot: a block as it was before' bytes_spoiled '^aaaaaaaa;$' -fault bit-rot:node=n1,call=fsync,after,how=stale,files=f
cat >run/s.sh <<'END'
for i in 1 2; do
	mkdir "d$i"
	(cd "d$i" && SIMRUN_NODE=n$i exec sh -c 'cat id 2>/dev/null || { echo "'"$i"'" >id; sync id .; }; sleep 1; :') &
done
wait
END
try 'power: disks that are swapped' processes_killed '^2;$' -fault power:node=n1,with=n2,at=500ms,disk=swap
clean 'power: they are, both' "$(grep -q '^[0-9.]*s n2 | 1$' a.out && grep -q 'n1 and n2 have swapped their disks: .*/d1 and .*/d2' run/.simrun/seed-3/trace.jsonl || show a.out)"
try 'power: with itself no disk is swapped' processes_killed '^1;$' -fault power:node=n1,at=500ms,disk=swap

cat >run/s.sh <<'END'
mkdir own
SIMRUN_NODE=n1 sh -c 'cd own; echo there: *; mkdir -p a/b; echo 1 >a/b/file; echo 1 >both; ln -s both link; mkfifo pipe; sync; sleep 1' &
SIMRUN_NODE=n2 sh -c 'sleep 0.1; echo 2 >>own/both; echo 2 >own/theirs; sleep 1' &
wait
END
try 'power: an empty disk, but for what another node has made' processes_killed '^there: \*;there: theirs;$' -fault power:node=n1,at=500ms,disk=wipe
says 'power: an empty disk: what another node has written to is named' '^warning: replacing the disk of n1 removed .*/own/both, which other nodes' a.out

# ---- every point, every state; and whether the workload notices ----
cat >run/s.sh <<'END'
said=$(SIMRUN_NODE=n1 sh -c 'mkdir begun 2>&1 && sync . && { echo one >log; sync log; '"${DIRSYNC:-sync .}"'; echo done; sleep 0.05; echo two >other; }')
[[ $said != *done* ]] || grep -q one log
END
(cd run && "$simrun" -seed 3 -disk posix -j 2 -explore crashes -json ../x.json bash ./s.sh) >out 2>&1 </dev/null
says 'explore: a correct program passes in every state' '^PASS seed 3  ([0-9]+) of \1 points of power loss, ([0-9]+) of \2 states .*, 0 failed'
clean 'explore: every state is in the results' "$(python3 -c 'import json
v = [json.loads(l) for l in open("x.json")]
assert len(v) > 8 and all(j["verdict"] == "pass" and j["fault"].startswith("power:") and j["point"]["node"] == "n1" for j in v), v' 2>&1)"
(cd run && "$simrun" -seed 3 -disk posix -j 2 -env DIRSYNC=: -explore crashes bash ./s.sh) >out 2>&1 </dev/null
status=$?
clean 'explore: what a missing fsync of the directory loses is found' "$([ $status = 1 ] && grep -q '^FAIL n1 loses power before .*other' out &&
	grep -qE '^ +lost .* openat .*/run/log$' out || show out)"
again=$(sed -n 's/^reproduce: //p' out | head -n 1)
(cd run && eval "$again") >again.out 2>&1 </dev/null
clean 'explore: and again by its command' "$(grep -q '^FAIL seed 3' again.out || { echo "$again"; cat again.out; })"
cat >run/stores.sh <<'END'
SIMRUN_NODE=n1 ./stores $ORDER
END
for order in '' safe; do
	(cd run && "$simrun" -seed 1 -disk posix -j 2 -env "ORDER=$order" -explore crashes:4 bash ./stores.sh) >out 2>&1 </dev/null
	if [ "$order" ]; then
		says 'explore: stores in an order that is made durable' '^PASS .* 0 failed'
	else
		clean 'explore: stores between two calls are points and operations of their own' "$(grep -q '^FAIL n1 loses power before clock_nanosleep' out &&
			grep -qE '^ +lost .* store .*/run/db 0\+4096$' out || show out)"
		again=$(sed -n 's/^reproduce: //p' out | head -n 1)
		(cd run && eval "$again") >again.out 2>&1 </dev/null
		clean 'explore: a state of them again by its command' "$(grep -q '^FAIL seed 1' again.out || { echo "$again"; cat again.out; })"
	fi
done
cat >run/told.sh <<'END'
said=$(SIMRUN_NODE=n1 sh -c '[ -e log ] || { : >log; sync log .; echo one >log; echo done; sleep 0.05; }')
[[ $said != *done* ]] || grep -q one log
END
(cd run && "$simrun" -seed 3 -j 2 -explore crashes:2 bash ./told.sh) >out 2>&1 </dev/null
says 'explore: what was told before it was durable, though nothing is written afterwards' '^FAIL n1 loses power'
cat >run/tail.sh <<'END'
head -c 8192 /dev/zero | tr '\0' 1 >db
SIMRUN_NODE=n1 python3 -S -E -c '
import os
f = os.open("db", os.O_RDWR)
was = os.read(f, 8192)
os.pwrite(f, b"2" * 8192, 0)
os.fsync(f)
raise SystemExit(was[0] < was[-1])'
END
(cd run && "$simrun" -seed 1 -j 2 -explore crashes bash ./tail.sh) >out 2>&1 </dev/null
clean 'explore: the later page of one write alone' "$(grep -q '^FAIL n1 loses power before fsync' out && grep -qE '^ +torn .* pwrite64 .*/run/db 0\+8192, 4096 bytes of it are there$' out &&
	grep -q ' [1-9][0-9]* passed, 1 failed' out || show out)"
cat >run/once.sh <<'END'
said=$(SIMRUN_NODE=n1 sh -c 'echo begun; for i in 1 2 3 4 5 6 7 8 9; do : >$i; done')
[ "$said" = begun ]
END
(cd run && exec "$simrun" -seed 3 -j 1 -explore crashes bash ./once.sh) >out 2>&1 </dev/null &
while kill -0 $! 2>/dev/null && ! grep -q '^FAIL n1 loses power' out; do sleep 0.1; done
kill $! 2>/dev/null
wait $!
status=$?
clean 'explore: what was found is told, also when it is ended' "$([ $status = 143 ] && grep -qE '^FAIL seed 3  .* failed in' out || { echo "status $status"; cat out; })"
(cd run && "$simrun" -seed 3 -explore crashes true) >out 2>&1
says 'explore: nothing to explore' 'no node changes a file'
power='-disk posix -faults power:rate=200/s,downtime=1ms..2ms'
# shellcheck disable=SC2086 # words
(cd run && "$simrun" mutate -seeds 1-60 -j 2 $power bash ./s.sh) >out 2>&1 </dev/null
clean 'mutate: the workload notices' "$(grep -q '^PASS' out && grep -q 'fsync of files  *noticed in' out && grep -q 'fsync of directories  *noticed in' out &&
	grep -q 'msync  *never called' out || show out)"
sed -i 's/grep -q one log/true/' run/s.sh
# shellcheck disable=SC2086 # words
(cd run && "$simrun" mutate -seeds 1-10 -j 2 $power bash ./s.sh) >out 2>&1 </dev/null
clean 'mutate: a workload that notices nothing is told so' "$([ $? = 1 ] && grep -q 'fsync of files  *NOT NOTICED in 10 seeds' out && grep -q '^FAIL  2 ways' out || show out)"
# shellcheck disable=SC2086 # words
(cd run && exec timeout --preserve-status -k 20 1 "$simrun" mutate -seeds 1-100000 $power bash ./s.sh) >out 2>&1 </dev/null
status=$?
clean 'mutate: a signal ends it without a verdict' "$([ $status = 143 ] && ! grep -E '^(PASS|FAIL)|never called' out || echo "status $status")"

# ---- two nodes on one file are told ----
cat >run/s.sh <<'END'
SIMRUN_NODE=n1 ./probe log 3 &
SIMRUN_NODE=n2 ./probe log 3 &
wait
END
(cd run && "$simrun" -seed 3 -fault fsync-lie:call=fsync -fault power:node=n1,at=150ms,policy=all-lost bash ./s.sh) >out 2>&1 </dev/null
says 'two nodes that write to one file are named' '^warning: several nodes have unsynced writes to .*/run/log'
# Whoever loses power last does not take back what the other one's disk kept.
cat >run/both.sh <<'END'
echo 0 >both
SIMRUN_NODE=n1 sh -c 'echo first >>both; sleep 9' &
SIMRUN_NODE=n2 sh -c 'sleep 0.1; echo second >>both; sleep 9' &
sleep 0.5
cat both
END
for order in node=n2,with=n1 node=n1,with=n2; do
	(cd run && "$simrun" -seed 1 -fault "power:$order,at=300ms,policy=none-lost" bash ./both.sh) >out 2>&1 </dev/null
	equal "two nodes that write to one file, none-lost, $order: all is there" "$(grep -c '^0$\|^first$\|^second$' out)" 3
done

# What one has made durable is not lost with a directory that the other has made, where the file system has one journal.
cat >run/shared.sh <<'END'
SIMRUN_NODE=n1 sh -c 'mkdir theirs 2>/dev/null; sleep 9' &
SIMRUN_NODE=n2 sh -c 'sleep 0.1; echo kept >theirs/file; sync theirs/file; sleep 9' &
sleep 0.5
cat theirs/file || echo none
END
for fs in ext4=kept xfs=kept btrfs=kept posix=none; do
	(cd run && "$simrun" -seed 1 -disk "${fs%=*}" -fault power:node=n1,at=300ms,policy=all-lost bash ./shared.sh) >out 2>&1 </dev/null
	says "two nodes in one directory, $fs" "^${fs#*=}$"
done
says 'two nodes in one directory that is lost: it is named' '^warning: n1 lost the directory .*/run/theirs, '

# ---- all that was lost can be read ----
cat >run/many.sh <<'END'
SIMRUN_NODE=n1 python3 -S -E -c '
import os
if os.path.exists("many"):
    raise SystemExit(1)
f = os.open("many", os.O_CREAT | os.O_WRONLY)
os.fsync(f)
for i in range(2500):
    os.pwrite(f, b"x", 8192 * i)
os.getpriority(0, 0)' &
wait $!
END
(cd run && "$simrun" -seed 1 -fault-counts -fault power:node=n1,call=getpriority,policy=all-lost bash ./many.sh) >out 2>&1 </dev/null
clean 'more than 2000 lost operations: all are in the run folder, and the report says where' "$(grep -q ' more: all are in power_losses.jsonl in the run directory' out &&
	[ "$(grep -c '"fate":"lost".*run/many"' run/.simrun/seed-1/power_losses.jsonl)" = 2500 ] || show out)"

# ---- big files of the host ----
mkdir big
head -c 40000000 /dev/urandom >big/file
cp -p big/file big/native
want=$(python3 "$top/tests/faults/disks/big.py" big/native 2>native.err)
for model in '' '-fault power:node=n1,at=1000h'; do
	if grep -q 'Operation not supported' native.err; then # tmpfs cannot zero a range
		skip 'a big file reads as natively, whatever is written' 'the file system here has no such fallocate'
		continue
	fi
	# shellcheck disable=SC2086,SC2016 # words; the inner shell expands it
	(cd big && "$simrun" -seed 1 -v $model -- sh -c 'SIMRUN_NODE=n1 "$@"; exit' sh python3 "$top/tests/faults/disks/big.py" file) >out 2>&1 </dev/null
	clean "a big file${model:+, with losses of power} reads as natively, whatever is written" "$(grep -q "| $want\$" out || { echo "$want"; cat out; })"
done
cat >big/lose.sh <<'END'
SIMRUN_NODE=n1 python3 -c '
import os, sys
if os.path.exists("once"):
    sys.exit()
os.fsync(os.open("once", os.O_CREAT | os.O_WRONLY))
f = os.open("file", os.O_RDWR)
os.pwrite(f, b"durable", 20000000)
os.fsync(f)
os.pwrite(f, b"x" * 3000000, 10000001)
os.ftruncate(f, 30000000)
os.getpriority(0, 0)'
head -c 20000000 file | sha256sum
tail -c 19999993 file | sha256sum
END
(cd big && "$simrun" -seed 1 -v -fault power:node=n1,call=getpriority,policy=all-lost -- bash ./lose.sh) >out 2>&1 </dev/null
clean 'a big file after a loss of power' "$(diff <(head -c 20000000 big/file | sha256sum; tail -c 19999993 big/file | sha256sum) <(sed -n 's/.*driver | //p' out))"

cat >run/sparse.sh <<'END'
SIMRUN_NODE=n1 python3 -S -E -c '
import os
f = os.open("sparse", os.O_CREAT | os.O_RDWR)
if os.fstat(f).st_size:
    print(os.fstat(f).st_size, os.pread(f, 3, 1 << 30))
else:
    os.ftruncate(f, 5 << 29)
    os.pwrite(f, b"abc", 1 << 30)
    os.fsync(f)
    os.fsync(os.open(".", os.O_RDONLY))
    os.ftruncate(f, 1)
    os.getpriority(0, 0)' &
wait
END
(cd run && "$simrun" -seed 1 -v -fault power:node=n1,call=getpriority,policy=all-lost -- bash ./sparse.sh) >out 2>&1 </dev/null
clean 'a sparse file of more than 2 GiB that was cut comes back' "$(grep -q "| 2684354560 b'abc'" out || show out)"

# A little of it is written: it stays where it is. (The files of the run lie in memory, on the file system of its root.)
if [ "$(stat -f -c %T big)" = tmpfs ] || [ "$(id -u)" != 0 ]; then
	skip 'a big file is not copied for a little that is written' 'needs root and a disk'
else
	(cd big && exec "$simrun" -q -seed 1 python3 -c 'import mmap
file = open("file", "rb")
shown = mmap.mmap(file.fileno(), 0, mmap.MAP_SHARED, mmap.PROT_READ)
open("file", "r+b").write(b"new")') >out 2>&1
	says 'a big file that is written while another maps it is warned of' "^warning: $PWD/big/file was mapped shared before its first write"
	rm -f big/native*
	head -c 200000000 /dev/zero | tr '\0' x >big/file
	(cd big && exec "$simrun" -q -seed 1 python3 -c 'import os
f = os.open("file", os.O_RDWR)
os.pwrite(f, b"x", 123456789)
assert sum(len(os.pread(f, 1 << 20, at)) for at in range(0, 200000000, 1 << 20)) == 200000000
for i in range(8000000): pass') >out 2>&1 </dev/null &
	most=none
	while kill -0 $! 2>/dev/null; do
		for p in $(pgrep -f 'os.pwrite.f, b.x., 123456789.'); do
			used=$(stat -f -c '%b %f %S' "/proc/$p/root" 2>/dev/null | awk '{ print int(($1 - $2) * $3 / 1048576) }')
			# simrun itself stands outside, on a real disk
			[ "${used:-9999}" -lt 4000 ] && { [ "$most" = none ] || [ "$used" -gt "$most" ]; } && most=$used
		done
	done
	clean 'a big file is not copied for a little that is written' "$([ "$most" != none ] && [ "$most" -lt 16 ] || { echo "$most MiB"; cat out; })"
fi
done_testing
