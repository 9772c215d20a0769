/*
 * A strategy searches for one family of bugs. search/hunt/search.c has the table of strategies, and budget.h shares the
 * runs among them. A strategy must be a function of the search's random stream and of the results, never of the host's
 * time.
 */
#ifndef HUNT_STRATEGY_H
#define HUNT_STRATEGY_H

#include "base/rng.h"
#include "base/strvec.h"
#include "search/hunt/profile_budget.h"
#include "search/hunt/recipe.h"
#include "engine/trial/settings.h"

/* The signals by which a run counts as new (-feedback). Shards' journals have these values. */
enum feedback {
	FEEDBACK_LINES = 1 << 0,
	FEEDBACK_PROPERTIES = 1 << 2,
	FEEDBACK_OBSERVED = FEEDBACK_LINES | FEEDBACK_PROPERTIES, /* these need the observer */
};

/* A hunt whose runs have so many syscalls makes few of them. Its first runs put off what costs several runs. */
enum { EXPENSIVE_RUN_CALLS = 50000, THRIFTY_RUNS = 16 };

/* With fault targets, PART_THREADS has its whole share if the strategies have this weight together. */
enum { TARGETS_THREAD_WEIGHT = 6 };

/* A snapshot after start-up must let a branch skip so many syscalls. */
enum { SNAPSHOT_GAIN = 2000 };

struct hunt_context {
	const struct run_options *options;
	unsigned feedback;
	int64_t max_stall_ns; /* -max-stall */
	bool skips_long_stalls;
	struct rng rng;
	bool has_targets;             /* the first run had a node that faults can affect */
	bool has_disk_faults;         /* some of those need the disk model */
	enum disk_profile usual_disk; /* of the runs that have the first run's seed */
	bool is_expensive;            /* it had EXPENSIVE_RUN_CALLS or more */
	bool has_long_startup;        /* its start-up has a known end, and is a good part of its cost */
	bool spares_startup;          /* faults could strike during start-up, and most runs are to have none there */
	bool allows_faults, allows_disk_faults; /* by the options */
	bool is_opening;                        /* the first runs with faults, the mildest first, are still to come */
	struct system_traits traits;            /* of the first run */
	struct profile_budget profiles;
	bool has_hooks; /* it had threads in a runtime that can report switch points (run_config.runtime_hooks) */
};

/* Whether the hunt is still too young for runs without faults that cost a profile or a start-up of their own. */
static inline bool hunt_favours_faults(const struct hunt_context *h)
{
	return h->has_targets && (h->is_expensive || h->has_long_startup) && h->profiles.runs < 2 * THRIFTY_RUNS;
}

/* Whether the trial is one of the few that may have faults in a start-up that the hunt otherwise spares. */
static inline bool hunt_exposes_startup(const struct hunt_context *h, const struct recipe *t)
{
	return h->spares_startup && t->chosen_by && !t->start.is_spared;
}

/* What the summary says, as short phrases. */
struct hunt_scope {
	struct strvec tested, untested;
};

/* Functions other than create() and destroy() may be NULL; choose() only if it gets no run. */
struct strategy {
	const char *name; /* the prefix of its records in a corpus */
	bool is_exact;    /* its runs repeat the first one until their fault, so no other strategy amends them */
	/* `slot` is its index into recipe.state. */
	void *(*create)(struct hunt_context *h, unsigned slot);
	/* A factor on the share of a part other than PART_THREADS; 0 if it has nothing to try there. */
	double (*appetite)(void *self, enum part part);
	/* Its share of the next run of PART_THREADS, relative to the others. */
	unsigned (*weight)(void *self);
	/* Whether it takes this run out of turn. No other strategy amends that, and the search's stream is not used. */
	bool (*claims)(void *self, uint64_t run);
	/* The run is this strategy's. The trial has the command's options and a fresh seed. */
	void (*choose)(void *self, struct recipe *t);
	/* Another strategy has chosen the run, and this one may add to it. */
	void (*amend)(void *self, struct recipe *t);
	/* Applies its part of any trial to the run's configuration, also of the first run. */
	void (*configure)(void *self, struct recipe *t, struct run_config *cfg);
	/* Sees the result of every run. Returns the number of new behaviours. */
	size_t (*learn)(void *self, const struct recipe *t, const struct run_result *res);
	/* After learn(): the syscalls for which its own run is charged. Without this, all after a shared start-up. */
	double (*cost)(void *self, const struct recipe *t, const struct run_result *res);
	/* The trial is over, with or without a result. */
	void (*release)(void *self, struct recipe *t);
	/* The next record to add to the corpus, or NULL. Called after each run. */
	json_t *(*save)(void *self);
	/* A record of an earlier hunt with the same options, after the first run. It may be stale or damaged. Returns
	 * the number of behaviours that it adds. */
	size_t (*load)(void *self, const json_t *record);
	void (*describe)(void *self, struct hunt_scope *scope);
	void (*destroy)(void *self);
};

#endif
