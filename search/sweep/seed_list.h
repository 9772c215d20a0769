/* `simrun run`: makes one trial for each seed of -seed or -seeds. This is the simplest source of trials. */
#ifndef SEARCH_SEEDS_SEED_LIST_H
#define SEARCH_SEEDS_SEED_LIST_H

#include "trial/settings.h"

/* Runs the seeds and returns the command's exit status. Does not return if a signal ended the runs. */
int seed_list_run(struct run_options *o);

#endif
