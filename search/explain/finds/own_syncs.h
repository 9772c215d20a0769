/* Separates the missing sync that a run shows from those of other bugs, which its remedy may include. */
#ifndef SEARCH_EXPLAIN_FINDS_OWN_SYNCS_H
#define SEARCH_EXPLAIN_FINDS_OWN_SYNCS_H

#include "run/config/plan/plan.h"
#include "run/result/cause.h"

/*
 * Removes from the remedies, places and keys of `causes` the -durable rules for files that `plan` does not lose.
 * Shrinking adds a rule for every loss that gives the same symptom, so a find or a pin that kept them all would avoid
 * and accept other bugs. A cause stays unchanged if the plan names none of its files in lose=.
 */
void own_syncs_keep(struct causes *causes, const struct plan *plan);

#endif
