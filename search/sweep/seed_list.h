/* `simrun run`: one trial for each seed of -seed or -seeds. It is the simplest source. */
#ifndef SEARCH_SEEDS_SEED_LIST_H
#define SEARCH_SEEDS_SEED_LIST_H

#include "engine/trial/settings.h"

/* Returns the command's exit status. Does not return if a signal ended the runs. */
int seed_list_run(struct run_options *o);

#endif
