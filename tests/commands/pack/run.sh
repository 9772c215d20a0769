#!/usr/bin/env bash
# inputs.json, replay from another checkout and for another user, and archives. Usage: run.sh [quick|long|mounts|soak]
set -u
# shellcheck source=tests/commands/pack/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$work" || exit 1

# Prints the use of each path that inputs.json has below the working directory, and that of the dynamic linker.
uses() { # RUN
	/usr/bin/python3 -S -c '
import json, sys
inputs = json.load(open(sys.argv[1] + "/inputs.json"))
for f in inputs["files"]:
    if f["path"].startswith(inputs["cwd"] + "/") or "ld-linux" in f["path"] and f["type"] == "file":
        print(f["path"].rpartition("/")[2], f.get("use", "absent"), *["digest"] * ("xxh3" in f))' "$1"
}

# Puts a fresh checkout with the recorded run at DIR, as after a clone and the download of a CI artefact.
clone() { # RECORDED_DIR USER DIR
	checkout "$2" "$3"
	cp -r "$1/.simrun" "$3/"
	chown -R "$2" "$3/.simrun"
}

test_inputs() {
	local want
	checkout "$me" ci/a
	clean 'a run is recorded' "$(record "$me" ci/a -faults none ./test.sh)"
	uses ci/a/.simrun/seed-1 >out
	clean 'inputs.json has what was executed, read, looked up, listed and missing' "$(
		for want in 'test.sh executed digest' "$dynamic_linker executed digest" 'first.txt read digest' \
			'same.txt read digest' 'renamed.txt read digest' 'linked.txt stat' 'stat-only.txt stat' 'link stat' \
			'sub read' 'listed.txt entry' 'missing.conf absent'; do
			said "^$want\$"
		done
	)"
	clean 'a replay in place repeats the hash without a note' \
		"$(repeats ci/a 1 as "$me" simrun replay -q ci/a/.simrun/seed-1 && grep '^simrun:' out)"
}

test_moved() {
	clone ci/a "$me" laptop/a
	mv ci/a ci/a.gone
	clean 'a fresh checkout at another path' "$(repeats ci/a 1 as "$me" simrun replay -q laptop/a/.simrun/seed-1)"
	clone ci/a.gone "$me" ci/a
	clean 'a fresh checkout at the same path' "$(repeats ci/a 1 as "$me" simrun replay -q ci/a/.simrun/seed-1)"
	cp -r ci/a/.simrun/seed-1 download
	rm -r ci/a
	clean 'a run directory outside the checkout' \
		"$(cd laptop/a && repeats "$work/ci/a" 1 as "$me" simrun replay -q ../../download)"
	touch laptop/a/missing.conf
	clean 'a file that the run did not find stays absent, and is named' \
		"$(repeats ci/a 1 as "$me" simrun replay -q laptop/a/.simrun/seed-1 && said 'missing.conf exists now')"
	printf '#!/bin/sh\npwd; cat data/unused.txt; ls data/sub\n' >laptop/a/test.sh
	as "$me" simrun replay laptop/a/.simrun/seed-1 >out 2>&1
	clean 'changed code runs at the recorded path, and reads other files' \
		"$(said "^$work/ci/a\$" && said '^not used' && said '^linked.txt')"
	rm -rf laptop/a/.simrun/.inputs-*
	as "$me" simrun pack laptop/a/.simrun/seed-1 >out 2>&1
	clean 'pack refuses a run whose inputs have changed and have no copy' \
		"$(said 'test.sh has changed' && find laptop/a/.simrun -name '*.zst')"

	checkout "$me" ci/at
	clean 'a moved checkout that was recorded with -at' "$(
		record "$me" ci/at -at /src -faults none ./test.sh
		mv ci/at laptop/at
		repeats ci/at 1 as "$me" simrun replay -q laptop/at/.simrun/seed-1
	)"
	checkout "$me" ci/old
	clean 'a moved run directory without inputs.json' "$(
		record "$me" ci/old -at /src -faults none cat link
		rm ci/old/.simrun/seed-1/inputs.json
		mv ci/old laptop/old
		repeats ci/old 0 as "$me" simrun replay -q laptop/old/.simrun/seed-1
	)"
	checkout "$me" ci/repo
	clean 'a run that began in a subdirectory finds the files above it' "$(
		record "$me" ci/repo/data -faults none cat ../test.sh
		mv ci/repo laptop/renamed
		repeats laptop/renamed/data 0 as "$me" simrun replay -q laptop/renamed/data/.simrun/seed-1
	)"
}

test_users() {
	local pair from to
	for pair in 0:4001 4001:0 4001:4002; do
		from=${pair%:*} to=${pair#*:}
		checkout "$from" "ci/$from-$to"
		clean "user $from records, user $to replays a clone" "$(
			record "$from" "ci/$from-$to" -faults none ./test.sh
			clone "ci/$from-$to" "$to" "laptop/$from-$to"
			rm -r "ci/$from-$to"
			repeats "ci/$from-$to" 1 as "$to" simrun replay -q "laptop/$from-$to/.simrun/seed-1"
		)"
	done
	checkout 0 ci/drop
	clean "root's guests change their user, and an ordinary user replays that" "$(
		record 0 ci/drop -faults none sh -c 'mkdir d; chown 7:8 d; setpriv --reuid 7 touch d/f; stat -c %u:%g d d/f'
		repeats ci/drop 0 as 4001 simrun replay -q ci/drop/.simrun/seed-1
		[ "${SIMRUN_SANDBOX-}" = plain ] || said "keeps root's access"
	)"
	have_namespaces "a difference between root's sandbox and a user's" 'the plain sandbox has none' || return
	record 0 ci/drop -faults none mv data other
	as 4001 simrun replay -q ci/drop/.simrun/seed-1 >out 2>&1
	clean "a difference between root's sandbox and a user's is named" "$(said 'renaming a directory of the host')"
}

# Runs simrun in DIR, in a mount namespace in which a shell has first executed MOUNTS there.
with_mounts() { # MOUNTS USER DIR ARGUMENTS...
	(cd "$3" && work=$work unshare -m bash -c "$(declare -f as); $1 && cd \"\$PWD\" && as \"\$@\"" bash "$2" simrun "${@:4}")
}

crosses_mounts() { # USER MOUNTS
	local dir=mounts/project run=(-q -keep -faults none ./test.sh)
	rm -rf mounts
	checkout "$1" $dir
	mkdir mounts/beside
	with_mounts "$2" "$1" $dir "${run[@]}" >out 2>&1
	hash_line >$dir.hash
	clean "user $1 records after '$2'" "$(
		repeats $dir 1 as "$1" simrun replay -q $dir/.simrun/seed-1
		repeats $dir 1 with_mounts "$2" "$1" $dir replay -q seed-1 && grep '^simrun: guests see' out
		with_mounts "$2" "$1" $dir pack seed-1 >out 2>&1
		repeats $dir 1 as "$1" simrun replay -q $dir/.simrun/seed-1.tar.zst
	)"
	rm -rf $dir/.simrun
	clean "user $1 replays after '$2'" "$(
		record "$1" $dir -faults none ./test.sh
		repeats $dir 1 with_mounts "$2" "$1" $dir replay -q seed-1
		as "$1" simrun pack $dir/.simrun/seed-1 >out 2>&1
		repeats $dir 1 with_mounts "$2" "$1" $dir replay -q .simrun/seed-1.tar.zst
	)"
}

test_mounts() { # MOUNTS...
	local mounts
	[ "$me" = 0 ] || { skip 'replay with other mounts' 'needs root' && return; }
	have_namespaces 'replay with other mounts' 'the test makes mounts' || return
	for mounts; do
		crosses_mounts 0 "$mounts"
		crosses_mounts 4001 "$mounts"
	done
}

# Records in a checkout, packs the run, removes the checkout and replays the archive.
travels() { # NAME RECORDER STATUS OPTIONS_AND_PROGRAM...
	local dir=ci/$1 recorder=$2 status=$3 user
	shift 3
	[ -d "$dir" ] || checkout "$recorder" "$dir"
	record "$recorder" "$dir" "$@"
	(cd "$dir" && as "$recorder" simrun pack -private seed-1) >"$dir.packed" || return
	install -m 644 "$dir/.simrun/seed-1.tar.zst" "$dir.tar.zst"
	rm -r "$dir"
	if [[ $me != 0 || ${SIMRUN_SANDBOX-} = plain ]]; then # a bare root needs a mount namespace
		repeats "$dir" "$status" as "$me" simrun replay -q "$dir.tar.zst"
		return
	fi
	for user in 0 4002; do
		repeats "$dir" "$status" in_bare_root "$user" "$dir.tar.zst" replay -q run.tar.zst
	done
	find bare/tmp -mindepth 1
}

test_archives() {
	checkout "$me" ci/sh
	chmod 600 ci/sh/data/first.txt
	clean 'an archive of a shell script replays where no program is' "$(travels sh "$me" 1 -faults none ./test.sh)"
	cp ci/sh.packed out
	clean 'pack says what the archive holds' \
		"$(said 'first.txt \(private' && said 'variables:.* HOME' && said secrets && grep -E 'stat-only|unused' out)"
	clean 'an archive of a Python program' "$(travels python "$me" 1 -faults none python3 test.py)"
	clean 'an archive of a run with faults' "$(travels crash "$me" 1 -faults none \
		-fault crash:at=1s,node=server,downtime=100ms -fault pause:at=3s,node=server,for=10ms ./crash.sh)"
	as "$me" simrun shrink ci/crash.tar.zst >out 2>&1
	hash_line >shrunk.hash
	clean 'an archive is shrunk, and the result replays and can be packed' "$(
		said '1 of its 2 faults'
		repeats shrunk 1 as "$me" simrun replay -q ci/crash.tar.zst.shrunk
		as "$me" simrun pack -o shrunk.tar.zst ci/crash.tar.zst.shrunk >/dev/null
		repeats shrunk 1 as "$me" simrun replay -q shrunk.tar.zst
	)"
	as "$me" simrun replay -until 2s -exec 'cat /tmp/starts' ci/crash.tar.zst >out 2>&1
	clean '-exec works in an archive' "$(said '^started')"
}

refused() { # FILE PATTERN
	local status=0
	as "$me" simrun replay "$1" >out 2>&1 || status=$?
	[ "$status" = 125 ] || echo "$1: status $status"
	[ "$(wc -l <out)" = 1 ] || echo "$1: expected one line"
	said "$2"
}

test_hostile() {
	local name pattern pid
	mkdir hostile victim
	[ -s ci/crash.tar.zst ] || { not_ok 'hostile archives' 'no archive to damage' && return; }
	zstd -qdc ci/crash.tar.zst >good.tar
	/usr/bin/python3 -S "$here/hostile.py" good.tar hostile "$work/victim" >cases
	clean 'hostile archives are refused, and write nothing' "$(
		[ -s cases ] || echo 'no cases'
		while read -r name pattern; do refused "hostile/$name" "$pattern"; done <cases
		find victim scratch -mindepth 1
	)"
	head -c 100000 ci/crash.tar.zst >hostile/truncated
	head -c 100000 good.tar >hostile/truncated-tar
	: >hostile/empty
	cp "$here/lib.sh" hostile/text
	clean 'truncated archives and other files are refused' \
		"$(for name in truncated truncated-tar empty text; do refused "hostile/$name" damaged; done)"
	clean 'the limit on the unpacked size can be set' "$(SIMRUN_UNPACK_MIB=1 refused ci/crash.tar.zst 'more than 1 MiB')"
	# The replay blocks when it opens this FIFO, after it has unpacked the archive.
	mkfifo report
	TMPDIR=$work/scratch bin/simrun replay -json report ci/crash.tar.zst >/dev/null 2>&1 &
	pid=$!
	await "$pid" compgen -G 'scratch/*/run/run.json' >out
	kill -9 "$pid"
	wait "$pid" 2>/dev/null
	for _ in $(seq 600); do if [ -z "$(ls -A scratch)" ]; then break; else sleep 0.05; fi; done
	clean 'nothing is left after kill -9' "$(said run.json && ls -A scratch)"
	clean 'simrun does not link libarchive' "$(ldd bin/simrun | grep libarchive)"
}

# The record is edited as if another processor had made the run.
test_processor() {
	checkout "$me" ci/cpu
	record "$me" ci/cpu -faults none env LD_SHOW_AUXV=1 true
	sed -i -E 's/"hwcap": [0-9]+/"hwcap": 4660/; s/"min_signal_stack": [0-9]+/"min_signal_stack": 4321/
		s/"(80000001 0 [0-9a-f]+ [0-9a-f]+) [0-9a-f]+ /"\1 10000 /' ci/cpu/.simrun/seed-1/inputs.json
	as "$me" simrun replay ci/cpu/.simrun/seed-1 >out 2>&1
	clean 'features that differ are named, and the auxiliary vector is the recorded one' \
		"$(said 'lacks: fma4; this one adds: lahf_lm' && said 'AT_HWCAP: +(0x)?1234' && said 'AT_MINSIGSTKSZ: +4321')"
}

# Replays ci/stack with a record that a sed script has edited as if another kernel had made the run.
replay_edited() { # SCRIPT
	sed -E "/^  \"auxv\"/ { $1 }" stack.json >ci/stack/.simrun/seed-1/inputs.json
	as "$me" simrun replay ci/stack/.simrun/seed-1 >out 2>&1
}

test_stack() {
	local argv
	checkout "$me" ci/stack
	"${CC:-cc}" -o ci/stack/stack "$here/stack.c"
	record "$me" ci/stack -faults none ./stack one two
	cp ci/stack/.simrun/seed-1/inputs.json stack.json
	replay_edited ''
	argv=$(awk '$1 == "argv" { print $2 }' out)
	clean 'a shorter auxiliary vector raises the stack pointer' "$(
		replay_edited 's/ 17,//; s/ 8,//;'
		said "^argv $((argv + 32))\$" && said 'argument two' && said '/proc agrees' && grep -E '^entry (8|17) ' out
	)"
	clean 'a longer auxiliary vector lowers it, and has the recorded values' "$(
		replay_edited 's/ 17,/ 17, 27, 28, 1000,/; s/(size": )[0-9]+/\120/; s/(align": )[0-9]+/\164/;'
		said "^argv $((argv - 48))\$" && said 'argument two' && said '/proc agrees'
		said '^entry 27 20$' && said '^entry 28 64$' && said '^entry 1 0$'
	)"
	clean "a record without the vector gives the host's" "$(
		replay_edited 'd;'
		said "^argv $argv\$" && said "^$(cat ci/stack.hash)" && grep '^simrun:' out
	)"
	clean 'a vector without AT_PHDR is refused' "$(
		replay_edited 's/ 3,//;'
		said "'auxv' is missing or invalid"
	)"
}

test_stock_programs() {
	local recorder=$me
	[ "$me" != 0 ] || recorder=4001
	clean "an ordinary user's archive of a shell script" "$(travels user-sh "$recorder" 1 -faults none ./test.sh)"
	clean 'an archive of a Python program with -preempt' "$(travels preempt "$recorder" 1 -preempt default python3 test.py)"
	if command -v go >/dev/null; then
		checkout "$recorder" ci/go
		clean 'an archive of a Go program' \
			"$(CGO_ENABLED=0 go build -o ci/go/walk "$here/main.go" && travels go "$recorder" 1 ./walk)"
	else
		skip 'an archive of a Go program' 'go is not installed'
	fi
	if command -v redis-server >/dev/null; then
		checkout "$me" ci/redis
		cp "$here/../../../examples/redis-cluster/cluster.sh" ci/redis/
		clean 'an archive of a Redis cluster with faults' \
			"$(travels redis "$me" 0 -fault crash:at=3s,node=redis5,downtime=500ms -fault partition:at=4s,for=500ms ./cluster.sh)"
	else
		skip 'an archive of a Redis cluster with faults' 'redis-server is not installed'
	fi
}

# Records under Debian's default kernel and replays under its newer one, on the same emulated processor.
test_kernels() {
	local root=$here/../../.. newer name
	newer=${NEWER_KERNEL:-$(apt-cache depends linux-image-6.12-amd64 | awk '/Depends:/ { print $2; exit }')}
	[ -n "$newer" ] || { not_ok 'two kernels' 'apt does not know linux-image-6.12-amd64; set NEWER_KERNEL' && return; }
	export VM_CPUS=1 VM_MEMORY=1G VM_TIMEOUT=${VM_TIMEOUT:-1800}
	rm -rf "$root/build/pack-vm"
	mkdir -p "$root/build/pack-vm"
	"$root/tests/host/vm/boot.sh" tests/commands/pack/vm.sh record | base64 -d | tar -x -C "$root/build/pack-vm"
	VM_KERNEL=$newer "$root/tests/host/vm/boot.sh" -user tests/commands/pack/vm.sh replay >replayed 2>&1
	sed 's/^/# /' replayed
	cp replayed out
	clean 'the kernels differ' "$(said 'the run was made under Linux')"
	for name in sh crash; do
		clean "$name: recorded by root under one kernel, replayed by a user under another" \
			"$(said "^$name: $(hash_line "$root/build/pack-vm/$name.log" || echo no hash)\$")"
	done
}

case ${1:-quick} in
quick)
	test_inputs
	test_moved
	if [ "$me" = 0 ]; then test_users; else skip 'replay for another user' 'needs root'; fi
	test_mounts 'mount --bind . . && mount --bind /etc/hosts /etc/hosts'
	test_archives
	test_hostile
	test_processor
	test_stack
	;;
long) test_stock_programs ;;
mounts)
	test_mounts 'mount --bind data data' 'mount --bind -o ro data data' 'mount --bind test.sh test.sh' \
		'mount --bind /etc/hosts /etc/hosts' 'mount --bind /usr /usr' 'mount -t tmpfs none ../beside'
	;;
soak) test_kernels ;;
*) not_ok "$1" 'unknown part; expected quick, long, mounts or soak' ;;
esac
done_testing
