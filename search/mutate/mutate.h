/* `simrun mutate`: disables one way of making data durable at a time, and reports whether the workload notices. */
#ifndef SEARCH_MUTATE_MUTATE_H
#define SEARCH_MUTATE_MUTATE_H

#include "engine/trial/settings.h"

/* Returns 0, or -1 with *e if the options cannot test any mutation. */
int mutate_check(const struct run_options *o, struct err *e);
/* Returns the command's exit status. Does not return if a signal ended the runs. */
int mutate_run(struct run_options *o);

#endif
