/*
 * The aged turn of a hunt: one search whose runs begin with a store that has much data, and one whose store has also
 * idled for long.
 *
 * Once the usual search has had no new find for a while, the hunt makes a probe (probe.h). If that shows new file
 * operations, the aged searches share up to a third of the cost. Their runs differ from the usual ones only in two
 * variables of the guests, so run directories and pins keep the age as they keep any variable.
 */
#ifndef HUNT_VALUES_AGED_H
#define HUNT_VALUES_AGED_H

#include "search/hunt/search.h"

struct aged;

/* Returns a new object, which keeps all pointers. `usual` is the hunt's first search. `corpus` may be NULL. */
struct aged *aged_new(const struct hunt_options *o, const struct search *usual, struct corpus *corpus,
		      const struct avoidance *avoidance);
/*
 * Returns the search of the probe or of the aged turn if that gets the next run, and gives *cfg its variables.
 * Otherwise it returns NULL. `finds` is the number of the hunt's finds.
 */
struct search *aged_next(struct aged *a, size_t finds, struct run_config *cfg);
/* Returns the search of the trial if aged_next() has chosen it, and otherwise NULL. */
struct search *aged_search_of(const struct aged *a, const struct trial *t);
/* Adapts the time limit and the snapshots of such a trial. Call it after the search has configured the trial. */
void aged_configure(const struct aged *a, struct trial *t);
/* Makes such a trial invalid if it has no faults, and shows only that the test cannot take the fill. */
void aged_check_setup(struct aged *a, struct trial *t);
/* Gives the result of such a trial to its search. Returns the number of behaviours that are new to that search. */
size_t aged_learn(struct aged *a, struct trial *t);
/* Counts any other run of the hunt. */
void aged_count_other(struct aged *a, const struct trial *t);
/* Adds what the probe has shown to the hunt's summary, and the counts of the aged searches to the corpus's. */
void aged_conclude(struct aged *a, struct hunt_scope *scope);
void aged_free(struct aged *a);

#endif
