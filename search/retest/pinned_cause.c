/*
 * An edit can change both the timing of a bug and its symptom. So before a retest passes, it shrinks the failures that
 * it would only list, and compares their causes with the stored one. Conversely, a known bug can have the stored
 * symptom, so a retest shrinks such a failure before it fails.
 */
#include "report/find/describe.h"
#include "search/retest/retest.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/remove_tree.h"
#include "engine/threads/result.h"
#include "search/shrink/shrink_run.h"
#include "search/triage/signature.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

enum {
	SHRINK_RUNS = 40, /* for each failure */
	CAUSES_PARTS = 3, /* the last third of -for is left for shrinking them */
};

static bool has_comparable_cause(const struct retest *r)
{
	return signature_has_cause((struct signature){.causes = &r->subject.rec.causes});
}

/*
 * Shrinks the saved run of a failure that so far does not fail the retest, and makes it fail the retest if it turns out
 * to have the stored failure's cause.
 */
static void examine(struct retest *r, size_t group, int64_t max_ms)
{
	struct retest_failure *f = &r->failures[group];
	char *to = xasprintf("%s.cause", f->dir);
	const struct shrink_request request = {.to = to,
					       .symptom = failure_key(&r->groups.v[group].failure),
					       .max_runs = SHRINK_RUNS,
					       .max_ms = max_ms};
	struct find_record found = {.dir = xstrdup(f->dir)};
	struct shrink_report report;
	struct err e = {0};

	if (shrink_run(&request, &found, &report, &e) < 0 && !report.signal)
		reporter_message(&r->en.reporter, "the cause of %s is not known: %s", f->dir, e.msg);
	r->en.tally.signal = report.signal;
	r->lacks_cause |= found.cut_short && !report.signal;
	for (size_t i = 0; i < found.causes.n && !f->counts; i++)
		if (retest_matches_stored(r, NULL, &found.causes.v[i])) {
			find_causes_text(&(struct causes){&found.causes.v[i], 1}, &f->cause);
			retest_count_listed(r, group);
		}
	remove_tree_at(AT_FDCWD, to);
	find_record_clear(&found);
	free(to);
}

bool retest_needs_time_for_causes(const struct retest *r)
{
	return r->deadline_ms && r->nlisted && !r->checks_pin && !retest_first_failure(r) && has_comparable_cause(r) &&
	       r->deadline_ms - sweep_now_ms() < r->options->for_s * 1000 / CAUSES_PARTS;
}

void retest_compare_causes(struct retest *r)
{
	if (!has_comparable_cause(r))
		return;
	for (size_t i = 0; i < r->groups.n && !retest_first_failure(r) && !r->en.tally.signal; i++) {
		const int64_t left_ms = r->deadline_ms ? r->deadline_ms - sweep_now_ms() : 0;

		if (!r->failures[i].dir || outcome_of(&r->failures[i].res) != OUTCOME_FAILED)
			continue;
		if (r->deadline_ms && left_ms <= 0)
			r->lacks_cause = true;
		else
			examine(r, i, left_ms);
	}
	r->lacks_cause &= !retest_first_failure(r);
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
	struct shrink_request request = {.max_runs = SHRINK_RUNS, .max_ms = r->options->for_s * 1000};
	struct shrink_report report;
	struct find *found;
	struct err e = {0};
	char *to;

	if (!f || !f->same || !f->dir || r->en.tally.signal || !has_comparable_cause(r) || !may_be_known(r, failure))
		return;
	found = xnew(struct find);
	found->record.dir = xstrdup(f->dir);
	request.to = to = xasprintf("%s.cause", f->dir);
	request.symptom = failure_key(failure);
	if (shrink_run(&request, &found->record, &report, &e) == 0 && !report.signal) {
		find_explain(found);
		if (found->avoidance.remedy && signature_is_located(signature(found)) &&
		    !has_stored_cause(r, &found->record.causes))
			r->met_pin = finds_accepting_pin(r->known, found, &r->subject.o.cfg);
		r->met_remedy = r->met_pin ? json_incref(found->avoidance.remedy) : NULL;
	} else if (!report.signal) {
		reporter_message(&r->en.reporter, "the cause of %s is not known: %s", f->dir, e.msg);
	}
	r->en.tally.signal = report.signal;
	remove_tree_at(AT_FDCWD, to);
	find_free(found);
	free(to);
}
