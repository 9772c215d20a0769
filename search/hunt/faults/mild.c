/* Runs with only the faults of a healthy production system: deployments, late timers, jitter and short stalls. */
#include "base/mem.h"
#include "search/hunt/faults/draft_parts.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <stdio.h>

enum { LATE_NODES_MAX = 4, STOPS_MAX = 12, JITTERS_MAX = 8 };

static bool is_graceful(unsigned kind)
{
	return fault_kinds[kind].flags & KIND_GRACEFUL;
}

/* Clients have timers too, so only exempt= spares the driver and the workloads. */
static uint64_t nodes_with_timers(const struct draft *d, const struct fault_kind *kind)
{
	const struct observed *seen = &d->profile->seen;
	uint64_t nodes = 0;

	for (unsigned i = 0; i < seen->run.nnodes; i++) {
		const struct program *program = scenario_find(d->profile->scenario, seen->node[i].name);
		const bool is_client = !i || (program && program->role == ROLE_WORKLOAD);

		if (is_client ? !plan_exempts(&d->options->plan, seen->node[i].name)
			      : kind_set_has(seen->node[i].kinds, (unsigned)(kind - fault_kinds)))
			nodes |= 1ull << i;
	}
	return nodes;
}

void draft_add_late_timers(struct draft *d)
{
	const struct observed *seen = &d->profile->seen;
	const struct fault_spec late = fault_spec_of("late-timer");
	const int64_t first_ns = MAX(seen->run.first_ns, seen->run.startup.time_ns);
	const int64_t at_ns = first_ns + (seen->run.last_ns - first_ns) / 100;
	uint64_t nodes = d->late_ns ? nodes_with_timers(d, late.kind) : 0;

	for (unsigned n = 1; nodes && n <= LATE_NODES_MAX; n++) {
		const unsigned node = random_member(d->rng, nodes);
		struct fault_spec spec = late;

		nodes &= ~(1ull << node);
		fault_spec_put_text(&spec, "node", seen->node[node].name);
		fault_spec_put(&spec, "by", MIN(d->late_ns, late.kind->mild.to));
		fault_spec_put(&spec, "at", at_ns);
		recipe_add_fault(d->trial, &spec, at_ns);
	}
}

/* `when` may be NULL. */
static void add_jitter(struct draft *d, const struct trigger *when)
{
	const int kind = draft_choose_kind(d, ~kinds_that(is_graceful));
	struct chosen_fault f;

	if (kind < 0 || draft_is_full(d))
		return;
	f = draft_choose_fault(d, (unsigned)kind, when);
	f.mild = true;
	if (when)
		f.duration_ns = draw_magnitude(d->rng, 10 * NS_PER_MS, 200 * NS_PER_MS);
	draft_add_fault(d, &f);
}

/* A stall during the shutdown makes the end of a request, a timer and the peer's answer fall due together. */
static void add_stop(struct draft *d, unsigned kind, const struct trigger *series)
{
	struct chosen_fault f = draft_choose_fault(d, kind, series);
	struct trigger during = {.node = (int)f.node, .time_ns = f.when.time_ns};

	if (series) {
		during.nth = during.step = 1;
		during.last = STOPS_MAX;
	}
	if (series || percent_chance(d->rng, 80))
		f.duration_ns = draft_brief_ns(d);
	snprintf(during.other, sizeof during.other, "%s", draft_add_fault(d, &f));
	during.lag_ns = draw_magnitude(d->rng, 10 * NS_PER_US, NS_PER_MS);
	if (percent_chance(d->rng, 75))
		add_jitter(d, &during);
}

/* Clients back off after a stop, so stops at fixed times mostly meet an idle node. These follow its work instead. */
static bool add_series_of_stops(struct draft *d, unsigned kind)
{
	const struct event_class *cls = draft_choose_class(d, kind, true);
	struct occurrence sample, other;
	struct trigger series;

	if (!cls || cls->count == 1 || draft_is_full(d))
		return false;
	sample = draft_choose_sample(d, cls);
	other = draft_choose_sample(d, cls);
	series = trigger_of_event(cls, sample.nth < other.nth ? sample : other);
	series.step = (cls->count - MIN(series.nth, cls->count)) / STOPS_MAX + (uint64_t)rng_range(d->rng, 2, 5);
	series.last = series.nth + series.step * (STOPS_MAX - 1);
	add_stop(d, kind, &series);
	return true;
}

static void add_stops(struct draft *d, unsigned kind)
{
	if (!d->few_restarts && percent_chance(d->rng, 65) && add_series_of_stops(d, kind))
		return;
	for (int64_t n = rng_range(d->rng, 1, d->few_restarts ? 2 : STOPS_MAX / 2);
	     n && d->restarts_left > 0 && !draft_is_full(d); n--)
		add_stop(d, kind, NULL);
}

/* The two sorts take turns, and jitter begins. */
void draft_add_mild(struct draft *d)
{
	const kind_set graceful = kinds_that(is_graceful);
	const uint64_t jitter = mix_text(0, "jitter"), stops = mix_text(0, "stops");
	const int stop = draft_choose_kind(d, graceful);

	if (stop >= 0 &&
	    (map_count(d->tries, stops) < map_count(d->tries, jitter) || draft_choose_kind(d, ~graceful) < 0)) {
		map_increment(d->tries, stops);
		add_stops(d, (unsigned)stop);
		return;
	}
	/* Which timers are close depends on the workload's random numbers, which runtimes seed when they start. */
	d->trial->start.is_own = map_increment(d->tries, jitter) > 1 && d->affords_startup && !d->exact;
	draft_add_late_timers(d);
	for (int64_t n = rng_range(d->rng, 1, JITTERS_MAX); n; n--)
		add_jitter(d, NULL);
}
