/* Reduces the other tests of a run to those that the failure of its victim needs. */
#include "base/mem.h"
#include "search/explain/shrink/shrink.h"
#include "search/explain/shrink/subject.h"

#include <stdlib.h>
#include <string.h>

struct removal {
	struct shrinker *s;
	struct candidate all; /* the indexes below count its tests other than the victim */
	unsigned seeds;
	uint64_t last_run;
};

static bool may_go_on(const struct removal *r)
{
	return !r->s->subject->is_cut && r->s->charged < r->last_run;
}

static bool try_subset(const struct removal *r, const bool *keep)
{
	const struct test_order *all = &r->all.order;
	struct candidate c = r->all;
	bool fails;

	c.order.tests = xnewn(const struct listed_test *, all->n);
	c.order.n = 0;
	for (size_t i = 0, other = 0; i < all->n; i++)
		if (all->tests[i] == *all->victim || keep[other++])
			c.order.tests[c.order.n++] = all->tests[i];
	fails = c.order.n > 1 && may_go_on(r) && subject_try_seeds(r->s, c, r->seeds);
	free(c.order.tests);
	return fails;
}

static bool try_range(const struct removal *r, size_t from, size_t end, bool *keep)
{
	memset(keep, false, r->all.order.n);
	memset(keep + from, true, end - from);
	return try_subset(r, keep);
}

/*
 * Bisects the other tests of the run for a single one that makes the failing test fail, because usually one test has
 * left the bad state. If one half does not cause the failure, the other half is assumed to contain that test, without a
 * run.
 */
static void bisect(const struct removal *r, bool *keep)
{
	size_t from = 0, end = r->all.order.n - 1;

	while (end - from > 1) {
		const size_t middle = (from + end) / 2;

		if (try_range(r, middle, end, keep))
			from = middle;
		else
			end = middle;
	}
	if (r->s->best.order.n > 2)
		try_range(r, from, end, keep);
}

static bool test_subset(void *ctx, bool *const *keep, size_t count, bool *happens)
{
	*happens = try_subset(ctx, keep[0]);
	return may_go_on(ctx);
}

void pass_other_tests(struct shrinker *s, unsigned seeds, uint64_t max_runs)
{
	struct removal r = {s, s->best, seeds, s->charged + max_runs};
	bool *keep = xnewn(bool, r.all.order.n);

	bisect(&r, keep);
	r.all = s->best;
	memset(keep, true, r.all.order.n);
	shrink_set(&(struct shrink){.n = r.all.order.n - 1, .batch = 1, .ctx = &r, .test = test_subset}, keep);
	free(keep);
}
