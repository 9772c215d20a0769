/*
 * Tells a stuck process from one that blocks in order to stay alive, in a run where no thread can run.
 *
 * Limits:
 * - At the end of a duration, simrun does not know what a signal handler or a shutdown hook would wake. In a process
 *   that has one, a lost wake-up or stuck background threads give only a warning. The hook of java.util.logging counts,
 *   and Python's handler of SIGINT does not.
 * - A node whose worker died before it set an event looks like a finished node that waits for an event to stay alive.
 *   Both give a warning in a run with results, a server or a timer, and fail in any other.
 * - A finished node that takes no input looks stuck if it joins its idle workers, or has started threads and waits for
 *   a condition variable of C, Go, Rust or Python. So does a parent that keeps its child's input open and waits for it,
 *   and a client that reads after a one-way message in a run without a server. Let it sleep.
 * - A producer that is ahead, or a wait for a future, also looks stuck in a daemon that takes no input and joins its
 *   threads.
 * - At the end of a duration, a Java node gives only a warning if its main thread is in awaitTermination() on a pool
 *   without tasks, or in LockSupport.parkNanos(Long.MAX_VALUE).
 * - In a node, siblings that each wait to open a FIFO for reading count as idle, even if they wait for each other. A
 *   FIFO daemon that forks its readers looks stuck. A one-way message from a process to itself counts as a request.
 * - After a Java node's main() has returned, an idle daemon in its own cached pool can hide a stuck thread until it
 *   expires. An idle worker of a ForkJoinPool always counts as a daemon.
 */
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
