/*
 * A thread can leave a spin loop and return to it with the same registers, as when two threads alternate on a flag. The
 * memory that the loop reads shows such a handover: it changes while the thread waits, and again while the thread runs.
 */
#ifndef TRACER_PREEMPT_HANDOVER_H
#define TRACER_PREEMPT_HANDOVER_H

#include "base/map.h"

#include <stdbool.h>
#include <sys/types.h>

/* Zero-initialised: the thread has not waited yet. */
struct handover {
	struct map words; /* those that the thread's last spin loop reads; the key is address / 8 */
	uint64_t digest;  /* of their contents at the start or end of the wait, whichever came last */
	bool offered;     /* they changed during the wait */
};

/* Adds a read of the loop to a set of words. */
void handover_add_read(struct map *words, uint64_t address, uint64_t bytes);
/* The thread spins in a loop that reads `words`, which this empties. True: there was a handover since its last spin. */
bool handover_wait_begins(struct handover *h, pid_t tid, struct map *words);
void handover_wait_ends(struct handover *h, pid_t tid);

#endif
