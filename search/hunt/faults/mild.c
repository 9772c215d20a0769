/* The faults of a healthy production system: deployments, late timers, jitter and short stalls. */
#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "run/result.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <stdio.h>

/* The probabilities, in percent, of the following choices. */
enum {
	JITTER_IN_STOP_PERCENT = 75, /* a series of stops has jitter during each shutdown */
};

enum { LATE_NODES_MAX = 4, STOPS_MAX = 12, JITTERS_MAX = 8, RUNS_AFTER_HARSH = 3 };

/*
 * Returns the set of nodes whose timers may fire late in this run. It is empty if the run has another delay already,
 * because the two would add up. Clients have timers too, so only exempt= excludes the driver and the workloads.
 */
static uint64_t nodes_with_timers(const struct hunt_context *h, const struct recipe *t)
{
	const unsigned kind = kind_named("late-timer");
	const struct observed *seen = &h->profile.seen;
	uint64_t nodes = 0;

	if (!hunt_allows_delay(h, "late-timer") || h->options->faults.kind[kind].on ||
	    recipe_room_for_stall(t, h->max_stall_ns) < h->max_stall_ns || seen->run.nnodes < 2 ||
	    seen->run.last_ns == seen->run.first_ns || !h->profile.ntimeouts)
		return 0;
	for (unsigned i = 0; i < seen->run.nnodes; i++) {
		const struct program *program = scenario_find(h->profile.scenario, seen->node[i].name);
		const bool is_client = !i || (program && program->role == ROLE_WORKLOAD);

		if (is_client ? !plan_exempts(&h->options->faults.plan, seen->node[i].name)
			      : kind_set_has(seen->node[i].kinds, kind))
			nodes |= 1ull << i;
	}
	return nodes;
}

/* Makes the timers of some nodes fire late, by up to -max-stall or the limit of -faults mild, whichever is less. */
static void draft_late_timers(struct draft *d)
{
	const struct observed_summary *run = &d->profile->seen.run;
	const int64_t first_ns = MAX(run->first_ns, run->startup.time_ns);
	const int64_t at_ns = first_ns + MAX(run->last_ns - first_ns, (int64_t)0) / 100;
	uint64_t nodes = nodes_with_timers(d->h, d->trial);

	for (unsigned n = 1; nodes && n <= LATE_NODES_MAX; n++) {
		const unsigned node = random_member(d->rng, nodes);
		struct fault_spec spec = fault_spec_of("late-timer");

		nodes &= ~(1ull << node);
		fault_spec_put_text(&spec, "node", d->profile->seen.node[node].name);
		fault_spec_put(&spec, "by", MIN(d->h->max_stall_ns, spec.kind->mild.to));
		fault_spec_put(&spec, "at", at_ns);
		recipe_add_fault(d->trial, &spec, at_ns);
	}
}

static unsigned timer_work(void *self, const struct recipe *t)
{
	return nodes_with_timers(self, t) ? WORK_NEW : WORK_NONE;
}

static bool add_timers(void *self, struct recipe *t)
{
	return draft_with(self, t, draft_late_timers);
}

/*
 * Counts the late-timer faults of a finished run, for the summary. It looks at every run, because the generator `mild`
 * adds such faults too. Returns 0.
 */
static size_t learn_timers(void *self, struct recipe *t, const struct run_result *res)
{
	plan_each(entry, t->applied)
		if (!strcmp(entry->spec.kind->name, "late-timer"))
			map_increment(&((struct hunt_context *)self)->tries, mix_text(0, "late timers"));
	return 0;
}

static void describe_timers(void *self, struct hunt_scope *scope)
{
	const struct hunt_context *h = self;

	if (!h->focus && nodes_with_timers(h, &(struct recipe){0}) && !map_count(&h->tries, mix_text(0, "late timers")))
		strvec_add(&scope->untested, "late timers (the hunt was too short)");
}

const struct hunt_generator timer_generator = {"timers",          DIMENSION_FAULTS,      .work = timer_work,
					       .add = add_timers, .learn = learn_timers, .describe = describe_timers};

/* ---- jitter and stops ---- */

static bool is_jitter(unsigned kind)
{
	return harm_of_kind(&fault_kinds[kind]) == HARM_JITTER;
}

/*
 * Adds one random short delay, such as late packets or a brief stall, within the limits of -faults mild. It fires at
 * `when` or, if that is NULL, at a random trigger.
 */
static void add_jitter(struct draft *d, const struct trigger *when)
{
	const int kind = draft_choose_kind(d, kinds_that(is_jitter));
	struct chosen_fault f;

	if (kind < 0)
		return;
	f = draft_choose_fault(d, (unsigned)kind, when);
	f.mild = true;
	if (when)
		f.duration_ns = draw_magnitude(d->rng, 10 * NS_PER_MS, 200 * NS_PER_MS);
	draft_add_fault(d, &f);
}

/*
 * Adds a series of graceful stops of a node, mostly with a short delay during each. One class of the node's syscalls
 * triggers them, because clients back off after a stop, so stops at fixed times mostly meet an idle node. A delay
 * during the shutdown makes the end of a request, a timer and the peer's answer fall due together.
 */
static void add_stops(struct draft *d, unsigned kind)
{
	const struct event_class *cls = draft_choose_class(d, kind, true);
	const uint64_t n = (uint64_t)MIN(d->restarts_left, (int)STOPS_MAX);
	struct trigger series = cls ? trigger_of_event(cls, draft_choose_sample(d, cls)) : draft_random_time(d, 0, 100);
	struct trigger during = {.time_ns = series.time_ns, .nth = 1, .step = 1, .last = n};
	struct chosen_fault f;

	if (cls) {
		series.step = (cls->count - MIN(series.nth, cls->count)) / n + (uint64_t)rng_range(d->rng, 2, 5);
		series.last = series.nth + series.step * (n - 1);
	}
	f = draft_choose_fault(d, kind, &series);
	f.duration_ns = draft_brief_ns(d);
	snprintf(during.other, sizeof during.other, "%s", draft_add_fault(d, &f));
	during.node = (int)f.node;
	during.lag_ns = draw_magnitude(d->rng, 10 * NS_PER_US, NS_PER_MS);
	if (percent_chance(d->rng, JITTER_IN_STOP_PERCENT))
		add_jitter(d, &during);
}

/*
 * Adds to the run either late timers and other short delays, or graceful stops. Successive calls alternate between the
 * two, and begin with the delays.
 */
static void draft_mild(struct draft *d)
{
	const int stop = draft_choose_kind(d, kind_bit(kind_named("stop")));

	if (stop >= 0 && (map_increment(d->tries, mix_text(0, "mild")) % 2 == 0 ||
			  draft_choose_kind(d, kinds_that(is_jitter)) < 0)) {
		add_stops(d, (unsigned)stop);
		return;
	}
	draft_late_timers(d);
	for (int64_t n = rng_range(d->rng, 1, JITTERS_MAX); n; n--)
		add_jitter(d, NULL);
}

/*
 * Returns whether extra runs with mild faults are still due. Each failure under harsher faults, such as crashes, earns
 * RUNS_AFTER_HARSH of them, to see whether mild faults cause it too.
 */
static bool has_runs_after_harsh_left(const struct hunt_context *h)
{
	return map_count(&h->tries, mix_text(0, "mild after harsh")) <
	       RUNS_AFTER_HARSH * map_count(&h->tries, mix_text(0, "harsh failures"));
}

/*
 * Returns WORK_NEW if short delays or graceful stops can affect a node, and otherwise WORK_NONE. It returns
 * WORK_EARLY instead under -faults mild, and while extra runs are due after a failure under harsher faults.
 */
static unsigned mild_work(void *self, const struct recipe *t)
{
	const struct hunt_context *h = self;

	if (!(profile_usable(hunt_workload(h)) & (kinds_that(is_jitter) | kind_bit(kind_named("stop")))))
		return WORK_NONE;
	return h->options->faults.preset == LEVEL_MILD || has_runs_after_harsh_left(h) ? WORK_EARLY : WORK_NEW;
}

static bool add_mild(void *self, struct recipe *t)
{
	return draft_with(self, t, draft_mild);
}

/*
 * Counts the failures under harsh faults, and the mild runs that follow them. More harsh runs would mostly repeat such
 * a failure, while it is not known whether mild faults cause it too.
 */
static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct hunt_context *h = self;

	if (t->lead == &mild_generator && has_runs_after_harsh_left(h))
		map_increment(&h->tries, mix_text(0, "mild after harsh"));
	if (verdict_status(res->cls) == STATUS_FAIL && harm_of_plan(t->applied) > HARM_MILD)
		map_increment(&h->tries, mix_text(0, "harsh failures"));
	return 0;
}

const struct hunt_generator mild_generator = {"mild",          DIMENSION_FAULTS, .work = mild_work,
					      .add = add_mild, .learn = learn,   .cost = draft_cost};
