/* A server's blocked work and a client's unanswered request are weak signs of a hang, but not together. */
#ifndef TRACER_WORKLOAD_UNANSWERED_H
#define TRACER_WORKLOAD_UNANSWERED_H

#include "tracer/debug/dead_end.h"

/* Raises the values of dead_ends() for such servers. */
void unanswered_blame_servers(struct sim *s, const struct wait_graph *g, const struct blocked *all,
			      enum dead_end *ends);

#endif
