/* See arch/regs.h. */
#ifndef ARCH_X86_64_REGS_H
#define ARCH_X86_64_REGS_H

#include "arch/arch.h"

/* NT_PRSTATUS */
struct regs {
	unsigned long long r15, r14, r13, r12, rbp, rbx, r11, r10, r9, r8, rax, rcx, rdx, rsi, rdi, orig_rax;
	unsigned long long pc, cs, eflags, sp, ss, fs_base, gs_base, ds, es, fs, gs;
};

/* NT_PRFPREG */
struct fp_regs {
	uint64_t words[64];
};

static inline unsigned long long *regs_arg_at(struct regs *r, unsigned i)
{
	unsigned long long *const at[] = {&r->rdi, &r->rsi, &r->rdx, &r->r10, &r->r8, &r->r9};

	return at[i];
}

/* The syscall that the thread is in; negative if none. */
static inline long regs_syscall(const struct regs *r)
{
	return (long)r->orig_rax;
}

static inline void regs_set_syscall(struct regs *r, long nr)
{
	r->orig_rax = (unsigned long)nr;
}

/* The number for a syscall instruction that the thread has yet to execute. */
static inline void regs_set_next_syscall(struct regs *r, long nr)
{
	r->rax = (unsigned long)nr;
}

static inline int64_t regs_result(const struct regs *r)
{
	return (int64_t)r->rax;
}

static inline void regs_set_result(struct regs *r, int64_t result)
{
	r->rax = (uint64_t)result;
}

static inline void regs_stop_stepping(struct regs *r)
{
	r->eflags &= ~0x100ull; /* the trap flag */
}

/* Removes what a fault of the processor leaves in the flags. */
static inline void regs_forget_fault(struct regs *r)
{
	r->eflags &= ~0x10000ull; /* the resume flag */
}

/* At the first instruction of a signal handler: the address of the frame's ucontext. */
static inline uint64_t regs_signal_context(const struct regs *r)
{
	return r->rdx;
}

/* n is at most ARCH_DWARF_REGISTERS. */
static inline uint64_t regs_dwarf(const struct regs *r, unsigned n)
{
	const uint64_t v[] = {r->rax, r->rdx, r->rcx, r->rbx, r->rsi, r->rdi, r->rbp, r->sp, r->r8,
			      r->r9,  r->r10, r->r11, r->r12, r->r13, r->r14, r->r15, r->pc};

	return v[n];
}

/* Where the return address is, in a Go frame of this size, or with size 0 in any code. 0: see frame_link(). */
static inline uint64_t frame_return_slot(uint64_t sp, uint64_t size)
{
	return sp + size;
}

/* The link register; 0 if there is none. */
static inline uint64_t frame_link(const uint64_t dwarf[ARCH_DWARF_REGISTERS])
{
	return 0;
}

#endif
