/* A server's blocked work and a client's unanswered request are weak signs of a hang, but not together. */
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
