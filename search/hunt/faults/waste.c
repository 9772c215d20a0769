#include "search/hunt/faults/waste.h"

#include "base/mem.h"
#include "engine/trial/tally.h"

#include <math.h>

/* Each kind begins with so many useful runs to its credit. */
static const double prior_runs = 1.5;
static const double least_factor = 0.1;
/* Older runs count less, because the hunt's choices change. */
static const double memory = 0.98;
/* A run that fails ends early. Its bug is known from then on, and may hide others. */
static const double thin_waste = 0.6, failure_waste = 0.6;
/* A run is costly if it has this many times the syscalls of the first, which counts as having at least so many. */
static const double costly_ratio = 3, least_calls = 2000;

static double wasted_share(const struct waste_count *c)
{
	return c->wasted / (c->runs + prior_runs);
}

static double factor_of(const struct waste_count *c)
{
	return fmax((1 - wasted_share(c)) * (1 - wasted_share(c)), least_factor);
}

static void count(struct waste_count *c, double runs, double wasted)
{
	*c = (struct waste_count){c->runs * memory + runs, c->wasted * memory + wasted};
}

/* The blame goes mostly to the kinds that are already suspect. The others are neither blamed nor cleared. */
static void blame(struct waste *w, const struct plan *applied, double wasted)
{
	double suspicion[FAULT_KINDS_MAX] = {0}, total = 0;

	plan_each(entry, applied) {
		const size_t kind = (size_t)(entry->spec.kind - fault_kinds);

		if (suspicion[kind] == 0 && fault_spec_is_fault(&entry->spec) && plan_fired_at(entry) >= 0 &&
		    plan_had_effect(entry))
			total += suspicion[kind] = 0.1 + wasted_share(&w->kind[kind]);
	}
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (suspicion[kind] > 0) {
			const double own = wasted * suspicion[kind] / total;

			count(&w->kind[kind], 1 - wasted + own, own);
		}
}

double waste_add(struct waste *w, const struct run_result *res, const struct plan *applied)
{
	const enum outcome outcome = outcome_of(res);
	const bool undecided = outcome == OUTCOME_UNDECIDED || outcome == OUTCOME_ERROR;
	const double empty = undecided                            ? 1
			     : outcome == OUTCOME_FAILED          ? failure_waste
			     : outcome_is_thin(res, w->first_ops) ? thin_waste
								  : 0;
	const double affordable = costly_ratio * fmax((double)w->first_calls, least_calls);
	const double excess = (double)res->calls > affordable ? 1 - affordable / (double)res->calls : 0;

	w->costly_runs += excess > 0;
	blame(w, applied, fmax(empty, excess));
	return empty;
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

double waste_factor(const struct waste *w, unsigned kind)
{
	return factor_of(&w->kind[kind]);
}
