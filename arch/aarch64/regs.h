/* See arch/regs.h, and the comments in arch/x86_64/regs.h. */
#ifndef ARCH_AARCH64_REGS_H
#define ARCH_AARCH64_REGS_H

#include "arch/arch.h"

struct regs {
	unsigned long long x[31], sp, pc, pstate; /* NT_PRSTATUS */
	long syscall;                             /* NT_ARM_SYSTEM_CALL */
	long x7_hidden;                           /* x[7] is not the guest's, and is not written back */
};

/* NT_PRFPREG */
struct fp_regs {
	uint64_t words[66];
};

static inline unsigned long long *regs_arg_at(struct regs *r, unsigned i)
{
	return &r->x[i];
}

static inline long regs_syscall(const struct regs *r)
{
	return r->syscall;
}

static inline void regs_set_syscall(struct regs *r, long nr)
{
	r->syscall = (int)nr;
}

static inline void regs_set_next_syscall(struct regs *r, long nr)
{
	r->x[8] = (unsigned long)nr;
}

static inline int64_t regs_result(const struct regs *r)
{
	return (int64_t)r->x[0];
}

static inline void regs_set_result(struct regs *r, int64_t result)
{
	r->x[0] = (uint64_t)result;
}

static inline void regs_stop_stepping(struct regs *r)
{
	r->pstate &= ~(1ull << 21); /* SS */
}

static inline void regs_forget_fault(struct regs *r)
{
	/* A fault sets no flag. */
}

static inline uint64_t regs_signal_context(const struct regs *r)
{
	return r->sp + ARCH_FRAME_CONTEXT; /* x2 has it only with SA_SIGINFO */
}

static inline uint64_t regs_dwarf(const struct regs *r, unsigned n)
{
	return n < 31 ? r->x[n] : n == 31 ? r->sp : r->pc;
}

static inline uint64_t frame_return_slot(uint64_t sp, uint64_t size)
{
	return size ? sp : 0;
}

static inline uint64_t frame_link(const uint64_t dwarf[ARCH_DWARF_REGISTERS])
{
	return dwarf[30];
}

#endif
