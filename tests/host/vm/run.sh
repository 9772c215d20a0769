#!/bin/bash
# Runs the suites that depend on the kernel or on the date under Debian 12's kernel in QEMU, each in a fresh machine. TAP on standard
# output, one line a suite; their own output is in build/vm/PART.log. Needs `make all guests`. SAMPLE=1/1 gives the part
# guests all programs, instead of every twentieth, and ONLY=. gives the part sandbox all its tests.
#
#   tests/host/vm/run.sh [PART...]        parts: sandbox doctor machine epoch guests guests-user
set -u
cd "$(dirname "$0")/../../.." || exit 1
# shellcheck source=tests/lib/tap.sh
. tests/lib/tap.sh
mkdir -p build/vm
# Under emulation the programs with many syscalls take minutes.
slow=(env GUEST_TIMEOUT=900)
export VM_CPUS=${VM_CPUS:-1} VM_TIMEOUT=${VM_TIMEOUT:-14400}

in_vm() { # NAME ARGUMENTS_OF_BOOT...
	local log=build/vm/$part.log
	if tests/host/vm/boot.sh "${@:2}" >"$log" 2>&1; then
		ok "$1"
		grep '# SKIP' "$log" | sed 's/^/# /'
	else
		not_ok "$1" "$(grep -A 12 '^not ok' "$log" | head -n 100; tail -n 5 "$log"; echo "see $log")"
	fi
}

[ $# -gt 0 ] || set -- sandbox doctor machine epoch guests guests-user
for part; do
	case $part in
	sandbox) in_vm 'a sample of the sandbox' tests/host/sandbox/run.sh "${ONLY:-^user: (like_native nested|power_loss plain|fat)$}" ;;
	doctor) in_vm 'doctor' tests/host/doctor/run.sh ;;
	machine) in_vm 'doctor under Yama and without user namespaces or overlayfs' tests/host/doctor/machine.sh ;;
	epoch) in_vm 'the default date in 2028' -date 2028-03-01 tests/guest/epoch/run.sh ;;
	guests) in_vm 'a sample of the guest programs' "${slow[@]}" SAMPLE="${SAMPLE:-1/20}" tests/guest/programs/run.sh ;;
	guests-user) in_vm 'another sample, as an ordinary user' -user "${slow[@]}" SAMPLE=2/60 tests/guest/programs/run.sh ;;
	*) not_ok "$part" 'unknown part; expected sandbox, doctor, machine, epoch, guests or guests-user' ;;
	esac
done
done_testing
