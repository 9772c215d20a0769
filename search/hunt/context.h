/* What all generators of a hunt share: its options, and what its run without faults has shown. */
#ifndef HUNT_CONTEXT_H
#define HUNT_CONTEXT_H

#include "base/map.h"
#include "search/hunt/budget.h"
#include "search/hunt/corpus.h"
#include "search/hunt/faults/waste.h"
#include "search/hunt/focus.h"
#include "search/hunt/recipe.h"

/* The signals by which a run counts as new (-feedback). Shards' journals have these values. */
enum feedback {
	FEEDBACK_LINES = 1 << 0,
	FEEDBACK_PROPERTIES = 1 << 2,
	FEEDBACK_OBSERVED = FEEDBACK_LINES | FEEDBACK_PROPERTIES, /* these need the observer */
};

/* A snapshot after start-up must let a branch skip so many syscalls. */
enum { SNAPSHOT_GAIN = 2000 };

/* The seeds that a hunt chooses are short enough to read. */
enum { SEED_LIMIT = 1000000000 };

struct hunt_context {
	const struct run_options *options;
	const struct hunt_focus *focus; /* may be NULL */
	struct corpus *corpus;          /* may be NULL */
	unsigned given;                 /* dimensions_given() */
	unsigned feedback;
	int64_t max_stall_ns; /* -max-stall */
	bool skips_long_stalls;
	bool has_other_values;              /* of -vary than the usual ones, whose search goes first */
	const struct likely_search *likely; /* may be NULL */
	const struct walk_aim *aim;         /* may be NULL */
	struct rng rng;
	struct budget budget;
	struct waste waste;
	struct map tries; /* how often the generators of faults have had each of their choices */

	/* Of the run without faults. */
	bool has_profile;
	struct profile profile;
	struct profile after_startup; /* only with spares_startup */
	uint64_t calls;
	uint64_t usual_calls; /* the same without a long start-up */
	int64_t virtual_ns;
	bool has_targets;             /* it had a node that faults can affect */
	bool has_history;             /* which a checker has checked */
	bool has_generated_load;      /* simrun workload has made the operations */
	struct workload_record load;  /* with these settings */
	bool has_disk_faults;         /* some of those need the disk model */
	enum disk_profile usual_disk; /* of the runs that have its seed */
	bool is_expensive;            /* it had EXPENSIVE_RUN_CALLS or more */
	bool has_long_startup;        /* its start-up has a known end, and is a good part of its cost */
	bool spares_startup;          /* faults could strike during start-up, and most runs are to have none there */
	bool has_hooks;       /* it had threads in a runtime that can report switch points (run_config.runtime_hooks) */
	bool has_jit_threads; /* it had threads in a process that generates code */

	/* Of all runs so far. */
	int64_t timeouts_ns[OBSERVED_TIMEOUTS]; /* as in struct observed_summary, of at most two minutes */
	bool shows_no_sharing;                  /* the thread profiles have found no location for a switch */
	unsigned empty_store_profiles;          /* consecutive store profiles (jit.c) that have shown no shared word */
};

/* The run without faults has passed with this seed. */
void hunt_take_profile(struct hunt_context *h, uint64_t seed, const struct run_result *res);

/* Sees each run that has passed. A node may wait, write files or read the wall clock only after a fault. */
void hunt_learn_needs(struct hunt_context *h, const struct observed *run);

/* Whether the options allow a fault of this kind as a delay of a healthy machine, which -faults none does too. */
bool hunt_allows_delay(const struct hunt_context *h, const char *kind);
/* Whether a retest's find has a fault of this kind. True in any other hunt. */
bool hunt_may_use(const struct hunt_context *h, const char *kind);

/* Whether the trial is one of the few that may have faults in a start-up that the hunt otherwise spares. */
static inline bool hunt_exposes_startup(const struct hunt_context *h, const struct recipe *t)
{
	return h->spares_startup && t->start.is_own;
}

/* The profile of the period in which most runs have their faults. */
static inline const struct profile *hunt_workload(const struct hunt_context *h)
{
	return h->spares_startup ? &h->after_startup : &h->profile;
}

#endif
