/* Runs with only the faults of a healthy production system: deployments, late timers, jitter and short stalls. */
#include "base/mem.h"
#include "search/hunt/faults/draft_parts.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <inttypes.h>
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
			      : seen->node[i].kinds >> (kind - fault_kinds) & 1)
			nodes |= 1ull << i;
	}
	return nodes;
}

void draft_add_late_timers(struct draft *d)
{
	const struct observed *seen = &d->profile->seen;
	const struct fault_spec late = fault_spec_of("late-timer");
	const int64_t first_ns = MAX(seen->run.first_ns, seen->run.startup.time_ns);
	const int64_t at_ns = MAX(first_ns + (seen->run.last_ns - first_ns) / 100, d->from_ns);
	uint64_t nodes = d->late_ns ? nodes_with_timers(d, late.kind) : 0;
	struct recipe *t = d->trial;

	for (unsigned n = 1; nodes && n <= LATE_NODES_MAX && !draft_is_full(d); n++) {
		const unsigned node = random_member(d->rng, nodes);
		struct fault_spec spec = late;
		char prefix[48];

		nodes &= ~(1ull << node);
		/* The fault's random choices depend on its id. */
		snprintf(prefix, sizeof prefix, "%s-%" PRIu64, late.kind->name, t->number);
		plan_name(&t->plan, &spec, prefix);
		fault_spec_put_text(&spec, "node", seen->node[node].name);
		fault_spec_put(&spec, "by", MIN(d->late_ns, late.kind->mild.to));
		fault_spec_put(&spec, "at", at_ns);
		plan_insert(&t->plan, t->plan.n, &spec);
		t->first_fault_ns = t->first_fault_ns ? MIN(t->first_fault_ns, at_ns) : at_ns;
	}
}

/* `when` may be NULL. */
static void add_jitter(struct draft *d, const struct trigger *when)
{
	const int kind = draft_choose_kind(d, ~kinds_that(is_graceful));
	struct candidate c;

	if (kind < 0 || draft_is_full(d))
		return;
	c = draft_candidate(d, (unsigned)kind, when, -1);
	c.fault.mild = true;
	if (when)
		c.fault.duration_ns = draw_magnitude(d->rng, 10 * NS_PER_MS, 200 * NS_PER_MS);
	draft_add_fault(d, &c);
}

/* A stall during the shutdown makes the end of a request, a timer and the peer's answer fall due together. */
static void add_stop(struct draft *d, unsigned kind, const struct trigger *series)
{
	struct candidate c = draft_candidate(d, kind, series, -1);
	struct trigger during = {.node = (int)c.fault.node, .time_ns = c.fault.when.time_ns};

	if (series) {
		during.nth = during.step = 1;
		during.last = STOPS_MAX;
	} else {
		c.fault.when.last = 0;
	}
	if (series || percent_chance(d->rng, 80))
		c.fault.duration_ns = draft_brief_ns(d);
	snprintf(during.other, sizeof during.other, "%s", draft_add_fault(d, &c));
	during.lag_ns = draw_magnitude(d->rng, 10 * NS_PER_US, NS_PER_MS);
	if (percent_chance(d->rng, 75))
		add_jitter(d, &during);
}

/* Clients back off after a stop, so stops at fixed times mostly meet an idle node. These follow its work instead. */
static bool add_series_of_stops(struct draft *d, unsigned kind)
{
	const struct event_class *cls = draft_choose_class(d, kind, true);
	const struct occurrence *sample = cls ? draft_choose_sample(d, cls) : NULL;
	const struct occurrence *other = sample ? draft_choose_sample(d, cls) : NULL;
	struct trigger series;

	if (!other || cls->count == 1 || draft_is_full(d))
		return false;
	series = trigger_of_event(cls, (int)cls->node, sample->nth < other->nth ? *sample : *other);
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
	const uint64_t graceful = kinds_that(is_graceful), jitter = mix_text(0, "jitter"), stops = mix_text(0, "stops");
	const int stop = draft_choose_kind(d, graceful);

	if (stop >= 0 &&
	    (arms_score(d->arms, stops) > arms_score(d->arms, jitter) || draft_choose_kind(d, ~graceful) < 0)) {
		arms_add(d->arms, stops, 1, 0);
		add_stops(d, (unsigned)stop);
		return;
	}
	/* Which timers are close depends on the workload's random numbers, which runtimes seed when they start. */
	d->trial->start.is_own = d->affords_startup && !d->exact && arms_tried(d->arms, jitter);
	arms_add(d->arms, jitter, 1, 0);
	draft_add_late_timers(d);
	for (int64_t n = rng_range(d->rng, 1, JITTERS_MAX); n; n--)
		add_jitter(d, NULL);
}
