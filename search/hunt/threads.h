/* The strategy for thread bugs: it profiles some runs, and chooses switches and CPU counts for the others. */
#ifndef HUNT_THREADS_H
#define HUNT_THREADS_H

#include "search/hunt/strategy.h"
#include "engine/threads/knowledge.h"

struct thread_search {
	struct hunt_context *h;
	unsigned slot;
	struct thread_knowledge known;
	int64_t virtual_ns; /* of the first run */

	/* Costs are counted in stops of the guests, so that they do not depend on the host. */
	uint64_t profile_cost, last_profile_cost;
	unsigned profiles_running, stale_profiles;
	int64_t exhausted_ns; /* when the first profile's budget ended; 0: it saw the whole run */
	bool was_cut_short;   /* that was because of the hunt's budget */

	uint64_t runs_with_switches, runs_with_preempt, runs_with_other_cpus;
};

/* One way to vary a run. It adds members to trial.options, which configure() in threads.c applies. */
struct thread_move {
	unsigned (*weight)(const struct thread_search *ts);
	void (*apply)(struct thread_search *ts, struct recipe *t);
};

extern const struct strategy thread_strategy;

#endif
