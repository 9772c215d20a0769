#include "search/hunt/budget.h"

#include "base/err.h"

#include <math.h>
#include <string.h>

/* clang-format off */
enum { APPLICATION, STORE, CLUSTER };
static const double shares[][PARTS] = {
	/*             episodes series outage mild peers extension storage messages threads */
	[APPLICATION] = {45,     22,    8,     60,  15,   22,       20,     90,      10},
	[STORE]       = {22,     14,    5,     6,   20,   12,       80,     35,      8},
	[CLUSTER]     = {14,     5,     18,    5,   100,  8,        10,     10,      6},
};
/* clang-format on */

/* An installed server without a checked history may be there only to serve the program under test. */
static const double stock_storage_share = 35;
/* The start and end of any run cost about as much as this many syscalls. */
static const double start_calls = 600;
static const double head_start = 0.3; /* in runs */
/* One run that hangs until the time limit must not end its part. */
static const double cost_max = 8;
/*
 * While faults show nothing new, threads get their first runs sooner, and more of them if one has failed. At their
 * usual share, a race that one of eight such runs shows would often outlast a hunt of some hundred runs.
 */
enum { FIRST_RUNS = 32, STALE_RUNS = 8, EARLY_THREAD_RUNS = 24, FRUITFUL_THREAD_RUNS = 64, STALE_FACTOR = 5 };
enum { RAISED_MILD_FACTOR = 3 };

void budget_divide(struct budget *b, const struct system_traits *traits)
{
	double others = 0;

	*b = (struct budget){.usual_cost = (double)traits->calls + start_calls, .may_raise_mild = !traits->is_store};
	memcpy(b->share,
	       shares[traits->is_cluster ? CLUSTER
		      : traits->is_store ? STORE
					 : APPLICATION],
	       sizeof b->share);
	if (!traits->is_store)
		b->share[PART_MILD] = shares[APPLICATION][PART_MILD];
	if (!traits->has_own_files)
		b->share[PART_STORAGE] = fmin(b->share[PART_STORAGE], stock_storage_share);
	for (enum part part = 0; part < PARTS; part++)
		others += part == PART_MESSAGES ? 0 : b->share[part];
	if (traits->has_dependency)
		b->share[PART_MESSAGES] = 2 * others;
	/* Every part gets a run early, but not before the large ones have had a few. */
	for (enum part part = 0; part < PARTS; part++)
		b->spent[part] = head_start / b->share[part];
}

static double present_share(const struct budget *b, enum part part)
{
	const bool is_stale = b->runs >= FIRST_RUNS && b->stale_runs >= STALE_RUNS &&
			      b->thread_runs < (b->threads_failed ? FRUITFUL_THREAD_RUNS : EARLY_THREAD_RUNS);

	return b->share[part] * (part == PART_THREADS && is_stale ? STALE_FACTOR : 1);
}

struct budget_ticket budget_take(struct budget *b, const double appetite[PARTS])
{
	struct budget_ticket best = {0};

	for (enum part part = 0; part < PARTS; part++) {
		const double share = present_share(b, part) * appetite[part];

		if (share > 0 && (best.share == 0 || b->spent[part] < b->spent[best.part]))
			best = (struct budget_ticket){part, share};
	}
	ENSURE(best.share > 0);
	/* Otherwise a part would later take all runs until it has caught up. */
	for (enum part part = 0; part < PARTS; part++)
		if (appetite[part] == 0)
			b->spent[part] = fmax(b->spent[part], b->spent[best.part]);
	b->spent[best.part] += 1 / best.share;
	return best;
}

void budget_settle(struct budget *b, struct budget_ticket ticket, struct budget_outcome outcome)
{
	b->runs++;
	b->stale_runs = outcome.is_new ? 0 : b->stale_runs + 1;
	/* More harsh runs would mostly repeat that failure. What is open is whether mild faults cause it too. */
	if (b->may_raise_mild && outcome.failed && outcome.had_harsh_faults) {
		b->share[PART_MILD] *= RAISED_MILD_FACTOR;
		b->may_raise_mild = false;
	}
	if (ticket.share == 0)
		return;
	b->spent[ticket.part] += (fmin((outcome.calls + start_calls) / b->usual_cost, cost_max) - 1) / ticket.share;
	if (ticket.part == PART_THREADS) {
		b->thread_runs++;
		b->threads_failed |= outcome.failed;
	}
}
