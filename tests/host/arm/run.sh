#!/bin/bash
# Cross-compiles simrun for 64-bit Arm, and tests it under QEMU. Prints TAP. The host is x86-64, and has built its own simrun.
#
#   tests/host/arm/run.sh build                     only compile and link, with warnings as errors
#   tests/host/arm/run.sh guests [-16k] [NAME...]   the guest programs, with GUEST_LIGHT; SAMPLE selects some
#   tests/host/arm/run.sh [-16k] [-plain] PART...   doctor waits refusals pins readme shop go python node java
#                                                   sources snapshots carriers stacks jvm flaky sdks packages
#
#   -16k     pages of 16 KiB
#   -plain   the plain sandbox, as an ordinary user
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
here=$top/tests/host/arm
out_file=$work/out time_limit=''
export VM_CPUS=${VM_CPUS:-1} VM_TIMEOUT=${VM_TIMEOUT:-14400}

needs() { # COMMAND...
	capture "$@" && return
	not_ok "$*" "$(grep -v '^  CC ' "$out_file" | tail -n 40)"
	done_testing
}

build() { needs "$here/build.sh" -k -j "${JOBS:-$(nproc)}" build/arm/simrun "$@"; }

compile() { # SOURCE [OPTION]
	needs aarch64-linux-gnu-gcc --sysroot="$("$here/packages.sh" sysroot)" -O1 -g -D_GNU_SOURCE -I"$top/tests/guest/programs" \
		-o "$(basename "$1" .c)" "$@"
}

record_on_x86() {
	capture simrun -keep -fault 'errno:errno=ENOSPC,node=db,call=mkdir' sh -c 'SIMRUN_NODE=db mkdir directory 2>&1'
	needs simrun pin .simrun/*/ x86.pin.json
	mv .simrun/*/ x86-run
	rm -r .simrun
}

case ${1-} in
build)
	build
	answers 0 'simrun links for Arm without warnings' 'Machine: +AArch64' readelf -h "$top/build/arm/simrun"
	done_testing
	;;
guests)
	shift
	options=() targets=()
	[ "${1-}" != -16k ] || { options=(-16k) && shift; }
	for name; do
		grep -qP "^guest\t$name\t" "$top/tests/skip-aarch64.tsv" || targets+=("build/arm/tests/guest/$name")
	done
	build "${targets[@]:-guests}"
	# QEMU is faster without SVE and pointer authentication, and translates a library again for each address that it gets.
	VM_CPU=${VM_CPU:-neoverse-n1} "$here/boot.sh" "${options[@]}" setarch -R \
		env GUEST_LIGHT=1 GUEST_TIMEOUT="${GUEST_TIMEOUT:-300}" SAMPLE="${SAMPLE:-1/1}" tests/guest/programs/run.sh "$@"
	exit
	;;
esac
options=() sandbox=namespaces
[ "${1-}" != -16k ] || { options+=(-16k) && shift; }
[ "${1-}" != -plain ] || { options+=(-user) && sandbox=plain && shift; }
[ $# -gt 0 ] || { echo 'usage: tests/host/arm/run.sh build | guests [-16k] [NAME...] | [-16k] [-plain] PART...' >&2 && exit 2; }
build build/arm/tests/guest/thread_create_join
for part; do
	case $part in
	waits) needs aarch64-linux-gnu-gcc --sysroot="$("$here/packages.sh" sysroot)" -g -pthread -o loops "$here/loops.c" ;;
	refusals) cp "$top/build/arm/tests/guest/thread_create_join" . && compile "$here/programs/guards.c" ;;
	sources) compile "$here/programs/sources.c" ;;
	snapshots) compile "$here/programs/registers.c" && build build/arm/simrun-debug ;;
	carriers) compile "$here/programs/registers.c" && compile "$top/tests/host/plain/confine.c" -lseccomp ;;
	stacks)
		compile "$here/programs/crash.c" -mbranch-protection=standard
		needs env GOARCH=arm64 CGO_ENABLED=0 go build -o stuck "$here/stuck.go"
		;;
	jvm) needs javac --release 17 -d classes "$top"/tests/threads/java/{Deadlocks,races/CheckAct,races/Race}.java ;;
	sdks)
		compile "$here/programs/property.c" -I"$top/sdk/c" "$top/sdk/c/simrun.c"
		needs env -C "$here/programs/property" GOARCH=arm64 CGO_ENABLED=0 go build -buildvcs=false -o "$PWD/property-go"
		;;
	packages) build build/arm/{relocatable/simrun,sdk/libsimrun.a,write-schema} ;;
	pins) record_on_x86 ;;
	go) needs env GOARCH=arm64 CGO_ENABLED=0 go build -o repeat "$here/repeat.go" ;;
	java) needs javac -d . "$here/Repeat.java" ;;
	esac
done
"$here/boot.sh" "${options[@]}" -with "$PWD" env SIMRUN_SANDBOX=$sandbox tests/host/arm/inside.sh "$@"
