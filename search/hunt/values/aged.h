/*
 * The runs of a hunt in which a store has real sizes: large values, idle connections, much data, or a long idle time.
 *
 * Each of these *steps* is a search of its own, whose first run has no faults. The large values come first. If the
 * store refuses them or the connections, the step is repeated with half as much. The probe (probe.h) then fills the
 * store with the size that it has accepted. If that shows new file operations, two aged searches follow.
 *
 * Those first runs come early, if the hunt can afford them (dose_cost.h). Runs with faults follow only while the hunt
 * has no new finds. All of them differ from the usual runs only in the doses (workload/record.h). Those are variables
 * of the guests, so run directories and pins keep them as they keep any variable.
 */
#ifndef HUNT_VALUES_AGED_H
#define HUNT_VALUES_AGED_H

#include "search/hunt/search.h"

struct aged;

/* Returns a new object, which keeps all pointers. `usual` is the hunt's first search. `corpus` may be NULL. */
struct aged *aged_new(const struct hunt_options *o, const struct search *usual, struct corpus *corpus,
		      const struct avoidance *avoidance);
/*
 * Returns the search of a step if that gets the next run, and gives *cfg its variables.
 * Otherwise it returns NULL. `finds` is the number of the hunt's finds.
 */
struct search *aged_next(struct aged *a, size_t finds, struct run_config *cfg);
/* Returns the search of the trial if aged_next() has chosen it, and otherwise NULL. */
struct search *aged_search_of(const struct aged *a, const struct trial *t);
/* Adapts the time limit and the snapshots of such a trial. Call it after the search has configured the trial. */
void aged_configure(const struct aged *a, struct trial *t);
/* Makes such a trial invalid if it has no faults, and shows only that the test cannot take its doses. */
void aged_check_setup(struct aged *a, struct trial *t);
/* Gives the result of such a trial to its search. Returns the number of behaviours that are new to that search. */
size_t aged_learn(struct aged *a, struct trial *t);
/* Counts any other run of the hunt. */
void aged_count_other(struct aged *a, const struct trial *t);
/* Adds what the steps have shown to the hunt's summary, and the counts of the aged searches to the corpus's. */
void aged_conclude(struct aged *a, struct hunt_scope *scope);
void aged_free(struct aged *a);

#endif
