/* One run of a candidate, and the results of earlier ones. Private to shrinker.c. */
#ifndef SEARCH_EXPLAIN_SHRINK_ATTEMPT_H
#define SEARCH_EXPLAIN_SHRINK_ATTEMPT_H

#include "search/explain/shrink/shrinker.h"

struct attempt {
	struct shrinker *s;
	const struct candidate *of;
	uint64_t digest;
	bool is_probe;        /* the candidate never becomes the best, so later runs seldom need its snapshots */
	int64_t cut_ns;       /* the run is given up there; 0: never */
	bool may_be_cut;      /* the wall clock may end the run, because no pass concludes anything from that */
	bool ends_at_verdict; /* this member and the next are as in struct run_config */
	int64_t check_ns;
	bool done;
	struct run_result res;
	struct plan applied;
};

void attempt_clear(struct attempt *a);
/* Returns whether a run with this result was abandoned at a->cut_ns without a verdict. */
bool attempt_is_cut(const struct attempt *a, const struct run_result *res);
/* Caches the attempt's result for attempt_recall(). The oldest results are dropped when the cache is full. */
void attempt_remember(struct shrinker *s, const struct attempt *a, struct run_result res);
/* Fills in the attempt from a cached run of the same candidate that got far enough. Returns whether there was one. */
bool attempt_recall(struct shrinker *s, struct attempt *a);
/* Frees all cached results. */
void attempts_forget(struct shrinker *s);

#endif
