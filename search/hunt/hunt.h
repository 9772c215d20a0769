/*
 * `simrun hunt`: runs what the search (search/hunt/search.h) chooses, and keeps one run directory for each cause of
 * failures.
 */
#ifndef SEARCH_HUNT_HUNT_H
#define SEARCH_HUNT_HUNT_H

#include "trial/settings.h"

struct finds;
struct hunt_focus;
struct likely_search;
struct tally;
struct trial;
struct walk_aim;

/* What a hunt passes to its watcher at the end. */
struct hunt_summary {
	const struct finds *finds;
	const struct tally *tally;
	const char *error;      /* the error that ended the hunt; or empty */
	int64_t search_ms;      /* the tally's time without that of explaining */
	uint64_t last_new_run;  /* the last run that showed a new behaviour */
	uint64_t other_seeds;   /* the seeds tried because the first run failed; the tally omits them */
	bool other_seed_passed; /* the last of those seeds has passed */
	const char *walk;       /* a phrase on the progress of the walk, with earlier hunts; may be NULL */
};

/* The callbacks of a command that runs hunts and has a report of its own, such as `simrun flaky`. */
struct hunt_watcher {
	void *ctx;
	bool (*run)(void *ctx, const struct trial *t); /* sees each run; returns whether the hunt is to go on */
	void (*end)(void *ctx, const struct hunt_summary *summary);
};

enum { HUNT_MAX_STALL_NS = 220000000 }; /* the default of -max-stall */

struct hunt_options {
	struct run_options run; /* first, so that the setters of run's options work on the whole */
	uint64_t shrink_runs;   /* the runs for shrinking each find; 0: no shrinking */
	bool shrink_given;      /* the user has set shrink_runs; otherwise a chain of faults gets more */
	int64_t max_stall_ns;   /* a find that needs a longer stall does not fail the command; 0: no stalls */
	bool skips_long_stalls; /* timeouts beyond max_stall_ns are not tried */
	int64_t series_s;       /* the time of a series of hunts of this program, which pays for profiles; or 0 */
	unsigned feedback;
	uint32_t without;   /* a bit for each row of draw.c that gets no run; only measurements and tests set this */
	const char *corpus; /* the directory of -corpus; or NULL */
	const char *known;  /* a directory of pin files; NULL: none */

	/*
	 * Whether the program loads several tests before it reads run.cfg.test. The hunt then leaves its snapshots of
	 * that state to the next hunt of this process, and the caller ends them with snapshots_end().
	 */
	bool shares_loading;
	const struct hunt_watcher *watcher; /* may be NULL */
	const struct likely_search *likely; /* rates how likely a flaky test's finds are; NULL: they are not rated */
	const struct hunt_focus *focus;     /* narrows a retest to its find; NULL: all dimensions are searched */
	const struct walk_aim *aim; /* describes the one test that is hunted; NULL: the program is no single test */
};

/* Runs a whole hunt, and returns the command's exit status. It does not return if a signal ended the hunt. */
int hunt_run(struct hunt_options *o);
/*
 * Returns the path for a new run directory that overwrites no earlier find. `test` may be NULL, and `tag` 0. With
 * `claims`, no other command will choose it before it is written. The caller frees the path.
 */
char *hunt_unused_path(const char *test, uint32_t tag, uint64_t seed, uint64_t run, bool claims);

#endif
