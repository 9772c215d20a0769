#include "search/explain/likely/triage_likely.h"

#include "base/duration.h"
#include "base/mem.h"
#include "run/result.h"
#include "search/explain/likely/likelihood.h"
#include "search/hunt/recipe.h"
#include "search/explain/runs.h"

static struct rating rating_of(const struct triage *tr, const struct find *find)
{
	return rate_find(find, tr->o->likely->limits);
}

static void lower_demands(struct find *find, struct likely_delays most, struct rating before)
{
	struct demands *d = &find->demands;
	char limit[32];

	find->stall_ns = MIN(find->stall_ns, most.stall_ns);
	d->holds_ns = MIN(d->holds_ns, most.delay_ns);
	d->fault_ns = MIN(d->fault_ns, most.delay_ns);
	d->message_ns = MIN(d->message_ns, most.reply_ns);
	d->outage = false;
	duration_print(before.limit_ns, limit, sizeof limit);
	if (before.limit_ns)
		find_say_as(&find->record.notes, ROLE_SCOPE, "also fails with a delay as short as %s", limit);
	else
		find_say_as(&find->record.notes, ROLE_SCOPE, "also fails without an outage");
}

static void try_short_delays(struct triage *tr, struct find *find, struct rating rating)
{
	const struct likely_delays most = likely_delays(find, tr->o->likely->limits);
	struct plan plan = {0};
	struct probe_request request = {.dir = find->record.dir, .plan = &plan};
	struct run_result res;

	plan_copy(&plan, &find->record.plan);
	demands_limit_plan(&plan, most.delay_ns, most.reply_ns);
	request.stall_ns = MIN(find->stall_ns, most.stall_ns);
	if (find->demands.holds_ns > most.delay_ns)
		request.hold_factor = (double)most.delay_ns / (double)find->demands.holds_ns;
	triage_probe(tr, request, &res);
	find->demands.are_needed = outcome_of(&res) == OUTCOME_PASSED;
	if (verdict_status(res.cls) == STATUS_FAIL)
		lower_demands(find, most, rating);
	run_result_clear(&res);
	plan_clear(&plan);
}

void triage_rate(struct triage *tr, struct find *find)
{
	struct rating rating;

	if (!tr->o->likely || find_is_accepted(find) || find->demands.are_needed)
		return;
	rating = rating_of(tr, find);
	if (rating.likelihood == LIKELIHOOD_UNDECIDED && rating.obstacle != OBSTACLE_NO_VERDICT)
		try_short_delays(tr, find, rating);
}

bool triage_leaves_unshrunk(struct triage *tr, struct find *find)
{
	constexpr int64_t SHORT_SHRINK_RUNS = 16;
	const struct likely_search *search = tr->o->likely;

	if (search && search->report) /* the reported failure needs the time, and the search ends with it */
		return !triage_is_reported(tr, find);
	if (!search || !find->stall_ns || find->demands.stalls_reply || find->stall_ns > tr->o->max_stall_ns)
		return false;
	if (!search->margin_is_shrunk &&
	    (!search->suspects_wait || triage_left_ms(tr) > tr->usual_ms * SHORT_SHRINK_RUNS))
		return false;
	triage_rate(tr, find);
	return rating_of(tr, find).likelihood == LIKELIHOOD_POSSIBLE;
}

bool triage_is_reported(const struct triage *tr, const struct find *find)
{
	return tr->o->likely && failure_report_match(tr->o->likely->report, &find->record.failure) == REPORT_SAME;
}

bool triage_first_shows_reported(const struct triage *tr, const struct trial *t)
{
	for (size_t i = 0; i < tr->finds.n; i++)
		if (tr->finds.v[i]->count && triage_is_reported(tr, tr->finds.v[i]) &&
		    (!tr->finds.v[i]->tolerated || recipe_stall_ns(t->user) > tr->o->max_stall_ns))
			return false;
	return tr->o->likely && failure_report_find(tr->o->likely->report, &t->res, NULL);
}

bool triage_run_is_likelier(const struct triage *tr, struct trial *t, size_t group)
{
	const struct finds *f = &tr->finds;
	const struct find *first = tr->o->likely ? finds_of_group(f, group) : NULL;
	struct find run = {0};
	bool is_likely;

	if (!first || find_is_accepted(first))
		return false;
	if (triage_first_shows_reported(tr, t))
		return true;
	run.record.failure = failure_of(&t->res, failure_key(&f->groups.v[group].failure));
	run.stall_ns = recipe_stall_ns(t->user);
	run.demands = demands_of_run(t);
	is_likely = run.stall_ns <= tr->o->max_stall_ns && rating_of(tr, &run).likelihood == LIKELIHOOD_LIKELY;
	for (size_t i = 0; is_likely && i < f->n; i++) {
		const struct find *find = f->v[i];

		if (find_has_group(find, group) && !find->tolerated)
			is_likely = find->pin ? !failure_same_assertion(&find->pinned, &run.record.failure)
					      : triage_find_is_likelier(tr, &run, find);
	}
	failure_clear(&run.record.failure);
	return is_likely;
}

bool triage_find_is_likelier(const struct triage *tr, const struct find *find, const struct find *earlier)
{
	if (!earlier->pin && triage_is_reported(tr, find) && !triage_is_reported(tr, earlier))
		return true;
	return tr->o->likely && !find_is_accepted(find) && !find_is_accepted(earlier) &&
	       rating_of(tr, find).likelihood == LIKELIHOOD_LIKELY &&
	       rating_of(tr, earlier).likelihood != LIKELIHOOD_LIKELY;
}
