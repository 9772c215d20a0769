/* Bisection over candidates. */
#include "search/shrink/shrink.h"
#include "search/shrink/shrinker.h"

struct bisector {
	struct shrinker *s;
	const struct bisection *b;
};

static bool test(void *ctx, int64_t n, bool *happens)
{
	struct bisector *p = ctx;
	const struct candidate c = p->b->candidate(p->b->ctx, n);

	*happens = shrinker_try(p->s, &c);
	return p->b->polishes ? shrinker_may_polish(p->s) : !shrinker_spent(p->s);
}

bool shrinker_bisect(struct shrinker *s, const struct bisection *b, int64_t *most)
{
	return shrink_number(most, test, &(struct bisector){s, b});
}
