/* Making a failing history smaller: tests of what is left, within a budget. */
#ifndef CHECKER_SHRINK_H
#define CHECKER_SHRINK_H

#include "checker/linear/leave_out.h"

enum { TEST_CONFIGS = 100000 }; /* what a test may visit at least */

struct shrinker {
	const struct part *p; /* first the whole part, then the prefix that fails */
	uint32_t *map;        /* its operations there */
	const struct linear_options *opt;
	bool *keep;
	bool undecided; /* some test was, so that the result may not be the smallest */
	bool thinned;   /* of equal elements some are left out: a monitor's reason would not be true of all */
	bool copies_tried; /* thin_out() could tell which of the equal elements that are left matter */
	bool expired;   /* the safety net of real time */
	uint64_t work;
	uint64_t spent; /* the work for other keys before */
	uint64_t configs; /* what a test may visit: what fails like the whole takes about as long */
};

/* What a test may visit when the whole took so many configurations. */
uint64_t test_configs(const struct linear_options *opt, uint64_t visited);
struct limits test_limits(const struct shrinker *s, const struct part *p);
/* An order of as many of its operations as can be, each with all that come before it. False: there may be a longer one. */
bool longest_order(const struct shrinker *s, const struct part *failing, struct found *f);
/* Is there budget for another test? more: operations looked at that are not counted yet. */
bool go_on(const struct shrinker *s, uint64_t more);
enum verdict test_part(struct shrinker *s, const struct part *p);
/* Does what is kept fail? */
bool keep_fails(struct shrinker *s);
/* Leave out one after the other what may be left out of any history, as long as it fails. False: there may be more to leave out. */
bool shrink(struct shrinker *s);
/* thin_out.c: leave out elements of which there are equal ones. last: the operation with whose return it fails, NEVER: not known. Did
 * any go? */
bool thin_out(struct shrinker *s, uint32_t last);
/* The same where several results are wrong: the later ones become unknown in sub, which is s->p. */
bool thin_out_first(struct shrinker *s, struct part *sub);
/* Is something kept that no rule knows about, and does the rest fail without it? */
bool rules_end(struct shrinker *s);
/* isolate.c: leave out what has no part in why one operation fits into no order, whatever the model. It sets all of `keep`. last: as above.
 * False: the budget ended; then *misfit, that operation, may be NEVER, and all is kept. */
bool isolate(struct shrinker *s, uint32_t last, uint32_t *misfit);
/* Of the operations that cannot follow the longest order, the one that returned first, if it is found within the budget. */
struct reason first_stuck(const struct shrinker *s, const struct part *failing);

/* The operations for which keep[i] holds, as a part; words and history are shared. */
void part_sub(struct part *sub, const struct part *p, const bool *keep, uint32_t *map);
void part_sub_clear(struct part *sub);

#endif
