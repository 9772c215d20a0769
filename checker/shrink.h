/* Making a failing history smaller: tests of what is left, within a budget. */
#ifndef CHECKER_SHRINK_H
#define CHECKER_SHRINK_H

#include "checker/leave_out.h"

enum { TEST_CONFIGS = 100000 }; /* what a test may visit at least */

struct shrinker {
	const struct part *p; /* first the whole part, then the prefix that fails */
	uint32_t *map;        /* its operations there */
	const struct linear_options *opt;
	bool *keep;
	bool undecided; /* some test was, so that the result may not be the smallest */
	bool thinned;   /* of equal elements some are left out: a monitor's reason would not be true of all */
	bool copies_tried; /* thin_out() could tell which of the equal elements that are left matter */
	uint32_t tests;
	uint64_t work;
	uint64_t configs; /* what a test may visit: what fails like the whole takes about as long */
};

/* What a test may visit when the whole took so many configurations. */
uint64_t test_configs(uint64_t visited);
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
/* Why what is kept may not be the smallest though no rule leaves out more; NULL: it is. */
const char *doubt_of_smallest(struct shrinker *s);

#define BUDGET_ENDED "the budget for that ended"

#endif
