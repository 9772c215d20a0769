#include "search/explain/shrink/attempt.h"

#include "base/array.h"
#include "base/mem.h"
#include "run/result.h"

#include <stdlib.h>
#include <string.h>

/* The cached result of an attempt, for a pass that asks for the same run again. */
struct made_run {
	uint64_t digest;
	int64_t cut_ns; /* where it was given up, or 0 */
	bool failed_early;
	struct buf packed;
};

enum { MADE_BYTES_MAX = 32 << 20 };

void attempt_clear(struct attempt *a)
{
	run_result_clear(&a->res);
	plan_clear(&a->applied);
	a->res = (struct run_result){0};
	a->done = false;
}

bool attempt_is_cut(const struct attempt *a, const struct run_result *res)
{
	return a->cut_ns && res->virtual_ns >= a->cut_ns && !res->failed_early;
}

/*
 * Returns the latest cached run that can stand for the attempt, or NULL. It takes the latest because a whole run may
 * have followed one that was abandoned.
 */
static struct made_run *find_made(const struct shrinker *s, const struct attempt *a)
{
	for (size_t i = s->nmade; i-- && !a->of->cfg.observe;) {
		struct made_run *made = &s->made[i];

		if (made->digest == a->digest && (!made->failed_early || a->check_ns) &&
		    (!made->cut_ns || (a->cut_ns && a->cut_ns <= made->cut_ns)))
			return made;
	}
	return NULL;
}

void attempt_remember(struct shrinker *s, const struct attempt *a, struct run_result res)
{
	struct made_run made = {.digest = a->digest,
				.cut_ns = attempt_is_cut(a, &res) ? a->cut_ns : 0,
				.failed_early = res.failed_early};

	if (a->of->cfg.observe)
		return;
	res.observed = res.accesses = res.inputs = (struct buf){0};
	result_pack(&made.packed, &res);
	s->made_bytes += made.packed.len;
	while (s->nmade && s->made_bytes > MADE_BYTES_MAX) {
		s->made_bytes -= s->made[0].packed.len;
		buf_clear(&s->made[0].packed);
		memmove(s->made, s->made + 1, --s->nmade * sizeof *s->made);
	}
	ARRAY_APPEND(s->made, s->nmade, made);
}

bool attempt_recall(struct shrinker *s, struct attempt *a)
{
	struct made_run *made = find_made(s, a);

	if (!made)
		return false;
	a->done = result_unpack(&made->packed, &a->res) == 0;
	ENSURE(a->done);
	plan_from_result(&a->applied, &a->res.plan);
	return true;
}

void attempts_forget(struct shrinker *s)
{
	for (size_t i = 0; i < s->nmade; i++)
		buf_clear(&s->made[i].packed);
	free(s->made);
}
