/* `simrun mutate`: disables one way of making data durable at a time, and reports whether the workload notices. */
#ifndef SEARCH_MUTATE_MUTATE_H
#define SEARCH_MUTATE_MUTATE_H

#include "trial/settings.h"

/*
 * Checks that the options suit `simrun mutate`, whose runs must have power losses and must end. Returns 0, or -1 with
 * *e.
 */
int mutate_check(const struct run_options *o, struct err *e);
/* Runs `simrun mutate` and returns its exit status. Does not return if a signal ended the runs. */
int mutate_run(struct run_options *o);

#endif
