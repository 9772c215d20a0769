/* What all generators of a hunt share: its options, and what its run without faults has shown. */
#ifndef HUNT_CONTEXT_H
#define HUNT_CONTEXT_H

#include "base/map.h"
#include "search/hunt/budget.h"
#include "search/hunt/corpus.h"
#include "search/hunt/faults/waste.h"
#include "search/hunt/focus.h"
#include "search/hunt/recipe.h"
#include "search/hunt/storage/pair_list.h"

/* The signals by which a run counts as new (-feedback). Shards' journals store these values, so they are fixed. */
enum feedback {
	FEEDBACK_LINES = 1 << 0,
	FEEDBACK_PROPERTIES = 1 << 2,
	/* the signals for which a run must be observed (run/observed.h) */
	FEEDBACK_OBSERVED = FEEDBACK_LINES | FEEDBACK_PROPERTIES,
};

/* The least number of syscalls that a snapshot must let a branch skip to be worth taking. */
enum { SNAPSHOT_GAIN = 2000 };

/* The upper bound of the seeds that a hunt chooses, which keeps them short enough to read. */
enum { SEED_LIMIT = 1000000000 };

struct hunt_context {
	const struct run_options *options;
	const struct hunt_focus *focus; /* may be NULL */
	struct corpus *corpus;          /* may be NULL */
	unsigned given;                 /* the dimensions that the user's options fix, from dimensions_given() */
	unsigned feedback;              /* flags of enum feedback */
	int64_t max_stall_ns;           /* the longest delay that a healthy machine may have (-max-stall) */
	bool skips_long_stalls;
	bool has_other_values;              /* the search has other values of -vary than the usual ones */
	const struct likely_search *likely; /* may be NULL */
	const struct walk_aim *aim;         /* may be NULL */
	struct rng rng;
	struct budget budget;
	struct waste waste;
	struct map tries;       /* counts how often the generators of faults have made each choice */
	struct pair_list pairs; /* shared by the generators `storage`, which initialises and clears it, and `errors` */
	/*
	 * The context of the search with the usual values of -vary, which may be this one. The searches of other values
	 * are short, so each continues what the earlier ones have begun, and keeps the counts for that in *usual.
	 */
	struct hunt_context *usual;
	struct pair_list pairs_of_all; /* in *usual: like `pairs`, but for the runs with any values */
	uint64_t disk_turns;           /* in *usual: the runs that have taken a turn among the file systems */
	uint64_t plain_failures; /* in *usual: the failed runs that could have avoided a known cause, and did not */

	/* What the run without faults has shown. */
	bool has_profile;
	struct profile profile;
	struct profile after_startup; /* the part of the profile after start-up; set only with spares_startup */
	uint64_t calls;               /* its number of syscalls */
	uint64_t usual_calls;         /* its syscalls, less those of a long start-up */
	int64_t virtual_ns;
	bool has_targets;            /* it had a node that faults can affect */
	bool has_history;            /* it had a history that a checker has checked */
	bool has_generated_load;     /* simrun workload has made the operations */
	struct workload_record load; /* the settings of that workload */
	bool has_disk_faults;        /* some possible faults need the model of the disk */
	bool is_expensive;           /* it had EXPENSIVE_RUN_CALLS syscalls or more */
	bool has_long_startup;       /* its start-up has a known end, and is a good part of its cost */
	bool spares_startup;         /* faults could fire during start-up, but most runs get none there */
	uint64_t toured_nodes;       /* a bit for each node that gets its long outages in the tour of a service */
	bool has_hooks;       /* it had threads in a runtime that can report switch points (run_config.runtime_hooks) */
	bool has_jvm;         /* one such runtime was a JVM */
	bool has_untuned_jvm; /* see struct store_profile */

	/* What all runs so far have shown. */
	int64_t timeouts_ns[OBSERVED_TIMEOUTS]; /* the guests' timeouts below LONGEST_OUTAGE_NS */
	bool shows_no_sharing;                  /* the thread profiles have found no location for a switch */
};

/* Fills the context from the run without faults, which has passed with this seed. */
void hunt_take_profile(struct hunt_context *h, uint64_t seed, const struct run_result *res);

/*
 * Adds to the context the guests' timeouts, and the further nodes that faults can affect, that a later passing run
 * shows. The run without faults misses those of a node that waits, writes files or reads the wall clock only after a
 * fault.
 */
void hunt_learn_needs(struct hunt_context *h, const struct observed *run);

/*
 * Returns whether the options let the hunt use this kind of fault for short delays, up to -max-stall, such as a healthy
 * machine has too. Even -faults none allows those.
 */
bool hunt_allows_delay(const struct hunt_context *h, const char *kind);
/* Returns whether the hunt may add this kind of fault: a retest only if its find has one, any other hunt always. */
bool hunt_may_use(const struct hunt_context *h, const char *kind);

/*
 * Returns whether the trial is one of the few that may have faults during start-up, in a hunt whose other runs have
 * none there.
 */
static inline bool hunt_exposes_startup(const struct hunt_context *h, const struct recipe *t)
{
	return h->spares_startup && t->start.is_own;
}

/*
 * Returns what the run without faults has shown of the period in which most runs have their faults. That period is the
 * whole run, or all of it after start-up.
 */
static inline const struct profile *hunt_workload(const struct hunt_context *h)
{
	return h->spares_startup ? &h->after_startup : &h->profile;
}

#endif
