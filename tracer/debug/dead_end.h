/* Tells a stuck process from one that blocks in order to stay alive, in a run where no thread can run. */
#ifndef TRACER_DEBUG_DEAD_END_H
#define TRACER_DEBUG_DEAD_END_H

#include "tracer/debug/wait_graph.h"

enum dead_end {
	DEAD_END_NONE,
	DEAD_END_POSSIBLE,    /* finished programs often wait like this */
	DEAD_END_UNLESS_DONE, /* nothing can end the wait, but a finished program may wait like this */
	DEAD_END_LIKELY,
	DEAD_END_CERTAIN, /* the main thread waits for work that nothing can finish */
};

/* Returns a new array with a value for each vertex. Waits for locks are a matter of deadlock_of_locks(). */
enum dead_end *dead_ends(struct sim *s, const struct wait_graph *g, const struct blocked *all);

#endif
