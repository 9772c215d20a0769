/* Bisection over candidates. */
#include "engine/threads/result.h"
#include "search/explain/shrink/shrink.h"
#include "search/explain/shrink/shrinker.h"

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

enum answer shrinker_answer(struct shrinker *s, const struct candidate *c, const json_t **threads)
{
	struct run_result res;
	const enum answer answer = !shrinker_probe(s, c, &res)          ? ANSWER_NONE
				   : shrinker_is_alike(s, &res)         ? ANSWER_FAILS
				   : outcome_of(&res) == OUTCOME_PASSED ? ANSWER_PASSES
									: ANSWER_OTHER;

	if (threads)
		*threads = shrinker_hold(s, threads_result(&res) ?: json_object());
	run_result_clear(&res);
	return answer;
}
