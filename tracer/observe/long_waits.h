/*
 * Watches the sleeps and the waits with a long timeout in the nodes under test. A hunt that passes names those that
 * never timed out, because no run has tested the code that follows their timeouts.
 */
#ifndef TRACER_OBSERVE_LONG_WAITS_H
#define TRACER_OBSERVE_LONG_WAITS_H

#include "base/map.h"
#include "run/observed.h"

struct call;
struct sim;

/* All zero at first. */
struct long_waits {
	struct map by_thread;                /* the latest long wait of each thread */
	unsigned stacks[OBSERVED_NODES_MAX]; /* taken so far, in each node */
};

/* Notes that the thread of the syscall begins to wait for at most `ns`. */
void long_waits_begin(struct long_waits *w, const struct call *c, int64_t ns);
/* Notes that the thread makes another syscall, so its wait has ended. It raises node->longest_expired_ns. */
void long_waits_end(struct long_waits *w, const struct call *c, struct observed_node *node);
/* Fills run->open_waits with the waits in the program's own code that have not ended. */
void long_waits_conclude(struct long_waits *w, const struct sim *s, struct observed_summary *run);

#endif
