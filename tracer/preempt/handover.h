/*
 * A thread can leave a spin loop and return to it with the same registers, as when two threads alternate on a flag. A
 * byte that the loop reads shows such a handover: it changes while the thread waits, and again while the thread runs.
 */
#ifndef TRACER_PREEMPT_HANDOVER_H
#define TRACER_PREEMPT_HANDOVER_H

#include "base/map.h"
#include "tracer/patch/insn.h"

/* The bytes that a spin loop accesses. Zero-initialised: none. */
struct spin_bytes {
	struct map at; /* address -> union byte of handover.c */
};

/* The thread is about to execute this instruction of the loop. */
void handover_note(struct spin_bytes *b, pid_t tid, const struct insn *i, const struct regs *r);
/* The thread is parked in the loop, and later picked again. */
void handover_wait_begins(struct spin_bytes *b, pid_t tid);
void handover_wait_ends(struct spin_bytes *b, pid_t tid);
/* Whether there was a handover between two consecutive spins of a thread. */
bool handover_between(const struct spin_bytes *last, const struct spin_bytes *now);

#endif
