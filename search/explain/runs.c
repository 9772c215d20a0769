#include "search/explain/runs.h"

#include "base/mem.h"
#include "run/result.h"
#include "search/dimension/dimension.h"
#include "search/explain/joining.h"

/* Unless the user has set a limit, a chain of faults gets this many times the usual runs for shrinking. */
enum { CHAIN_FACTOR = 3 };

/* ---- the budget ---- */

int64_t triage_left_ms(const struct triage *tr)
{
	return tr->o->run.for_s ? tr->o->run.for_s * 1000 - tr->en->tally.elapsed_ms : INT64_MAX;
}

bool triage_search_goes_on(const struct triage *tr)
{
	const struct tally *tally = &tr->en->tally;

	return !tr->search_ended && !tally->found && !tally->enough && tr->started < tally->total &&
	       triage_left_ms(tr) > 0;
}

struct balance triage_balance(const struct triage *tr)
{
	return (struct balance){.search_us = tr->en->searching.cost_us,
				.explaining_us = tr->en->explaining.cost_us,
				.usual_us = tr->passed.cost_us / MAX(tr->passed.runs, (uint64_t)1)};
}

bool triage_affords_a_run(const struct triage *tr)
{
	constexpr size_t OPTIONAL_WAITING_MAX = 4;

	if (triage_left_ms(tr) <= 0)
		return false;
	return budget_has_surplus(triage_balance(tr)) ||
	       (!side_job_current() && triage_search_goes_on(tr) && queue_count_waiting(tr) < OPTIONAL_WAITING_MAX);
}

static int64_t deadline_ms(const struct triage *tr)
{
	return tr->current && tr->current->decides ? 0 : tr->deadline_ms;
}

/* Returns the number of failures in the queue that may become finds of their own. */
static int64_t count_new_failures(const struct triage *tr)
{
	int64_t count = 0;

	for (size_t i = 0; i < tr->nexams; i++)
		count += tr->exams[i]->urgency == URGENCY_NEW && (tr->exams[i]->job || !tr->exams[i]->t->postponed);
	return count;
}

/*
 * Implements shrink_guide.is_late(). A new failure is late when the time until the deadline is just enough to name its
 * cause and those of the other new ones. Any other shrink is late soon after -for.
 */
static bool is_late(void *ctx)
{
	constexpr uint64_t DROPPING_RUNS =
		8; /* these usually suffice to drop the faults that a failure does not need */
	constexpr int64_t NAMING_RUNS = 20;
	constexpr int64_t OVERRUN_MS = 5000;
	const struct exam *x = ctx;
	const struct triage *tr = x->tr;
	const struct spent spent = x->job->spent;

	if (x->progress.runs < DROPPING_RUNS)
		return false;
	if (x->urgency != URGENCY_NEW || !deadline_ms(tr))
		return triage_left_ms(tr) <= 0 && spent.real_ms >= OVERRUN_MS;
	return deadline_ms(tr) - sweep_now_ms() <
	       count_new_failures(tr) * NAMING_RUNS * spent.real_ms / (int64_t)spent.runs;
}

static bool may_polish(void *ctx)
{
	const struct exam *x = ctx;

	return budget_may_polish(triage_balance(x->tr), triage_search_goes_on(x->tr));
}

/* ---- runs ---- */

void triage_probe(struct triage *tr, struct probe_request request, struct run_result *res)
{
	*res = (struct run_result){.cls = CLASS_HARNESS};
	request.deadline_ms = deadline_ms(tr);
	if (tr->en->tally.signal || deadline_has_passed(request.deadline_ms))
		return;
	request.origin = tr->current ? tr->current->t : NULL;
	tr->en->tally.signal = shrink_probe(&request, res) ?: tr->en->tally.signal;
}

bool triage_passes(struct triage *tr, struct probe_request request)
{
	struct run_result res;
	bool passed;

	triage_probe(tr, request, &res);
	passed = outcome_of(&res) == OUTCOME_PASSED;
	if (passed && request.has_seed) {
		json_decref(tr->passing.switches);
		tr->passing = (struct passing_run){true, request.seed, request.sched, json_incref(request.switches)};
	}
	run_result_clear(&res);
	return passed;
}

bool triage_passes_with_seed(struct triage *tr, const char *dir, uint64_t seed)
{
	return triage_passes(
		tr, (struct probe_request){.dir = dir, .has_seed = true, .seed = seed, .sched = tr->o->run.cfg.sched});
}

void triage_note_setup(const struct triage *tr, struct find *find, enum setup_state setup)
{
	if (tr->o->run.scenario.faults_after_setup)
		return;
	if (tr->declares_setup && setup != SETUP_CLEAN && find_needed_faults(find))
		find_say_as(
			&find->record.notes, ROLE_SCOPE,
			"%s a fault before setup-complete; \"faults_after_setup\": true in simrun.json excludes those",
			find->record.shrunk ? "needs" : "has");
}

static bool has_proved_sync(const struct finds *f)
{
	for (size_t i = 0; i < f->n; i++)
		if (!find_is_accepted(f->v[i]) && find_has_proved_sync(f->v[i]))
			return true;
	return false;
}

void triage_shrink(struct exam *x, struct find *find, const char *to)
{
	struct triage *tr = x->tr;
	const struct shrink_guide guide = {.ctx = x,
					   .knows_syncs = has_proved_sync(&tr->finds),
					   .delays_search = !queue_ignores_account(tr),
					   .is_late = is_late,
					   .may_polish = may_polish,
					   .has_joined = join_later_find,
					   .compare = join_by_cause};
	const bool lengthens = !tr->o->shrink_given && plan_is_chain(&find->record.plan);
	const struct shrink_request request = {.to = to,
					       .origin = x->t,
					       .symptom = failure_key(&tr->finds.groups.v[x->group].failure),
					       .keeps_anomalies =
						       finds_pin_of_other_anomaly(&tr->finds, &find->record.failure),
					       .keep_inputs = tr->o->run.keep_inputs,
					       .max_runs = tr->o->shrink_runs * (lengthens ? CHAIN_FACTOR : 1),
					       .varied = ~dimensions_given(&tr->o->run),
					       .passing = tr->passing,
					       .deadline_ms = deadline_ms(tr),
					       .progress = &x->progress,
					       .guide = &guide};
	struct shrink_report report = {.signal = tr->en->tally.signal};
	struct err e = {0};
	bool shrunk;

	x->shrinking = find;
	x->progress = (struct shrink_progress){0};
	shrunk = !report.signal && !deadline_has_passed(request.deadline_ms) &&
		 shrink_run(&request, &find->record, &report, &e) == 0;
	x->shrinking = NULL;
	tr->en->tally.signal = report.signal ?: tr->en->tally.signal;
	if (shrunk) {
		find->has_untried_remedy = report.has_untried_remedy;
		find_explain(find);
		find->record.lacks_retry &= find->harm > HARM_JITTER;
		triage_note_setup(tr, find, report.setup);
	} else if (deadline_has_passed(request.deadline_ms) && !report.differs) {
		find_say_as(&find->record.notes, ROLE_NOTE,
			    "no time was left for shrinking; run simrun shrink to find the cause");
	} else if (!report.signal && !x->joined) {
		reporter_message(&tr->en->reporter, "%s is not shrunk: %s", find->record.dir, e.msg);
	}
}
