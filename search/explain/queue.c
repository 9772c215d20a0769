#include "search/explain/queue.h"

#include "base/array.h"
#include "base/mem.h"
#include "run/result/cost.h"
#include "search/hunt/recipe.h"
#include "search/explain/fit.h"
#include "search/explain/runs.h"

#include <stdlib.h>
#include <string.h>

static bool has_group(const struct exam *x, size_t group)
{
	for (size_t i = 0; i < x->ngroups; i++)
		if (x->groups[i] == group)
			return true;
	return false;
}

/* ---- urgency ---- */

/* Returns how urgent the run is, if the finds stay as they are. It also sets x->has_pin. */
static enum urgency urgency_of(struct exam *x)
{
	struct triage *tr = x->tr;
	bool needs_runs = x->job, is_new = false;

	x->has_pin = false;
	for (size_t i = 0; i < x->ngroups; i++) {
		const struct find *earlier = finds_of_group(&tr->finds, x->groups[i]);

		needs_runs = needs_runs || !triage_find_without_runs(tr, x->t, x->groups[i]);
		x->has_pin |= earlier && earlier->pin;
		is_new |= !earlier || find_is_accepted(earlier) || triage_has_new_cause(tr, x->t, x->groups[i]);
	}
	if (!needs_runs || !triage_may_shrink(tr, x->t) || x->has_pin ||
	    (triage_may_tolerate(tr, x->t) && !x->shrinking))
		return URGENCY_DECIDES;
	return is_new && !outcome_unclear(&x->t->res) ? URGENCY_NEW : URGENCY_SPARE;
}

/*
 * Returns what one further run of the examination will cost. Until it has made a few, that is the cost of the failed
 * run as a branch of the search's start-up. About half of the further runs pass, and cost no more than a usual one.
 */
static uint64_t expected_run_us(const struct exam *x)
{
	constexpr uint64_t MEASURED_RUNS = 4;
	const struct run_result branch = {.calls = recipe_own_calls(x->t->user, &x->t->res), .branch.is_branch = true};
	const uint64_t own_us = run_cost_us(&branch);

	if (x->job && x->job->spent.runs >= MEASURED_RUNS)
		return x->job->spent.cost_us / x->job->spent.runs;
	return (own_us + MIN(own_us, triage_balance(x->tr).usual_us)) / 2;
}

/* Returns how many runs the explanation of such a run usually takes. Naming and proving a missing sync take most. */
static uint64_t expected_runs(struct trial *t)
{
	enum : uint64_t { FIXED_RUNS = 6, RUNS_PER_FAULT = 3, RUNS_FOR_LOSSES = 20, RUNS_MAX = 100 };
	const struct plan *plan = trial_applied(t);
	const uint64_t per_fault = (plan_is_chain(plan) ? 2 : 1) * RUNS_PER_FAULT;

	return MIN(FIXED_RUNS + per_fault * plan_count_faults(plan, INT64_MAX) +
			   (t->res.disks.len ? RUNS_FOR_LOSSES : 0),
		   (uint64_t)RUNS_MAX);
}

static struct claim claim_of(const struct exam *x)
{
	const uint64_t runs = x->job ? x->job->spent.runs : 0, expected = expected_runs(x->t);
	/* Only a whole shrink can show that a race is the pinned one, so that shrink stays urgent. */
	const bool has_decided = x->urgency == URGENCY_DECIDES && x->shrinking && !x->has_pin;

	return (struct claim){.urgency = has_decided ? URGENCY_NEW : x->urgency,
			      .run_us = expected_run_us(x),
			      /* One that has outlasted its estimate is seldom about to end. */
			      .runs_left = MAX(expected - MIN(runs, expected), runs / 3),
			      .has_begun = x->job,
			      .has_turn = x == x->tr->current};
}

/*
 * Returns whether the run at `index` must leave its turn to an earlier one with one of its symptoms, or with an
 * unnamed stop like its own. That one's find will probably explain it too.
 */
static bool waits_for_earlier(const struct triage *tr, size_t index)
{
	const struct exam *x = tr->exams[index];

	for (size_t earlier = 0; !x->job && earlier < index; earlier++)
		for (size_t i = 0; i < x->ngroups; i++)
			if ((has_group(tr->exams[earlier], x->groups[i]) ||
			     (triage_is_unnamed_stop(x->t) && triage_is_unnamed_stop(tr->exams[earlier]->t))) &&
			    !budget_overtakes(claim_of(x), claim_of(tr->exams[earlier])))
				return true;
	return false;
}

/* ---- the queue ---- */

void queue_add(struct triage *tr, struct trial *t)
{
	struct exam *x = xnew(struct exam);

	*x = (struct exam){.tr = tr, .t = t};
	for (size_t g = 0; g < tr->finds.groups.n; g++)
		if (failure_shown_by(&tr->finds.groups.v[g].failure, &t->res))
			ARRAY_APPEND(x->groups, x->ngroups, g);
	x->urgency = urgency_of(x);
	ARRAY_APPEND(tr->exams, tr->nexams, x);
}

void queue_remove(struct exam *x)
{
	struct triage *tr = x->tr;
	size_t at = 0;

	while (tr->exams[at] != x)
		at++;
	memmove(&tr->exams[at], &tr->exams[at + 1], (--tr->nexams - at) * sizeof(struct exam *));
	tr->current = nullptr;
	tr->finds_changed = true;
	free(x->groups);
	free(x);
}

bool queue_has_announced(const struct triage *tr, size_t group)
{
	for (size_t i = 0; i < tr->nexams; i++)
		if (!tr->exams[i]->t->postponed && has_group(tr->exams[i], group))
			return true;
	return false;
}

size_t queue_count_waiting(const struct triage *tr)
{
	size_t count = 0;

	for (size_t i = 0; i < tr->nexams; i++)
		count += !tr->exams[i]->job;
	return count;
}

/* ---- turns ---- */

/*
 * Returns whether so many runs wait that searching on is of little use. With -known, fewer may wait, because each run
 * that a pin may accept needs further runs, also after the deadline.
 */
static bool is_full(const struct triage *tr)
{
	constexpr size_t WAITING_MAX = 8;

	return queue_count_waiting(tr) >= tr->o->run.jobs + (tr->o->known ? 0 : WAITING_MAX);
}

bool queue_ignores_account(const struct triage *tr)
{
	const struct run_options *o = &tr->o->run;

	return o->until_fail || o->max_failures || tr->o->watcher || is_full(tr) || !triage_search_goes_on(tr);
}

static void examine(void *ctx)
{
	struct exam *x = ctx;
	struct engine *en = x->tr->en;
	struct trial *t = x->t;

	triage_examine(x);
	queue_remove(x);
	engine_settle(en, t);
}

struct side_job *queue_choose(struct triage *tr, bool is_last)
{
	const bool is_free = is_last || queue_ignores_account(tr);
	struct exam *first = nullptr;

	for (size_t i = 0; tr->finds_changed && i < tr->nexams; i++)
		tr->exams[i]->urgency = urgency_of(tr->exams[i]);
	tr->finds_changed = false;
	for (size_t i = 0; i < tr->nexams; i++) {
		const struct claim claim = claim_of(tr->exams[i]);

		if ((is_free || budget_affords(triage_balance(tr), claim)) &&
		    (!first || budget_goes_before(claim, claim_of(first))) && !waits_for_earlier(tr, i))
			first = tr->exams[i];
	}
	ENSURE(first || !is_free || !tr->nexams);
	tr->current = first;
	if (first && !first->job)
		first->job = side_job_new(examine, first);
	return first ? first->job : nullptr;
}

/*
 * Under -runs or -max-failures, the search does not go on beside an examination. It would spend those limits on a
 * failure that later runs avoid once its cause is known.
 */
bool queue_holds_search(const struct triage *tr)
{
	return tr->current && (is_full(tr) || tr->o->run.max_runs || tr->o->run.max_failures);
}
