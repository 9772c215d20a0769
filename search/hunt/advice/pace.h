/* Tells the user what the runs of a hunt cost, and whether its time was enough. It has no influence on the search. */
#ifndef HUNT_PACE_H
#define HUNT_PACE_H

#include "engine/trial/settings.h"
#include "engine/trial/tally.h"
#include "run/observed.h"

/* Why a run has executed a start-up again. */
enum repetition { REPEATED_NO_BRANCH, REPEATED_BY_CHOICE, REPEATED_RESTART, REPETITIONS };

enum { PACE_PROGRAMS = 8 };

struct pace {
	/* Of the run without faults. */
	struct startup_end startup;
	uint64_t first_calls, first_ops;
	int64_t first_ms;
	/* Of the later runs. */
	uint64_t runs, branches, executed, repeated[REPETITIONS]; /* the last two count syscalls */
	int64_t ms;
	/* Of all observed runs. A count is the greatest of one run. */
	int64_t observed_ns;
	struct expense programs[PACE_PROGRAMS], caches[CACHE_KINDS];
};

/* The run without faults has passed. Appends a line without its end on what the budget allows. */
void pace_begin(struct pace *p, const struct run_options *o, const struct run_result *res, bool shares_startup,
		struct buf *out);
/* `shares_startup`: the run has the start-up of an earlier one, so it could have been a branch. */
void pace_add(struct pace *p, struct trial *t, bool shares_startup);
/* Appends a line if the time ran out before a pass could mean much. */
void pace_describe_shortfall(const struct pace *p, const struct run_options *o, const struct tally *tally,
			     bool has_targets, struct buf *out);
/* Appends a line if most of the work went into repeated start-ups, or may have. */
void pace_describe_startups(const struct pace *p, const struct run_options *o, bool has_passed, struct buf *out);
/* Appends a line on a program or a cold cache that took over a third of the time. */
void pace_describe_expenses(const struct pace *p, struct buf *out);

#endif
