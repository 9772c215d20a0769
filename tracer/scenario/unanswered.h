/*
 * A server's blocked work and a client's unanswered request are weak signs of a hang, but not together.
 *
 * Limits:
 * - While a workload makes a long poll, or has sent a one-way message from an event loop, it looks stuck if its server
 *   has a producer or a watched child that is ahead, or a wait for a future or a session's lock. The same holds for any
 *   server that its server waits for. A node's long poll has this effect only in fewer states, so with nodes as
 *   clients, an unrelated idle worker can turn a hang into a warning.
 * - A handler that waits for ever for a semaphore, a condition or a promise looks like a long poll, so it often gives
 *   only a warning.
 * - simrun does not see the queue of a Python pool. With nodes as clients, a starved pool gives only a warning if no
 *   other thread waits for a result, and a long poll looks stuck if its handler waits for a pool's task that waits for
 *   a future.
 */
#ifndef TRACER_WORKLOAD_UNANSWERED_H
#define TRACER_WORKLOAD_UNANSWERED_H

#include "tracer/debug/dead_end.h"

/* Why a server that may be healthy is suspected. Each member can be NULL. */
struct suspicion {
	const struct proc *workload;             /* it cannot finish without the server's reply */
	const struct blocked_thread *locked_out; /* see deadlock_doubtful_follower() */
};

/* Raises the values of dead_ends() for such servers. Returns a new array with an entry for each vertex. */
struct suspicion *unanswered_blame_servers(struct sim *s, const struct wait_graph *g, const struct blocked *all,
					   enum dead_end *ends);

#endif
