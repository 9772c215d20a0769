/* Facts about x86-64 instructions that both the scanners and the supervisor need. */
#ifndef BINARY_X86_H
#define BINARY_X86_H

#include <Zydis/Zydis.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/user.h>

enum { JMP_LEN = 5 };

/* Decodes the first instruction of n bytes. False if they hold none. */
bool insn_decode(const unsigned char *code, size_t n, ZydisDecodedInstruction *i, ZydisDecodedOperand *op);
/* Whether the instruction of these n bytes (15 are enough) can be executed elsewhere; its length, or 0. */
unsigned detour_fits(const unsigned char *code, size_t n);

/* The register of this number in instructions: rax rcx rdx rbx rsp rbp rsi rdi r8 … r15. */
static inline unsigned long long *insn_reg(struct user_regs_struct *r, unsigned n)
{
#define AT(reg) offsetof(struct user_regs_struct, reg)
	static const unsigned char at[16] = {AT(rax), AT(rcx), AT(rdx), AT(rbx), AT(rsp), AT(rbp), AT(rsi), AT(rdi),
					     AT(r8),  AT(r9),  AT(r10), AT(r11), AT(r12), AT(r13), AT(r14), AT(r15)};
#undef AT

	return (unsigned long long *)(void *)((char *)r + at[n]);
}

static inline uint64_t insn_reg_value(const struct user_regs_struct *r, unsigned n)
{
	return *insn_reg((struct user_regs_struct *)(uintptr_t)r, n);
}

#endif
