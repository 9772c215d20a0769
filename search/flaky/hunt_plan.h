/* Which tests are hunted by themselves, and for how long. Functions with `left_ms` ignore it without -for. */
#ifndef FLAKY_HUNT_PLAN_H
#define FLAKY_HUNT_PLAN_H

#include "search/flaky/task.h"

struct tasks {
	struct task *v;
	size_t n;
};

/* The fewest runs of a hunt. Tests get so few if the budget would not reach them all otherwise. */
enum { HURRIED_RUNS = 2 };

/* Under a long -for, neither the loop nor a reported test's first hunt keeps the rest of the search waiting for longer.
 */
enum { OPENING_MAX_MS = 10000 };

/* Why a test gets a hunt. */
enum claim {
	CLAIM_NONE,
	CLAIM_POSSIBLE, /* its process has threads, and a pass does not see all that they do */
	CLAIM_SUSPECT,
	CLAIM_NEEDED, /* no pass will search it */
};

/* The most passes that the options allow the batch: in its loop while that lasts, and otherwise besides it. */
uint64_t plan_passes_allowed(const struct suite *s, const struct batch *batch);
/* The most that it may have had when its next pass and the followers of that have run. */
uint64_t plan_end_of_loading(const struct suite *s, const struct batch *batch);
/* Whether the test has used threads, timers, sockets or processes itself, and a hunt could change its result. */
bool plan_is_suspect(const struct test_record *test);
/* After the search: sets lacks_hunt and may_lack_hunt. */
void plan_mark_unhunted(const struct suite *s);
/* The first hunts of the tests with at least this claim, the most promising first. */
void plan_first_hunts(struct tasks *out, const struct suite *s, enum claim least);
/* The same for the tests whose first run was abandoned. */
void plan_retries(struct tasks *out, const struct suite *s, int64_t left_ms);
/* Divides so much time of each job among the tests that have had a hunt. Without -for they get all their runs. */
void plan_later_hunts(struct tasks *out, const struct suite *s, int64_t round_ms, int64_t left_ms);
/* Sets the limits of a hunt that is about to start. False: it is no longer wanted. */
bool plan_limit_hunt(struct task *h, const struct suite *s, int64_t left_ms);

#endif
