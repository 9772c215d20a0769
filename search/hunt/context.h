/* What all strategies of a hunt share: its options, and what its run without faults has shown. */
#ifndef HUNT_CONTEXT_H
#define HUNT_CONTEXT_H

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
	unsigned given;                 /* dimensions_given() */
	unsigned feedback;
	int64_t max_stall_ns; /* -max-stall */
	bool skips_long_stalls;
	bool has_other_values;              /* of -vary than the usual ones, whose search goes first */
	const struct likely_search *likely; /* may be NULL */
	const struct walk_aim *aim;         /* may be NULL */
	struct rng rng;
	struct budget budget;

	/* Of the run without faults. */
	bool has_profile;
	struct profile profile;
	struct profile after_startup; /* only with spares_startup */
	struct system_traits traits;
	uint64_t calls;
	int64_t virtual_ns;
	bool has_targets;             /* it had a node that faults can affect */
	bool has_disk_faults;         /* some of those need the disk model */
	enum disk_profile usual_disk; /* of the runs that have its seed */
	bool is_expensive;            /* it had EXPENSIVE_RUN_CALLS or more */
	bool has_long_startup;        /* its start-up has a known end, and is a good part of its cost */
	bool spares_startup;          /* faults could strike during start-up, and most runs are to have none there */
	bool has_hooks;       /* it had threads in a runtime that can report switch points (run_config.runtime_hooks) */
	bool has_jit_threads; /* it had threads in a process that generates code */

	bool shows_no_sharing; /* the thread profiles have found no location for a switch */
};

/* The run without faults has passed with this seed. */
void hunt_take_profile(struct hunt_context *h, uint64_t seed, const struct run_result *res);

/* Nodes get the faults pause, pause-thread and slow instead of stalls, unless they only serve a test. */
bool hunt_may_stall(const struct hunt_context *h);

/* Whether the trial is one of the few that may have faults in a start-up that the hunt otherwise spares. */
static inline bool hunt_exposes_startup(const struct hunt_context *h, const struct recipe *t)
{
	return h->spares_startup && t->chosen_by && !t->start.is_spared;
}

#endif
