#!/bin/bash
# Runs a command on an emulated 64-bit Arm machine with Debian 13's kernel. In its copy of the checkout, ./simrun and build/ are
# what tests/host/arm/build.sh made. tests/host/vm/boot.sh describes the machine and the other options.
#
#   tests/host/arm/boot.sh [-16k] [OPTION...] COMMAND...
#
#   -16k    pages of 16 KiB instead of 4 KiB
export VM_ARM=4k
[ "${1-}" != -16k ] || { VM_ARM=16k && shift; }
exec "$(dirname "$0")/../vm/boot.sh" "$@"
