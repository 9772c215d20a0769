/* One run of a candidate. Private to shrinker.c and scout.c. */
#ifndef SEARCH_SHRINK_ATTEMPT_H
#define SEARCH_SHRINK_ATTEMPT_H

#include "search/shrink/shrinker.h"

struct attempt {
	const struct candidate *of;
	uint64_t digest;
	double chance;        /* that it fails in the same way; only scouts use this estimate */
	bool is_ahead;        /* no pass has asked for it yet */
	bool is_probe;        /* no later run starts like it */
	int64_t cut_ns;       /* the run is given up there; 0: never */
	bool may_be_cut;      /* by the wall clock, since no pass concludes anything from that */
	bool ends_at_verdict; /* as in struct run_config */
	bool done;
	struct run_result res;
	struct plan applied;
};

static inline void attempt_clear(struct attempt *a)
{
	run_result_clear(&a->res);
	plan_clear(&a->applied);
}

#endif
