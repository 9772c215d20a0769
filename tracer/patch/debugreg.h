/*
 * The debug registers of a thread that is in a stop (Intel SDM vol. 3, "Debug Registers"). Counting sites (count.h) take those
 * they need, probes (probes.h) what is left. A new thread has none set, nor has one after exec (copy_thread() and flush_thread()
 * in arch/x86/kernel/process.c).
 */
#ifndef TRACER_DEBUGREG_H
#define TRACER_DEBUGREG_H

#include <stdint.h>

struct sim;
struct task;

enum { DEBUG_REGS = 4 };

/* Sets all of them; 0: free. Those with a bit in `watches` trap behind a store to the byte, the others before the instruction. */
void debugreg_set(struct sim *s, const struct task *t, const uint64_t at[DEBUG_REGS], unsigned watches);
/* Likewise, but each traps after a read or a write of its byte. */
void debugreg_watch_accesses(struct sim *s, const struct task *t, const uint64_t at[DEBUG_REGS]);
/* Which the last debug exception was for, a bit for each. Traps of other kinds leave that as it is. */
unsigned debugreg_hits(const struct task *t);
void debugreg_forget_hits(const struct task *t);

#endif
