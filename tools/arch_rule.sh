#!/usr/bin/env bash
# Prints each line that belongs in arch/, and exits with status 1 if there is one. Comments do not count.
#
#   tools/arch_rule.sh FILE...
set -u
[ $# != 0 ] || { echo 'usage: tools/arch_rule.sh FILE...' >&2 && exit 2; }
files=()
for file; do
	[ -r "$file" ] || { echo "cannot read $file" >&2 && exit 2; }
	[[ $file = arch/* ]] || files+=("$file")
done

forbid() { # ADVICE REGEX
	grep -nHP "^\s*\*[ /].*(*SKIP)(*F)|/\*.*?(\*/|$)(*SKIP)(*F)|$2" "${files[@]}" /dev/null | cut -d: -f1,2 | sed "s|\$|: $1|"
}

{
	forbid 'names a register; use arch/regs.h' \
		'(\.|->)(r[isb]p|r[abcd]x|r[sd]i|r[89]|r1[0-5]|orig_rax|eflags|[fg]s_base|pstate|uc_mcontext)\b|\b(r|regs)(\.|->)x\[\d|user_(regs|fp\w+)_struct|UNW_(X86|AARCH)'
	forbid 'reads or writes registers; use arch/thread.h' 'PTRACE_(PEEKUSER|POKEUSER|[GS]ET(FP)?REGS(ET)?)\b'
	forbid 'tests the architecture; add a constant to arch/*/abi.h, and use a plain if' \
		'__(x86_64|amd64|i386|aarch64|arm|ARM_|SSE|AVX|builtin_ia32)|^\s*#\s*(el)?if(n?def)?\b.*\bARCH_'
	forbid 'names an architecture; use arch/arch.h' '(EM|AUDIT_ARCH)_(X86_64|AARCH64)|"[^"]*(x86_64|amd64|aarch64|arm64)'
	forbid 'includes a header of one architecture' '<(cpuid|\w+intrin|arm_\w+|sys/(user|reg|debugreg)|asm/(prctl|hwcap|ptrace))\.h>'
	forbid 'has assembly; use arch/stubs.h or arch/guest.h' '\b(__)?asm(__)?\b[\w ]*\((?!"\.(push)?section)'
} | { ! grep .; }
