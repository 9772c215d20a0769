/* Instructions of a stopped guest, decoded once each (Zydis), for those who step it. */
#ifndef TRACER_INSN_H
#define TRACER_INSN_H

#include "base/map.h"
#include "tracer/core/filter.h"

#include <Zydis/Zydis.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <sys/user.h>

struct insn {
	ZydisDecodedInstruction ins;
	ZydisDecodedOperand op[ZYDIS_MAX_OPERAND_COUNT];
	bool ends; /* a call, a trap, something that reads hardware, or not to be decoded: not stepped over blindly */
};

/* Valid while the code does not change: for one bout of stepping. */
struct insns {
	ZydisDecoder dec;
	struct map at; /* address -> struct insn */
};

void insns_init(struct insns *x);
void insns_clear(struct insns *x);
const struct insn *insns_get(struct insns *x, pid_t tid, uint64_t rip);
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
/* A call that the filter lets through (filter.c), as malloc makes them: stepped over like any instruction. */
bool insn_unseen_call(const struct insn *i, const struct user_regs_struct *r, const struct callset *seen);
/* The address of a memory operand, segment base included; false for what has no single one. */
bool insn_address(const struct insn *i, const ZydisDecodedOperand *o, const struct user_regs_struct *r, uint64_t *addr);

#endif
