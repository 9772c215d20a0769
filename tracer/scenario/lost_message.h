/*
 * Tells a wait for a message that a fault took away from a deadlock. Recovery from such a loss is a matter of
 * "liveness", which the scenario must ask for.
 *
 * Limits:
 * - A server that keeps a client waiting for ever can fail even if the cause is a lost message. Examples are a one-way
 *   message, a reply on an accepted connection, and a call that is still pending after a reconnect. So can a server
 *   that relies on TCP keepalive to notice a partition.
 * - After a fault that can lose messages, a deadlocked server may get only a warning if it uses UDP, its clients have
 *   left, or it has an unanswered request of its own.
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
