/*
 * Looks for deadlocks in a run whose duration is over (docs/reference/verdicts.md). Only a cycle of locks is proved.
 * Add no rule to the guesses: a standby and a stuck thread have the same stack, and only a deadline separates them.
 */
#ifndef TRACER_WORKLOAD_HORIZON_H
#define TRACER_WORKLOAD_HORIZON_H

struct sim;

/* Ends the run if it finds a deadlock. Warns of threads that may be stuck. */
void horizon_check(struct sim *s);

#endif
