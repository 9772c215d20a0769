/*
 * Tells a wait for a message that a fault took away from a deadlock. Recovery from such a loss is a matter of
 * "liveness", which the scenario must ask for.
 */
#ifndef TRACER_WORKLOAD_LOST_MESSAGE_H
#define TRACER_WORKLOAD_LOST_MESSAGE_H

#include "tracer/debug/wait_graph.h"

/* Whether the faults and the process's sockets allow for it. Its stacks may still rule it out. */
bool lost_message_is_possible(const struct sim *s, const struct wait_graph *g, const struct vertex *v);
/* False if it sent its requests after the faults, and it and the servers behind it wait only on live connections. */
bool lost_message_explains_client(const struct sim *s, const struct wait_graph *g, const struct vertex *client);
/* Whether the holder of the lock that `waiter` wants may wait for one. `own` has the threads of that process. */
bool lost_message_explains_lock(struct sim *s, const struct wait_graph *g, const struct blocked *own,
				const struct blocked_thread *waiter);

#endif
