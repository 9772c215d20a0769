#include "search/hunt/faults/variety.h"

#include "base/mem.h"
#include "engine/trial/tally.h"
#include "run/config/plan/setup_time.h"
#include "search/hunt/faults/draft_parts.h"
#include "search/hunt/weighted.h"

#include <inttypes.h>

enum {
	RESTART_PERCENT =
		60, /* the other runs keep what a restart would cure: stuck nodes, and wrong state in memory */
	RARE_PERCENT = 10,
	MIX_PERCENT = 20,
	FAST_TIMES = 10,
	FAST_SHARE = 5, /* a fifth of the cost */
	FAST_FROM_RUN = 8,
};

static const struct fault_spec *entry_of_kind(const struct plan *plan, const char *kind)
{
	plan_each(entry, plan)
		if (entry->spec.kind == &fault_kinds[kind_named(kind)])
			return &entry->spec;
	return NULL;
}

static bool changes_load(const struct plan *plan, const char *setting)
{
	const struct fault_spec *load = entry_of_kind(plan, "other-load");

	return load && fault_spec_number(load, setting);
}

bool variety_is_fast(const struct plan *plan)
{
	return changes_load(plan, "times");
}

static bool has_last_fault(const struct plan *plan)
{
	plan_each(entry, plan)
		if (fault_is_last(&entry->spec) && plan_had_effect(entry))
			return true;
	return false;
}

static int64_t fast_estimate(const struct hunt_context *h)
{
	return (int64_t)h->traits.calls * FAST_TIMES * (FAST_SHARE - 1);
}

/*
 * A retest gets only what its find has had. Other values of -vary begin with a random debt, because a fast run for
 * each combination would take half of the hunt.
 */
struct variety variety_of(struct hunt_context *h, const struct run_result *first)
{
	const struct plan *find = h->focus ? h->focus->find.plan : NULL;
	const bool is_free = !entry_of_kind(&h->options->faults.plan, "other-load") &&
			     !h->options->faults.kind[kind_named("other-load")].off;

	return (struct variety){
		.h = h,
		.fast_debt = h->has_other_values ? rng_range(&h->rng, 0, fast_estimate(h)) : 0,
		.may_restart = h->profile.seen.run.fault_ends && (!find || has_last_fault(find)) &&
			       (h->traits.is_store || h->traits.is_cluster || h->traits.has_own_files),
		.may_hasten = is_free && first->workload.has_free_rate && (!find || variety_is_fast(find)),
		.may_mix = is_free && first->workload.has_free_mix && (!find || changes_load(find, "writes"))};
}

/* ---- the ending ---- */

/* Restarts in quick succession would leave no node running, so max_down limits their number instead. */
static uint64_t nodes_to_restart(const struct draft *d, unsigned kind)
{
	const struct observed *seen = &d->profile->seen;
	const unsigned most = d->options->plan.max_down;
	uint64_t nodes = 0;

	if (!profile_takes_any_setting(d->profile, d->options, kind) || draft_choose_kind(d, kind_bit(kind)) < 0)
		return 0;
	for (unsigned i = 1; i < seen->run.nnodes; i++)
		if (seen->node[i].changes_files && !seen->node[i].is_dependency)
			nodes |= d->profile->targets[kind] & 1ULL << i;
	while (most && (unsigned)__builtin_popcountll(nodes) > most)
		nodes &= ~(1ULL << random_member(d->rng, nodes));
	return nodes;
}

/* The last quiet period of the first run is taken for the one with the final reads. */
static void add_last(struct draft *d, const char *kind, uint64_t nodes)
{
	const struct observed_summary *run = &d->profile->seen.run;
	struct fault_spec spec = fault_spec_of(kind);

	spec.trigger = (struct fault_trigger){.type = TRIGGER_EVENT, .text = xstrdup(FAULTS_END_EVENT)};
	if (run->fault_ends > 1)
		fault_spec_put(&spec, "when", (int64_t)run->fault_ends);
	fault_entry_nodes(&spec, "node", d->profile, nodes & -nodes, 0);
	fault_entry_nodes(&spec, "with", d->profile, nodes & (nodes - 1), 0);
	fault_spec_put(&spec, "downtime", 0);
	if (fault_kind_has(spec.kind, "policy") && percent_chance(d->rng, 50))
		fault_spec_put_text(&spec, "policy", "all-lost");
	fault_entry_obey(&spec, d->options, d->rng);
	recipe_add_fault(d->trial, &spec, run->last_ns);
}

/* A system that seldom survives it would show nothing else. */
static void add_ending(const struct variety *v, struct draft *d)
{
	uint64_t nodes;

	if (!percent_chance(d->rng, 2 * v->restarted_failures > v->restarted_runs + 1 ? RARE_PERCENT : RESTART_PERCENT))
		return;
	nodes = nodes_to_restart(d, kind_named("power"));
	if (nodes) {
		add_last(d, "power", nodes);
		return;
	}
	for (nodes = nodes_to_restart(d, kind_named("crash")); nodes; nodes &= nodes - 1)
		add_last(d, "crash", nodes & -nodes);
}

/* ---- the load ---- */

static void add_load(struct variety *v, struct draft *d)
{
	struct fault_spec spec = fault_spec_of("other-load");

	if (v->may_hasten && v->fast_debt <= 0 && d->trial->number >= FAST_FROM_RUN &&
	    !entry_of_kind(&d->trial->plan, "longer-load")) {
		fault_spec_put(&spec, "times", FAST_TIMES);
		v->fast_debt += fast_estimate(v->h); /* at once, or all parallel runs would be fast */
		d->is_fast = true;
	} else if (v->may_mix && percent_chance(d->rng, MIX_PERCENT)) {
		fault_spec_put(&spec, "writes", percent_chance(d->rng, 70) ? 90 : 15);
	} else {
		return;
	}
	draft_add_for_load(d, &spec);
}

void variety_add(struct variety *v, struct draft *d)
{
	const bool is_harsh = v->h->has_targets && (d->part == PART_CHAINS || d->part == PART_EPISODES);

	if (d->aims_at_startup || d->part == PART_TOUR)
		return;
	if (v->may_restart && is_harsh && !d->has_slow_disk && !(d->few_restarts && v->h->is_expensive))
		add_ending(v, d);
	if (!d->exact) /* its faults aim at the events of the first run */
		add_load(v, d);
}

void variety_learn(struct variety *v, const struct recipe *t, const struct run_result *res)
{
	const int64_t calls = (int64_t)recipe_own_calls(t, res);
	const bool has_restarted = has_last_fault(t->applied);

	v->restarted_runs += has_restarted;
	v->restarted_failures += has_restarted && outcome_of(res) != OUTCOME_PASSED;
	v->fast_runs += variety_is_fast(&t->plan);
	v->mixed_runs += changes_load(&t->plan, "writes");
	if (t->chosen_by == &fault_strategy && ((const struct draft *)t->state)->is_fast)
		v->fast_debt -= fast_estimate(v->h);
	if (t->chosen_by)
		v->fast_debt += variety_is_fast(&t->plan) ? (FAST_SHARE - 1) * calls : -calls;
}

void variety_describe(const struct variety *v, struct hunt_scope *scope)
{
	if (v->restarted_runs)
		strvec_addf(&scope->tested, "runs with a restart before the final reads: %" PRIu64, v->restarted_runs);
	if (v->fast_runs || v->mixed_runs)
		strvec_addf(&scope->tested,
			    "runs with a higher rate of operations: %" PRIu64 ", with another mix: %" PRIu64,
			    v->fast_runs, v->mixed_runs);
}
