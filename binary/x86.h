/* Facts about x86-64 instructions that both the scanners and the supervisor need. */
#ifndef BINARY_X86_H
#define BINARY_X86_H

#include "arch/x86_code.h"

#include <Zydis/Zydis.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { JMP_LEN = 5 };

/* Decodes the first instruction of n bytes. False if they hold none. */
bool insn_decode(const unsigned char *code, size_t n, ZydisDecodedInstruction *i, ZydisDecodedOperand *op);
/* Whether the instruction of these n bytes (15 are enough) can be executed elsewhere; its length, or 0. */
unsigned detour_fits(const unsigned char *code, size_t n);

/* The register of this number in instructions: rax rcx rdx rbx rsp rbp rsi rdi r8 … r15. */
static inline unsigned long long *insn_reg(struct regs *r, unsigned n)
{
#define AT(reg) X86_REG_OFFSET(reg)
	static const unsigned char at[16] = {AT(rax), AT(rcx), AT(rdx), AT(rbx), AT(sp), AT(rbp), AT(rsi), AT(rdi),
					     AT(r8),  AT(r9),  AT(r10), AT(r11), AT(r12), AT(r13), AT(r14), AT(r15)};
#undef AT

	X86_ONLY();
	return (unsigned long long *)(void *)((char *)r + at[n]);
}

static inline uint64_t insn_reg_value(const struct regs *r, unsigned n)
{
	return *insn_reg((struct regs *)(uintptr_t)r, n);
}

#endif
