/* Bisection over candidates. With three jobs or more, the runs of its next steps are made together. */
#include "base/mem.h"
#include "search/shrink/shrink.h"
#include "search/shrink/shrinker.h"

enum { AHEAD_MAX = 15 };

struct range {
	int64_t passes, fails;
};

struct bisector {
	struct shrinker *s;
	const struct bisection *b;
	struct range left;
};

/* Only whole levels of the tree of decisions: a part of one would often save no step. */
static void look_ahead(const struct bisector *p)
{
	struct range tree[2 * AHEAD_MAX + 1] = {p->left};
	struct candidate c[AHEAD_MAX];
	size_t nodes = AHEAD_MAX, n = 0;

	while (nodes > shrinker_jobs(p->s))
		nodes /= 2;
	for (size_t i = 0; nodes > 1 && i < nodes; i++) {
		const int64_t middle = tree[i].passes + (tree[i].fails - tree[i].passes) / 2;

		if (middle == tree[i].passes)
			continue;
		c[n++] = p->b->candidate(p->b->ctx, middle);
		tree[2 * i + 1] = (struct range){tree[i].passes, middle};
		tree[2 * i + 2] = (struct range){middle, tree[i].fails};
	}
	if (n)
		shrinker_foresee(p->s, c, n);
}

static bool test(void *ctx, int64_t n, bool *happens)
{
	struct bisector *p = ctx;
	const struct candidate c = p->b->candidate(p->b->ctx, n);

	look_ahead(p);
	*happens = shrinker_try(p->s, &c);
	*(*happens ? &p->left.fails : &p->left.passes) = n;
	return p->b->polishes ? shrinker_may_polish(p->s) : !shrinker_spent(p->s);
}

bool shrinker_bisect(struct shrinker *s, const struct bisection *b, int64_t *most)
{
	return shrink_number(most, test, &(struct bisector){s, b, {0, *most}});
}
