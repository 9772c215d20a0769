#include "search/hunt/triage_runs.h"

#include "base/mem.h"
#include "run/result.h"
#include "search/dimension/dimension.h"

enum { SHRINK_MS_AT_LEAST = 10000, CHAIN_FACTOR = 3 };

/* ---- the budget ---- */

int64_t triage_share_ms(const struct triage *tr)
{
	return tr->o->run.for_s * 1000 / 3;
}

static int64_t allowed_ms(const struct triage *tr)
{
	return MAX(triage_share_ms(tr), (int64_t)SHRINK_MS_AT_LEAST);
}

/* Half as many as the search makes. Without -for this must not depend on the time. */
static uint64_t runs_left(const struct triage *tr)
{
	const struct tally *tally = &tr->en->tally;
	const int64_t search_ms = tr->o->run.for_s * 1000 - triage_share_ms(tr);
	uint64_t planned = tally->total;

	if (tally->found || tally->enough)
		planned = tr->started;
	else if (search_ms)
		planned = MIN(planned,
			      (uint64_t)((double)tr->started * (double)search_ms / (double)MAX(tally->elapsed_ms, 1)));
	return planned / 2 - MIN(tr->runs, planned / 2);
}

bool triage_has_time(const struct triage *tr)
{
	return !tr->o->run.for_s || tr->ms < allowed_ms(tr);
}

bool triage_affords_a_run(const struct triage *tr)
{
	return runs_left(tr) && (!tr->o->run.for_s || tr->ms < allowed_ms(tr) / 2);
}

/* ---- runs ---- */

void triage_probe(struct triage *tr, struct probe_request request, struct run_result *res)
{
	const int64_t start = sweep_now_ms();

	*res = (struct run_result){.cls = CLASS_HARNESS};
	if (tr->en->tally.signal)
		return;
	tr->en->tally.signal = shrink_probe(&request, res);
	tr->runs++;
	tr->ms += sweep_now_ms() - start;
}

bool triage_passes(struct triage *tr, struct probe_request request)
{
	struct run_result res;
	bool passed;

	triage_probe(tr, request, &res);
	passed = outcome_of(&res) == OUTCOME_PASSED;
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
	if (tr->declares_setup && setup != SETUP_CLEAN && find_needed_faults(find))
		buf_addf(
			&find->needs,
			"  %s a fault before setup-complete; \"faults_after_setup\": true in simrun.json excludes those\n",
			find->shrunk ? "needs" : "has");
}

/* Each find may take half of what is left, because it is not known how many will follow. */
void triage_shrink(struct triage *tr, struct find *find, size_t group, const char *to)
{
	const int64_t start = sweep_now_ms(), max_ms = MAX((allowed_ms(tr) - tr->ms) / 2, allowed_ms(tr) / 10);
	const bool lengthens = !tr->o->shrink_given && plan_is_chain(&find->plan);
	const struct shrink_request request = {.from = find->dir,
					       .to = to,
					       .progress = "shrinking a find",
					       .symptom = failure_key(&tr->finds.groups.v[group].failure),
					       .jobs = (unsigned)tr->o->run.jobs,
					       .keep_inputs = tr->o->run.keep_inputs,
					       .max_runs = tr->o->shrink_runs * (lengthens ? CHAIN_FACTOR : 1),
					       .varied = ~dimensions_given(&tr->o->run),
					       .polish_until = MAX(runs_left(tr) / 2, 1),
					       .max_ms = tr->o->run.for_s ? max_ms : 0};
	struct shrink_report report;
	struct err e = {0};

	if (shrink_run(&request, &report, &e) == 0) {
		find->shrunk = true;
		find_set_dir(find, to);
		failure_assign(&find->failure, &report.failure);
		buf_reset(&find->needs);
		buf_add(&find->needs, report.lines.data, report.lines.len);
		causes_read(&find->causes, to);
		plan_clear(&find->plan);
		if (plan_from_dir(&find->plan, to, &e) == 0)
			find_explain(find);
		triage_note_setup(tr, find, report.setup);
	} else if (!report.signal) {
		reporter_message(&tr->en->reporter, "%s is not shrunk: %s", find->dir, e.msg);
	}
	tr->en->tally.signal = report.signal;
	tr->runs += report.runs;
	tr->ms += sweep_now_ms() - start;
	shrink_report_clear(&report);
}
