/*
 * An edit can change both the timing of a bug and its symptom. So before a retest passes, it shrinks the failures that
 * it would only list, and compares their causes with the stored one. Conversely, a known bug can have the stored
 * symptom, so a retest shrinks such a failure before it fails.
 */
#include "report/find/cause_lines.h"
#include "search/retest/retest.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/remove_tree.h"
#include "engine/threads/result.h"
#include "run/result/cost.h"
#include "search/explain/shrink/shrink_run.h"
#include "search/explain/budget.h"
#include "search/explain/finds/signature.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

enum { SHRINK_RUNS = 40 }; /* for each failure */

static bool has_comparable_cause(const struct retest *r)
{
	return signature_has_cause((struct signature){.causes = &r->subject.rec.causes});
}

/*
 * Shrinks the kept run of the failure with index `group` into *found, within `max_ms` unless that is 0. Returns whether
 * that has succeeded. It copies the failure's texts, which a later result may free while a side job waits.
 */
static bool shrink_failure(struct retest *r, size_t group, int64_t max_ms, struct find_record *found)
{
	char *dir = xstrdup(r->failures[group].dir), *to = xasprintf("%s.cause", dir);
	char *symptom = xstrdup(failure_key(&r->groups.v[group].failure));
	const struct shrink_request request = {.to = to, .symptom = symptom, .max_runs = SHRINK_RUNS, .max_ms = max_ms};
	struct shrink_report report;
	struct err e = {};
	int rc;

	found->dir = xstrdup(dir);
	rc = shrink_run(&request, found, &report, &e);
	if (rc < 0 && !report.signal)
		reporter_message(&r->en.reporter, "the cause of %s is not known: %s", dir, e.msg);
	r->en.tally.signal = r->en.tally.signal ?: report.signal;
	remove_tree_at(AT_FDCWD, to);
	free(dir);
	free(to);
	free(symptom);
	return rc == 0;
}

/* ---- other symptoms with the stored cause ---- */

/* Is the side job that stores and shrinks the run of r->failures[r->compared], and looks for the stored cause in it. */
static void compare_cause(void *ctx)
{
	struct retest *r = ctx;
	struct find_record found = {};
	struct retest_failure *f;

	retest_keep_failure(r, r->compared);
	if (r->failures[r->compared].dir && !retest_first_failure(r) && !r->en.tally.signal)
		shrink_failure(r, r->compared, r->deadline_ms ? MAX(r->deadline_ms - sweep_now_ms(), (int64_t)1) : 0,
			       &found);
	f = &r->failures[r->compared]; /* the search may have moved the array */
	f->lacks_cause = found.cut_short;
	for (size_t i = 0; i < found.causes.n && !f->cause.n && !f->counts; i++)
		if (retest_matches_stored(r, NULL, &found.causes.v[i]))
			find_say_causes(&f->cause, &(struct causes){&found.causes.v[i], 1});
	find_record_clear(&found);
	r->comparison = NULL;
}

/*
 * Returns the most important failure whose cause must still be compared with the stored one. Returns NULL if there is
 * none, or if the retest fails anyway.
 */
static struct retest_failure *next_to_compare(const struct retest *r)
{
	struct retest_failure *next = NULL;

	if (r->checks_pin || !has_comparable_cause(r))
		return NULL;
	for (struct retest_failure *f = r->failures; f < r->failures + r->groups.n; f++) {
		if (f->counts || f->cause.n)
			return NULL;
		if (!f->is_compared && outcome_of(&f->res) == OUTCOME_FAILED && !verdict_by_host(&f->res) &&
		    retest_rank(r, f) < (next ? retest_rank(r, next) : RETEST_KEPT_MAX))
			next = f;
	}
	return next;
}

/* Returns whether the account of search/explain/budget.h pays for shrinking the failure now. */
static bool affords(const struct retest *r, const struct retest_failure *f)
{
	const struct balance balance = {.search_us = r->en.searching.cost_us,
					.explaining_us = r->en.explaining.cost_us};

	return budget_affords(
		balance,
		(struct claim){.urgency = URGENCY_SPARE, .run_us = run_cost_us(&f->res), .runs_left = SHRINK_RUNS});
}

/*
 * Without -for, comparisons wait for the last result. Which run represents a failure is then independent of -j, and a
 * retest that fails anyway needs none. With -for they may also run earlier, because the search could take all the time.
 */
struct side_job *retest_choose_comparison(void *ctx, bool is_last)
{
	struct retest *r = ctx;
	const bool has_all_results = is_last && r->en.tally.done == r->sorts.len;
	struct retest_failure *f;

	if (r->comparison)
		return is_last || affords(r, &r->failures[r->compared]) ? r->comparison : NULL;
	if (r->en.tally.signal || *r->en.e.msg || deadline_has_passed(r->deadline_ms))
		return NULL;
	f = next_to_compare(r);
	if (!f || !(has_all_results || (r->deadline_ms && affords(r, f))))
		return NULL;
	f->is_compared = true;
	r->compared = (size_t)(f - r->failures);
	return r->comparison = side_job_new(compare_cause, r);
}

void retest_count_same_cause(struct retest *r)
{
	r->lacks_cause = next_to_compare(r);
	for (size_t i = 0; i < r->groups.n; i++) {
		r->lacks_cause |= r->failures[i].lacks_cause;
		if (r->failures[i].cause.n && !retest_first_failure(r))
			retest_count_listed(r, i);
	}
	r->lacks_cause &= !retest_first_failure(r) && !r->en.tally.signal;
}

bool retest_exempts_own_race(const struct retest *r)
{
	json_t *threads = threads_result(&r->stored);
	const json_t *switches = json_object_get(threads, "switches");
	bool exempts = false;

	for (size_t i = 0; i < json_array_size(switches); i++)
		exempts |= json_flag_at(json_array_get(switches, i), "exempted");
	json_decref(threads);
	return exempts && has_comparable_cause(r); /* a run that is not shrunk may always have had such a switch */
}

/* ---- known bugs with the stored symptom ---- */

static bool has_stored_cause(const struct retest *r, const struct causes *causes)
{
	for (size_t i = 0; i < causes->n; i++)
		if (retest_matches_stored(r, NULL, &causes->v[i]))
			return true;
	return false;
}

/* Returns whether a pin of -known, other than that of the stored bug, has the symptom and a remedy. */
static bool may_be_known(const struct retest *r, const struct failure *failure)
{
	for (size_t i = 0; r->known && i < r->known->n; i++) {
		const struct find *pin = r->known->v[i];

		if (pin->avoidance.remedy && signature_has_symptom(signature(pin), failure) &&
		    !has_stored_cause(r, &pin->record.causes))
			return true;
	}
	return false;
}

void retest_find_known_cause(struct retest *r)
{
	const struct retest_failure *f = retest_first_failure(r);
	const struct failure *failure = f ? &r->groups.v[f - r->failures].failure : NULL;
	struct find *found;

	if (!f || !f->same || !f->dir || r->en.tally.signal || !has_comparable_cause(r) || !may_be_known(r, failure))
		return;
	found = xnew(struct find);
	if (shrink_failure(r, (size_t)(f - r->failures), r->options->for_s * 1000, &found->record) &&
	    !r->en.tally.signal) {
		find_explain(found);
		if (found->avoidance.remedy && signature_is_located(signature(found)) &&
		    !has_stored_cause(r, &found->record.causes))
			r->met_pin = finds_accepting_pin(r->known, found, &r->subject.o.cfg);
		r->met_remedy = r->met_pin ? json_incref(found->avoidance.remedy) : NULL;
	}
	find_free(found);
}
