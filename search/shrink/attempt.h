/* One run of a candidate, and the results of earlier ones. Private to shrinker.c. */
#ifndef SEARCH_SHRINK_ATTEMPT_H
#define SEARCH_SHRINK_ATTEMPT_H

#include "search/shrink/shrinker.h"

struct attempt {
	struct shrinker *s;
	const struct candidate *of;
	uint64_t digest;
	bool is_probe;        /* no later run starts like it */
	int64_t cut_ns;       /* the run is given up there; 0: never */
	bool may_be_cut;      /* by the wall clock, since no pass concludes anything from that */
	bool ends_at_verdict; /* these two as in struct run_config */
	int64_t check_ns;
	bool done;
	struct run_result res;
	struct plan applied;
};

void attempt_clear(struct attempt *a);
/* Whether a run with this result has reached a->cut_ns without a verdict. */
bool attempt_is_cut(const struct attempt *a, const struct run_result *res);
void attempt_remember(struct shrinker *s, const struct attempt *a, struct run_result res);
/* Fills in the result of an earlier run that got far enough, if there is one. */
bool attempt_recall(struct shrinker *s, struct attempt *a);
void attempts_forget(struct shrinker *s);

#endif
