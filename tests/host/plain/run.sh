#!/usr/bin/env bash
# The plain sandbox, in throwaway containers (container.sh).
#
#   tests/host/plain/run.sh [PART...]     default: guard root user pod memory replays directories images
#
# For soak: "operations" tries many more seeds, "guests" runs all guest programs, "sanitizers" programs with
# sanitizers, "suites" the suites of images and Compose, and "check" some suites of make check.
# shellcheck disable=SC2016,SC2317 # inner shells expand their scripts; the parts are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
have_namespaces 'the plain sandbox in containers' 'a container cannot be made' || done_testing
[ "$(id -u)" = 0 ] || { skip 'the plain sandbox in containers' 'needs root' && done_testing; }
container=$top/tests/host/plain/container.sh
out_file=$work/out
# An ordinary user may not reach the checkout.
install -m 755 "$simrun-debug" "$work/bin/simrun-debug"
share_with_users
(cd "$top" && cp -r --parents tests/lib tests/host/plain examples/first/commit.sh "$work") && chmod -R a+rX "$work"
inside=(env "SIMRUN=$simrun" "$work/tests/host/plain/inside.sh")

# Reports the results of a suite that runs in a container.
relay() { # NAME ARGUMENT...
	local line status
	"$container" "${@:2}" >"$out_file" 2>&1 </dev/null
	status=$?
	while IFS= read -r line; do
		case $line in
		'ok '*) ok "$1: ${line#* - }" ;;
		'not ok '*) not_ok "$1: ${line#* - }" 'in the container:' ;;
		*) echo "# ${line#\# }" ;;
		esac
	done <"$out_file"
	[ "$status" = 0 ] || not_ok "$1" "status $status"
}

part_guard() {
	mkdir -p "$work/tracer/vfs"
	echo 'int unlink(const char *); int f(void) { return unlink("x"); }' | cc -xc -c -o "$work/tracer/vfs/new.o" -
	answers 1 'the build rejects a direct change of a file' 'tracer/vfs/new.c calls unlink' \
		env -C "$top" tools/file_calls.sh "$work/tracer/vfs/new.o"
}

part_root() {
	relay root -setup 'mkdir /small && mount -t tmpfs -o size=4m small /small
		for d in /small/.simrun-scratch-{other,mount}; do mkdir -m 700 $d $d/sub && touch $d/made-by-simrun; done
		mount -t tmpfs sub $d/sub && echo kept | tee $d/sub/file >/small/.simrun-scratch-other/sub/file
		chown 7 /small/.simrun-scratch-other' "${inside[@]}" choice users hunt snapshots cleanup disk
	relay 'root without Landlock' -no-landlock "${inside[@]}" operations links
}

part_user() { relay user -user "${inside[@]}" choice operations limits hunt snapshots cleanup; }

part_pod() {
	relay pod -no-filter "${inside[@]}" choice
	relay 'root without capabilities, 32 random bits' -setup 'echo 32 >/bits && mount --bind /bits /proc/sys/vm/mmap_rnd_bits' \
		setpriv --bounding-set -all "${inside[@]}" choice users
}

# Without process_vm_readv and process_vm_writev.
part_memory() {
	local programs=(file_efault stream_efault mem_boundaries proc_peer proc_exec_errors) hash
	local run=(simrun -faults none -epoch 2027-01-01T00:00:00Z -at /sim
		sh -ec 'for p; do ./$p; done; echo new >>big; tail -c 99999 big | cksum' sh "${programs[@]}")
	(cd "$top/build/tests/guest" && cp "${programs[@]}" "$work/cwd") && yes | head -c 17M >big
	succeeds 'guests with bad buffers' "$container" "${run[@]}"
	hash=$(last_hash)
	succeeds 'old Docker: they pass too' "$container" -old "${run[@]}"
	equal 'old Docker: their hash is the same' "$(last_hash)" "$hash"
	rm -f "${programs[@]}" big
	relay 'old Docker' -user -old "${inside[@]}" memory snapshots
}

on() { # HOST COMMAND...
	case $1 in
	'root in a container') "$container" "${@:2}" ;;
	'a user in a container') "$container" -user "${@:2}" ;;
	'root with namespaces') "${@:2}" ;;
	'a user with namespaces') setpriv --reuid 1234 --regid 1234 --clear-groups env HOME=/nonexistent "${@:2}" ;;
	esac
}

# The guest is Debian's Python. Python 3.15 reads /proc/self/maps, so it is one of the runs below that show an address.
part_replays() {
	local hosts=({root,'a user'}' '{'in a container','with namespaces'}) from to n=0
	for from in "${hosts[@]}"; do
		mkdir -m 777 "$work/project$((++n))" && cd "$work/project$n" && echo old >data && chmod 666 data || exit 1
		cat >test.sh <<-'END'
			#!/bin/sh
			SIMRUN_NODE=db sh -c 'echo new >>data; mkdir -p d; echo x >d/f; sleep 2'
			ls -lin . /etc/hosts
			/usr/bin/python3 -ISc 'import threading; threading.Thread().start(); print(*({object(): i for i in range(9)}.values()))'
			simrun fail planted
		END
		chmod 755 test.sh
		on "$from" sh -c 'exec 3>&1 >&2; simrun -fault power:node=db,at=1s ./test.sh
			simrun pack -o find.tar .simrun/seed-1 && cat find.tar >&3' 2>"$work/made" | cat >"$work/find.tar"
		cd "$work/cwd" || exit 1
		for to in "${hosts[@]}"; do
			[[ $from$to = *container* && $from != "$to" ]] || continue
			on "$to" simrun replay "$work/find.tar" >"$out_file" 2>&1
			equal "a find of $from replays for $to" "$? $(last_hash)" "1 $(last_hash "$work/made" | grep . || show "$work/made")"
		done
	done
}

# A run directory has no copies of its files, unlike an archive.
part_directories() {
	local pair from to
	mkdir "$work/directories" && cd "$work/directories" && echo old >data || exit 1
	for pair in namespaces:plain plain:namespaces; do
		from=${pair%:*} to=${pair#*:}
		exits 1 "a run in the sandbox $from" simrun -sandbox "$from" -fault pause:node=db,at=1s,for=1s \
			sh -c 'SIMRUN_NODE=db sleep 2; echo new >>data; ls -lin data /etc/hosts; simrun fail planted'
		answers 1 "its directory replays in $to" '^the same run as recorded$' simrun replay -sandbox "$to" seed-1
		answers 0 "why explains it in $to" 'planted' simrun why -j 1 -sandbox "$to" -samples 1 -moments 1 seed-1
	done
	exits 1 'a run that shows an address' simrun -sandbox namespaces sh -c 'grep -m 1 libc /proc/self/maps; exit 1'
	answers 3 'its replay in a container has other addresses' 'the same failure as recorded' \
		"$container" simrun replay seed-1
	says 'the report names them' 'cannot give guests the recorded addresses'
	says 'and the sandbox' 'the run was made with namespaces; this is the plain sandbox'
}

# Builds app.tar and plain.tar in $work/images.
build_images() {
	mkdir "$work/images" && env -C "$work/images" PYTHONDONTWRITEBYTECODE=1 PYTHONPATH="$top/tests/network/images" \
		python3 "$top/tests/network/services/image.py" || exit 1
}

part_images() {
	local hosts=({root,'a user'}' '{'in a container','with namespaces'}) from to n=0
	local other_libc='linker=$(realpath /lib*/ld-linux*.so.? | head -n 1); cp $linker /new; echo >>/new; cp -p /new $linker.new; mv $linker.new $linker'
	build_images
	relay root -no-landlock env IMAGES="$work/images" "${inside[@]}" volumes
	relay user -user -no-landlock env IMAGES="$work/images" "${inside[@]}" volumes
	for from in "${hosts[@]}"; do
		mkdir -m 777 "$work/volumes$((++n))" && cd "$work/volumes$n" || exit 1
		on "$from" env XDG_CACHE_HOME="$PWD/.simrun/cache" sh -c 'exec 3>&1 >&2; mkdir conf; echo host | tee conf/a >one.conf; cp "$0"/*.tar .
			simrun -fault power:node=db,at=2s sh "$1" 1; simrun pack -o find.tar .simrun/seed-1 && cat find.tar >&3' \
			"$work/images" "$work/tests/host/plain/volumes.sh" 2>"$work/made" | cat >"$work/find.tar"
		cd "$work/cwd" || exit 1
		for to in "${hosts[@]}"; do
			[[ $from$to = *container* && $from != "$to" ]] || continue
			on "$to" simrun replay "$work/find.tar" >"$out_file" 2>&1
			equal "images and volumes: a find of $from replays for $to" "$? $(last_hash)" \
				"1 $(grep -q '^all attempts made' "$work/made" || show "$work/made"; last_hash "$work/made")"
		done
	done
	"$container" -setup "$other_libc" sh -c 'exec 3>&1 >&2; simrun sh -c "ls /; exit 1"
		simrun pack -o find.tar .simrun/seed-1 && cat find.tar >&3' 2>"$work/made" | cat >"$work/find.tar"
	answers 1 'a container replays an archive with another dynamic linker' "$(last_hash "$work/made" | grep . || echo 'no hash')" \
		"$container" -user simrun replay "$work/find.tar"
}

# Runs other suites in containers. Each argument is a script below tests/, with its own arguments.
relay_suites() { # SUITE...
	local suite
	for suite; do
		# shellcheck disable=SC2086 # the further words are the suite's arguments
		relay "$suite" env SIMRUN_SANDBOX=plain "$top"/tests/$suite
	done
}

part_suites() { relay_suites network/{images/{run,store}.sh,services/run.sh,compose/run.sh{,' services',' docker'}}; }

part_operations() {
	relay root -no-landlock env SEEDS=10 "${inside[@]}" operations
	relay user -user env SEEDS=10 "${inside[@]}" operations
}

part_sanitizers() { relay root "${inside[@]}" sanitizers; }
part_guests() { relay guests env SIMRUN_SANDBOX=plain "$top/tests/guest/programs/run.sh"; }

part_check() {
	relay_suites commands/cli/run.sh\ {cli,replay} commands/pack/run.sh search/{hunt/run.sh\ sample,crash/run.sh,shrink/run.sh}
}

[ $# != 0 ] || set -- guard root user pod memory replays directories images
for part; do
	"part_$part"
done
done_testing
