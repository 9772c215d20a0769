/* The runs that test whether a sync or a lock fixes a failure. Private to shrinking. */
#ifndef SEARCH_EXPLAIN_CAUSES_SYNC_TRIALS_H
#define SEARCH_EXPLAIN_CAUSES_SYNC_TRIALS_H

#include "search/explain/shrink/losses.h"
#include "search/explain/shrink/shrinker.h"

/*
 * Runs a candidate without making it the best, and returns how it ended. Unless `losses` is NULL, it stores a new array
 * of the run's lost operations there.
 */
enum probe_result probe_candidate(struct shrinker *s, const struct candidate *c, json_t **losses);

/*
 * Returns whether the best run still fails with `remedy` if the crash that followed `op` is a power loss that takes it.
 * The recovery then never sees the operation, so no sync after the restart can be the fix. Returns false if the plan
 * has no such crash. The budget does not limit this run.
 */
bool fails_without_recovery(struct shrinker *s, const json_t *op, const json_t *remedy);

/* How the close neighbours of the best run (search/dimension/neighbour.h) have ended with a remedy. */
struct neighbour_results {
	unsigned wanted; /* the number that was to be tried */
	unsigned passed, failed_otherwise;
	bool passed_before; /* none was tried, because those of an earlier find have passed with this remedy */
	bool fails_alike;   /* one has shown the failure, which ends the trial */
	bool was_late;      /* in that run, try_lock() had delayed a thread before the locked lines */
};

/*
 * Runs the first close neighbours of `simrun retest` with the remedy. One passing run can be luck, because a sync also
 * changes what later faults hit. The budget does not limit these runs, but costly runs get fewer neighbours, and so
 * does a search that cannot afford to polish.
 */
struct neighbour_results try_neighbours(struct shrinker *s, const json_t *remedy);
/*
 * Tries the remedy of a race, which stands for a lock, on similar runs. Each thread that the cause has preempted is
 * first delayed before it reaches the locked lines, and a few close neighbours follow. `threads` is the profile from
 * which the cause was made. The budget does not limit these runs.
 */
struct neighbour_results try_lock(struct shrinker *s, const struct cause *cause, const json_t *threads);
/* Returns whether the results verify the remedy: no neighbour has failed, and most have reached a verdict. */
bool neighbours_pass(const struct neighbour_results *r);
/* Adds a line to the cause on why the results do not verify it. `syncs` names the remedy, as in "this sync". */
void neighbours_say_doubt(struct cause *cause, const struct neighbour_results *r, const char *syncs);

#endif
