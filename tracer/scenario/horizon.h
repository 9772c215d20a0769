/* Looks for deadlocks in a run whose duration is over (docs/reference/symptoms.md). */
#ifndef TRACER_WORKLOAD_HORIZON_H
#define TRACER_WORKLOAD_HORIZON_H

struct sim;

/* Ends the run if it finds a deadlock. Warns of threads that may be stuck. */
void horizon_check(struct sim *s);

#endif
