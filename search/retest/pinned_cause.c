/*
 * An edit can change both the timing of a bug and its symptom. So before a retest passes, it shrinks the failures that
 * it would only list, and compares their causes with the stored one.
 */
#include "report/find/describe.h"
#include "search/retest/retest.h"

#include "base/mem.h"
#include "base/remove_tree.h"
#include "search/shrink/shrink_run.h"
#include "search/triage/signature.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

enum {
	SHRINK_RUNS = 40, /* for each listed failure */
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
