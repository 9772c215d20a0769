/* Maintains the directory of a corpus: the marks of used seeds, and the limit of its size. */
#ifndef HUNT_MEMORY_UPKEEP_H
#define HUNT_MEMORY_UPKEEP_H

#include "search/hunt/corpus.h"

/*
 * Sets *seed to the command's next unused seed, from 1; concurrent searches get different ones. Returns 0 or an errno.
 */
int upkeep_claim_seed(const struct corpus *c, uint64_t *seed);
/* Removes the oldest records of all commands until the rest fit the limit, failures last. Other files stay. */
void upkeep_trim(const char *root, int64_t limit_bytes);

#endif
