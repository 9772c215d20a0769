#include "search/hunt/faults/waste.h"

#include "base/mem.h"
#include "trial/tally.h"

#include <math.h>

/*
 * The wasted fractions of a run with few operations, and of a failed one. A failed run ends early, and its bug is known
 * from then on and may hide others.
 */
static const double thin_waste = 0.6, failure_waste = 0.6;
/*
 * A run is costly if it has costly_ratio times the syscalls of the first, which counts as having at least least_calls.
 */
static const double costly_ratio = 3, least_calls = 2000;

double waste_add(struct waste *w, const struct run_result *res)
{
	const enum outcome outcome = outcome_of(res);

	w->costly_runs += (double)res->calls > costly_ratio * fmax((double)w->first_calls, least_calls);
	if (outcome == OUTCOME_UNDECIDED || outcome == OUTCOME_ERROR)
		return 1;
	return outcome == OUTCOME_FAILED ? failure_waste : outcome_is_thin(res, w->first_ops) ? thin_waste : 0;
}

uint64_t waste_of_restarts(const struct run_result *res, const struct plan *applied, uint64_t first_calls,
			   uint64_t startup_calls)
{
	uint64_t restarts = 0;

	plan_each(entry, applied)
		if (fault_kind_has(entry->spec.kind, "downtime"))
			restarts += entry->outcome.applied;
	return res->calls > first_calls ? MIN(res->calls - first_calls, restarts * startup_calls) : 0;
}
