/*
 * The searches of a hunt: one for each combination of -vary, because each has its own start-up, files and messages.
 * Without -vary there is only the usual one, and perhaps that of an aged store (aged.h).
 *
 * A few combinations are active at a time, so that their snapshots fit into memory, and the one that has cost least
 * gets the next run. The usual one always keeps a third of the cost. Activating another takes a start-up in each job,
 * so it waits until such start-ups are a small enough share of the hunt. The less it can add, the smaller that share
 * is.
 */
#ifndef HUNT_VALUES_TURNS_H
#define HUNT_VALUES_TURNS_H

#include "report/value_counts.h"
#include "search/hunt/search.h"

struct turns;

/*
 * Returns a new object that divides a hunt's runs among its searches, one for each combination of -vary's values.
 * `usual` is the search with the usual values. The object keeps all pointers. The caller still owns `usual` and
 * `corpus`, which may be NULL.
 */
struct turns *turns_new(const struct hunt_options *o, uint64_t seed, struct search *usual, struct corpus *corpus,
			const struct avoidance *avoidance, struct value_counts *counts);
/*
 * Returns the search that gets the next run, and gives *cfg that search's values of -vary. The search with the usual
 * values must be in the state SEARCH_READY. `finds` is the number of the hunt's finds.
 */
struct search *turns_next(struct turns *all, size_t finds, struct run_config *cfg);
/* Adapts a trial to its turn. Call it after the search has configured the trial. */
void turns_configure(struct turns *all, struct trial *t);
struct search *turns_search_of(struct turns *all, const struct trial *t);
/* Corrects the verdict of a run whose set-up has failed under unusual values. Call it before triage. */
void turns_check_setup(struct turns *all, struct trial *t);
/*
 * Gives a run's result to the search for its combination of -vary's values. Returns the number of its behaviours that
 * no earlier run has shown, under any values.
 */
size_t turns_learn(struct turns *all, struct trial *t);
uint64_t turns_behaviours(const struct turns *all);
/*
 * Adds to the hunt's summary which combinations of -vary's values were tried, and completes the counts of behaviours
 * for each value and of the corpus's records. Call it after the last run.
 */
void turns_conclude(struct turns *all, struct hunt_scope *scope);
void turns_free(struct turns *all);

#endif
