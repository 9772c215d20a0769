#include "search/explain/fit.h"

#include "judge/giving_up.h"
#include "run/result.h"
#include "search/hunt/dates/dates.h"
#include "search/explain/likely/triage_likely.h"
#include "search/hunt/recipe.h"
#include "search/explain/runs.h"
#include "search/explain/finds/find_sites.h"
#include "search/explain/finds/find_values.h"
#include "search/explain/finds/signature.h"
#include "symptom/anomalies.h"

#include <string.h>

/*
 * These limit the shrinks for one symptom, the runs with only milder faults for one find, and the shrinks that try to
 * replace one find's chain.
 */
enum { SAMPLES_MAX = 3, MILDER_PROBES_MAX = 6, SIMPLER_TRIES = 4 };

bool triage_has_avoided(const struct trial *t, const struct find *find)
{
	const struct recipe *recipe = t->user;

	return recipe->avoids && t->run > find->avoided_after && !avoidance_is_empty(&find->avoidance);
}

/*
 * Returns whether the find needs the failure of a syscall that has not failed in the run. The run may then show another
 * bug, since each error has its own handling. A pin is compared by experiment instead, as its program may have changed.
 */
static bool lacks_failed_call(struct trial *t, const struct find *find)
{
	return !find->pin && find_is_minimal(find) && sites_lack_disk_error(&find->record.plan, trial_applied(t));
}

bool triage_rules_out(struct trial *t, const struct find *find)
{
	return signature_rules_out(signature(find), signature_of_run(t)) || lacks_failed_call(t, find) ||
	       (find_has_proved_sync(find) && triage_has_avoided(t, find));
}

bool triage_has_new_cause(const struct triage *tr, struct trial *t, size_t group)
{
	for (size_t i = 0; i < tr->finds.n; i++)
		if (find_has_group(tr->finds.v[i], group) && !triage_rules_out(t, tr->finds.v[i]) &&
		    !find_values_lack(&tr->finds.v[i]->record.causes, &t->cfg, false))
			return false;
	return finds_of_group(&tr->finds, group) != NULL;
}

/*
 * Returns whether to check the cause of a run with a power loss before it joins the find. A power loss can trigger
 * another bug with the same symptom, so the find's sync, or the restart alone, must be shown to explain the run.
 */
bool triage_checks_cause(const struct triage *tr, struct trial *t, const struct find *find)
{
	const bool needs_only_restart = find->ingredients & INGREDIENT_RESTART &&
					!(find->ingredients & INGREDIENT_LOST_OPERATION) && !find->avoidance.remedy;

	return find->record.shrunk && !find_is_accepted(find) && t->res.disks.len && t->run >= find->next_probed_run &&
	       (find_has_proved_sync(find) || needs_only_restart) && triage_may_shrink(tr, t) &&
	       triage_affords_a_run(tr);
}

bool triage_may_tolerate(const struct triage *tr, const struct trial *t)
{
	return (recipe_stall_ns(t->user) > tr->o->max_stall_ns || recipe_has_date(t->user) ||
		giving_up_of(&t->cfg, &t->res) != GIVING_UP_NO) &&
	       verdict_status(t->res.cls) == STATUS_FAIL;
}

static bool has_pinned_assertion(const struct trial *t, const struct find *find)
{
	struct failure own = failure_of(&t->res, failure_key(&find->pinned));
	const bool has = failure_same_assertion(&find->pinned, &own);

	failure_clear(&own);
	return has;
}

/* Returns false if the run and the pin both have an invalid history, but the run has another kind of anomaly. */
static bool has_only_pinned_anomalies(const struct trial *t, const struct find *find)
{
	struct failures all = failures_of(&t->res);
	bool has = true;

	for (size_t i = 0; i < all.n; i++)
		has &= !signature_has_symptom(signature(find), &all.v[i]) ||
		       anomalies_include(&find->pinned, &all.v[i]);
	failures_clear(&all);
	return has;
}

bool triage_fits(struct trial *t, const struct find *find)
{
	if (find->pin && (!has_pinned_assertion(t, find) || !has_only_pinned_anomalies(t, find)))
		return false;
	if (find->tolerated && recipe_stall_ns(t->user) < find->stall_ns)
		return false;
	return signature_fits(signature(find), signature_of_run(t)) && !lacks_failed_call(t, find) &&
	       !(find->avoidance.remedy && triage_has_avoided(t, find));
}

bool triage_may_shrink(const struct triage *tr, const struct trial *t)
{
	return tr->o->shrink_runs && verdict_status(t->res.cls) == STATUS_FAIL && !verdict_by_host(&t->res);
}

struct find *triage_harsher_find(const struct finds *f, size_t group, enum harm harm)
{
	struct find *mildest = NULL;

	for (size_t i = 0; i < f->n; i++)
		if (find_has_group(f->v[i], group) && (!mildest || f->v[i]->harm < mildest->harm))
			mildest = f->v[i];
	return mildest && signature_is_harsher(signature(mildest), harm) ? mildest : NULL;
}

struct find *triage_hiding_find(const struct triage *tr, struct trial *t, size_t group)
{
	const struct plan *applied = trial_applied(t);
	struct find *find = triage_harsher_find(&tr->finds, group, HARM_MILD);

	if (!find || find->avoidance.remedy || find->milder_probes == MILDER_PROBES_MAX || !triage_may_shrink(tr, t) ||
	    !triage_affords_a_run(tr) || harm_of_plan(applied) < find->harm)
		return NULL;
	plan_each(entry, applied)
		if (fault_spec_is_fault(&entry->spec) && harm_of_fault(entry) < find->harm)
			return find;
	return NULL;
}

/*
 * Returns whether a run that has `faults` of its plan is likely to shrink to fewer than the find's chain has. Another
 * chain of about the same length costs over a hundred runs, and mostly ends as long.
 */
static bool promises_shorter(const struct plan *plan, size_t faults, const struct find *find)
{
	return faults * (plan_is_chain(plan) ? 2 : 1) <= plan_count_faults(&find->record.plan, INT64_MAX);
}

struct find *triage_find_with_longer_chain(const struct triage *tr, struct trial *t, size_t group)
{
	const size_t faults = plan_count_faults(trial_applied(t), failure_time(&t->res));

	for (size_t i = 0; i < tr->finds.n && triage_may_shrink(tr, t) && triage_affords_a_run(tr); i++) {
		struct find *find = tr->finds.v[i];

		if (find_has_group(find, group) && find->record.shrunk && plan_is_chain(&find->record.plan) &&
		    triage_fits(t, find) && find->simpler_tries < SIMPLER_TRIES &&
		    promises_shorter(trial_applied(t), faults, find))
			return find;
	}
	return NULL;
}

bool triage_would_replace(const struct exam *x, const struct find *find, const struct find *own)
{
	return find_needs_more_values(find, own) ||
	       (x->seeks_simpler &&
		plan_count_faults(&own->record.plan, INT64_MAX) < plan_count_faults(&find->record.plan, INT64_MAX));
}

bool triage_was_overtaken(const struct triage *tr, const struct trial *t, size_t group)
{
	for (size_t i = 0; i < tr->finds.n; i++) {
		const struct find *find = tr->finds.v[i];

		if (find_has_group(find, group) && (find->pin || find->run <= t->run || find_symptom_is_cause(find)))
			return false;
	}
	return !t->postponed && finds_of_group(&tr->finds, group);
}

bool triage_wants_sample(const struct triage *tr, struct trial *t, size_t group)
{
	if (triage_has_new_cause(tr, t, group))
		return tr->samples[group] < 2 * SAMPLES_MAX;
	return tr->samples[group] < SAMPLES_MAX && triage_left_ms(tr) > 0;
}

bool triage_is_unnamed_stop(const struct trial *t)
{
	return t->res.cls == CLASS_EXIT && t->res.unnamed_stop && outcome_unclear(&t->res);
}

struct find *triage_same_unnamed_stop(const struct triage *tr, const struct trial *t, size_t group)
{
	const struct find *own = finds_of_group(&tr->finds, group);

	if (!triage_is_unnamed_stop(t) || (own && find_is_accepted(own)))
		return NULL;
	for (size_t i = 0; i < tr->finds.n; i++) {
		struct find *find = tr->finds.v[i];

		if (find_is_unnamed_stop(find) && !find_is_accepted(find) &&
		    !strcmp(find->record.failure.node, tr->finds.groups.v[group].failure.node))
			return find;
	}
	return NULL;
}

/*
 * Returns the find that the run's symptom belongs to, or NULL if further runs must decide. A run never joins a known or
 * tolerated find here unless it can have that find's cause, however many were examined before, or a new bug would be
 * accepted unseen.
 */
struct find *triage_obvious_find(const struct triage *tr, struct trial *t, size_t group)
{
	const bool may_sample = triage_may_shrink(tr, t) && triage_wants_sample(tr, t, group);
	struct find *fitting = NULL, *first = finds_of_group(&tr->finds, group);
	unsigned remedies = 0;

	if (t->kept && triage_may_shrink(tr, t) && triage_was_overtaken(tr, t, group))
		return NULL;
	for (size_t i = 0; i < tr->finds.n; i++) {
		struct find *find = tr->finds.v[i];

		if (find_has_group(find, group) && find_symptom_is_cause(find))
			return find;
		if (!find_has_group(find, group) || !triage_fits(t, find))
			continue;
		if (find->pin &&
		    (find->avoidance.remedy || signature_needs_proof(signature(find), signature_of_run(t))))
			return NULL;
		remedies += fitting && (find->avoidance.remedy || fitting->avoidance.remedy);
		if (!fitting || (find_is_accepted(fitting) && !find_is_accepted(find)) ||
		    triage_find_is_likelier(tr, find, fitting))
			fitting = find;
	}
	if ((remedies && triage_affords_a_run(tr)) || (fitting && triage_checks_cause(tr, t, fitting)))
		return NULL;
	if (fitting)
		return fitting;
	if (triage_harsher_find(&tr->finds, group, harm_of_plan(trial_applied(t))))
		return NULL;
	return first && !find_is_accepted(first) && !may_sample ? first : NULL;
}

struct find *triage_find_without_runs(const struct triage *tr, struct trial *t, size_t group)
{
	struct find *stop = triage_same_unnamed_stop(tr, t, group);

	if (stop)
		return stop;
	if (triage_hiding_find(tr, t, group) || triage_find_with_longer_chain(tr, t, group) ||
	    triage_run_is_likelier(tr, t, group))
		return NULL;
	return triage_obvious_find(tr, t, group);
}
