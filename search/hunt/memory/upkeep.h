/* The files of a corpus as such: the mark of the last seed, and the limit of its size. */
#ifndef HUNT_MEMORY_UPKEEP_H
#define HUNT_MEMORY_UPKEEP_H

#include "search/hunt/corpus.h"

/* Takes the next seed of the command, from 1, also if other searches do so at once. Returns 0 or an errno. */
int upkeep_claim_seed(const struct corpus *c, uint64_t *seed);
/* Removes the oldest records of all commands beyond the limit, failures last. It leaves other files alone. */
void upkeep_trim(const char *root, int64_t limit_bytes);

#endif
