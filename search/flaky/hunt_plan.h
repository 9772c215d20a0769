/* Decides which tests get a hunt of their own, and for how long. Without -for, `left_ms` is ignored. */
#ifndef FLAKY_HUNT_PLAN_H
#define FLAKY_HUNT_PLAN_H

#include "search/flaky/task.h"

struct tasks {
	struct task *v;
	size_t n;
};

/* The fewest runs of a hunt. First hunts get only this many if the budget would otherwise not reach all tests. */
enum { HURRIED_RUNS = 2 };

/*
 * Under a long -for, this limits the first period of the loop and the first hunt of a test named by -failed, so that
 * the rest of the search does not wait for them.
 */
enum { OPENING_MAX_MS = 10000 };

/* How much a test needs a hunt, from least to most. */
enum claim {
	CLAIM_NONE,
	CLAIM_POSSIBLE, /* its process has threads, and suite runs do not see all that they do */
	CLAIM_SUSPECT,
	CLAIM_NEEDED, /* suite runs do not search it well enough, or it has failed before */
};

/*
 * Returns the most suite runs that the options allow this batch of tests. Runs that keep the user's order and the
 * default clock have their own limit, which is returned while batch->loop is set (see rounds.h).
 */
uint64_t plan_passes_allowed(const struct suite *s, const struct batch *batch);
/*
 * Returns the limit on the batch's total number of suite runs, counted up to the last run that may share the next
 * snapshot of its loaded tests (pass.h).
 */
uint64_t plan_end_of_loading(const struct suite *s, const struct batch *batch);
/*
 * Returns whether the test itself has used threads, timers, sockets or processes, and a hunt could change its result.
 */
bool plan_is_suspect(const struct test_record *test);
/* Marks the tests that should have had a hunt but got none (lacks_hunt, may_lack_hunt). Call it after the search. */
void plan_mark_unhunted(const struct suite *s);
/* Appends a first hunt for each test whose need for one is at least `least`, with the most promising tests first. */
void plan_first_hunts(struct tasks *out, const struct suite *s, enum claim least);
/* Appends a hunt for each test whose run was stopped for being too slow, if more time is left than that run took. */
void plan_retries(struct tasks *out, const struct suite *s, int64_t left_ms);
/*
 * Appends a further hunt for tests that have had one. With -for, the hunts share `round_ms` of time on each parallel
 * job. Without -for, each test gets all its remaining runs.
 */
void plan_later_hunts(struct tasks *out, const struct suite *s, int64_t round_ms, int64_t left_ms);
/* Sets the seed and limits of a hunt that is about to start. Returns false if too little time is left for it. */
bool plan_limit_hunt(struct task *h, const struct suite *s, int64_t left_ms);

#endif
