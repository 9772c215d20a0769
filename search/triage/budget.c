#include "search/triage/budget.h"

#include "base/mem.h"

enum {
	DROPPING_RUNS = 8, /* usually enough to drop the faults that a failure does not need */
	OVERRUN_MS = 5000,
	POLISH_PARTS = 20,
	REVISIT_PARTS = 3,
};

int64_t budget_deadline_ms(int64_t for_ms)
{
	enum { OVERTIME_PARTS = 4, OVERTIME_MIN_MS = 60000 };

	return for_ms + MAX(for_ms / OVERTIME_PARTS, (int64_t)OVERTIME_MIN_MS);
}

/* The search has no share against a new failure, because a further find would stay unexplained too. */
bool budget_may_explain(const struct explaining *x)
{
	const bool is_minor = x->needs_posix || !x->is_first;
	const int64_t parts = 1 + (int64_t)x->waiting + (is_minor && x->holds_search);

	if (!x->for_ms || ((x->is_first || x->may_overrun) && x->runs < DROPPING_RUNS) ||
	    (x->may_overrun && x->spent_ms < OVERRUN_MS))
		return true;
	return !(is_minor && x->waiting) && x->spent_ms < (x->for_ms - x->began_ms) / parts;
}

bool budget_is_ending(int64_t for_ms, int64_t elapsed_ms)
{
	return for_ms && for_ms - elapsed_ms < for_ms / REVISIT_PARTS;
}

/* A costly chain takes minutes to shrink, in which the search can find other bugs, or this one with a few faults. */
bool budget_postpones_explaining(const struct explaining *x)
{
	enum { COSTLY_CHAIN_CALLS = 25000 };

	if (!x->holds_search || x->may_overrun || x->chain_calls < COSTLY_CHAIN_CALLS)
		return false;
	/* The ending must have the time to go on, even if a long run takes half of it. */
	return !x->for_ms || (!budget_is_ending(x->for_ms, x->began_ms + x->spent_ms) &&
			      budget_may_resume(x->for_ms / REVISIT_PARTS / 2, x->chain_ms));
}

bool budget_may_polish(const struct explaining *x)
{
	return !x->for_ms || (!x->waiting && x->spent_ms < (x->may_overrun ? OVERRUN_MS : x->for_ms / POLISH_PARTS));
}

bool budget_may_resume(int64_t left_ms, int64_t run_ms)
{
	return left_ms > run_ms * 2 * DROPPING_RUNS;
}

uint64_t budget_optional_runs(uint64_t planned, uint64_t made)
{
	return planned / 2 > made ? planned / 2 - made : 0;
}

/* Polish delays a find and does not change its cause. So it gets many runs only while they are cheap. */
uint64_t budget_polishing_runs(uint64_t optional, uint64_t run_calls)
{
	enum { CHEAP_CALLS = 30000, EXPENSIVE_PARTS = 16 };
	const uint64_t cheap = MIN(optional / 2, CHEAP_CALLS / (run_calls + 1));

	return MAX(MAX(cheap, optional / EXPENSIVE_PARTS), (uint64_t)1);
}

bool budget_may_revisit(int64_t for_ms, int64_t elapsed_ms, int64_t spent_ms)
{
	return !for_ms || (elapsed_ms < for_ms && spent_ms < for_ms / REVISIT_PARTS);
}
