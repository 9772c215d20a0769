/*
 * Executes several instructions for the cost of one stop, and reports the addresses that single-stepping would have
 * seen. A block is the next instruction and those that must follow it: the registers decide a branch at its start, and
 * any later branch that is conditional or indirect ends it. The thread runs to a temporary int3 after the block.
 * The trampoline of a meter or a busy-wait site counts as the instruction that it replaces.
 */
#ifndef TRACER_PREEMPT_BLOCK_H
#define TRACER_PREEMPT_BLOCK_H

#include "tracer/patch/insn.h"

struct task;

enum { BLOCK_INSNS_MAX = 64, BLOCK_RANGES = 8 };

/* Valid for one thread whose counters are held (count_hold()), until it makes an intercepted syscall. */
struct block_runner {
	struct task *task;
	struct insns *insns;
	bool enabled; /* false: the thread must be single-stepped */
	struct code_range {
		uint64_t lo, hi;
		bool constant; /* private, executable and not writable */
	} range[BLOCK_RANGES];
	unsigned ranges;
	uint64_t at[BLOCK_INSNS_MAX + 1]; /* the instructions of the last block, and the one after them */
};

void block_begin(struct block_runner *b, struct task *t, struct insns *insns);
/*
 * Executes at most `max` instructions from r->pc on, none of which is simrun's own or has insn.ends set. Returns their
 * number; 0: the next one must be single-stepped. *status is 0, or another stop that came up.
 */
unsigned block_run(struct block_runner *b, const struct regs *r, unsigned max, int *status);
/* Executes the whole function that begins at r->pc, which must make no syscall. False: it must be single-stepped. */
bool block_run_function(struct block_runner *b, const struct regs *r, int *status);

#endif
