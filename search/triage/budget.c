#include "search/triage/budget.h"

#include "base/mem.h"

enum {
	DROPPING_RUNS = 8, /* these runs usually suffice to drop the faults that a failure does not need */
	/* An explanation with explaining.may_overrun always gets this much time. */
	OVERRUN_MS = 5000,
	/* Polishing one find may take 1/20 of -for. */
	POLISH_PARTS = 20,
	/* Triage revisits old symptoms until it has used 1/3 of -for. The last third is also the hunt's ending. */
	REVISIT_PARTS = 3,
};

int64_t budget_deadline_ms(int64_t for_ms)
{
	enum { OVERTIME_PARTS = 4, OVERTIME_MIN_MS = 60000 };

	return for_ms + MAX(for_ms / OVERTIME_PARTS, (int64_t)OVERTIME_MIN_MS);
}

/*
 * Returns whether shrinking may start another run. The remaining time is divided equally among this failure and those
 * that wait. The search gets no share against a new failure, because any further find would stay unexplained too.
 */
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

/*
 * Returns whether to postpone the shrinking of a failure that has a long plan of faults and expensive runs. That
 * shrinking takes minutes, in which the search can find other bugs, or this one with few faults.
 */
bool budget_postpones_explaining(const struct explaining *x)
{
	enum { COSTLY_CHAIN_CALLS = 25000 };

	if (!x->holds_search || x->may_overrun || x->chain_calls < COSTLY_CHAIN_CALLS)
		return false;
	/* Postpone only if the hunt's last third has time to resume, even if one long run takes half of that third. */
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

/*
 * Returns the number of runs after which a shrink stops lowering the times and counts of its faults. That work delays a
 * find and does not change its cause, so it gets many runs only if they are cheap.
 */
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
