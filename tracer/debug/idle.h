/* Tells idle servers from a deadlock, in a run that cannot end (docs/reference/symptoms.md). */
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
