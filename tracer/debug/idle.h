/*
 * Tells idle servers from a deadlock, in a run that cannot end (docs/design/verdicts.md).
 *
 * Limits:
 * - A server that still accepts clients counts as idle even if its background tasks wait for each other's futures,
 *   channels or condition variables. So does a receiver whose datagram was lost.
 * - An event loop is taken to wait for all its children. If it is stuck before it has used its child server, it counts
 *   as idle.
 * - Only sockets make a server. A lone daemon that waits for a signal, or to open a FIFO, ends as a deadlock.
 */
#ifndef TRACER_DEBUG_IDLE_H
#define TRACER_DEBUG_IDLE_H

#include "tracer/debug/blocked.h"

enum idleness {
	NOT_IDLE,
	MAYBE_IDLE, /* a deadlock and an idle server can both look like this */
	MERELY_IDLE,
};

/* If another process is stuck, the threads of servers without a connection become bystanders. */
enum idleness idleness_of(struct sim *s, struct blocked *all);

#endif
