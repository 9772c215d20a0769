#include "search/flaky/failed/reproduction.h"

#include "base/mem.h"
#include "base/printable.h"
#include "engine/pack/folder.h"
#include "run/result.h"
#include "search/flaky/account.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { FEW_RUNS = 100 }; /* hunts with fewer have seldom tried each place */

const struct failure_report *reproduction_report(const struct test_record *test)
{
	return (test->parent ?: test)->reproduction.report;
}

static enum report_match match_of(const struct test_record *test, const struct find *find)
{
	if (verdict_status(find->record.failure.cls) != STATUS_FAIL)
		return reproduction_report(test) ? REPORT_OTHER : REPORT_ABSENT;
	return failure_report_match(reproduction_report(test), &find->record.failure);
}

/* The find of the test or of its subtests that is most like the report. One within -max-stall is preferred. */
static const struct find *closest_find(const struct test_record *test)
{
	const struct test_record *top = test->parent ?: test;
	const struct find *best = NULL;

	for (size_t i = 0; top->reproduction.report && i <= top->nsubtests; i++) {
		const struct finds *finds = i ? &top->subtests[i - 1]->finds : &top->finds;

		for (size_t k = 0; k < finds->n; k++)
			if (!best || match_of(top, finds->v[k]) > match_of(top, best) ||
			    (match_of(top, finds->v[k]) == match_of(top, best) && best->tolerated))
				best = finds->v[k];
	}
	return best;
}

bool reproduction_is_sought(const struct test_record *test)
{
	const struct find *best = closest_find(test);

	return reproduction_report(test) && (!best || best->tolerated || match_of(test, best) != REPORT_SAME);
}

bool reproduction_repeats_other(const struct test_record *test, const struct failure *failure)
{
	const enum report_match match = failure_report_match(reproduction_report(test), failure);

	for (size_t i = 0; match != REPORT_ABSENT && match != REPORT_SAME && i < test->finds.n; i++)
		if (failure_same_assertion(&test->finds.v[i]->record.failure, failure))
			return true;
	return false;
}

void reproduction_add_hunt(struct test_record *test, const json_t *account)
{
	struct reproduction *r = &(test->parent ?: test)->reproduction;

	r->hunted_runs += account_number(account, ACCOUNT_RUNS);
	r->switched_runs += account_number(account, ACCOUNT_SWITCHED_RUNS);
	r->stalled_runs += account_number(account, ACCOUNT_STALLED_RUNS);
	if (*account_text(account, ACCOUNT_WALK)) {
		buf_reset(&r->walk);
		buf_adds(&r->walk, account_text(account, ACCOUNT_WALK));
	}
}

/* ---- what is printed ---- */

void reproduction_announce(struct reporter *r, struct test_record *test, const char *text, const char *dir)
{
	struct reproduction *own = &(test->parent ?: test)->reproduction;
	struct buf out = {0};

	if (own->is_announced)
		return;
	own->is_announced = true;
	own->announced_dir = dir ? xstrdup(dir) : NULL;
	printable_add(&out, test->listed->name, strlen(test->listed->name));
	buf_adds(&out, "\n  ");
	printable_add(&out, text, strlen(text));
	reporter_say(r, "reproduced, and not yet explained: %s\n", out.data);
	buf_reset(&out);
	if (dir) {
		folder_replay_command(&out, dir);
		reporter_say_command(r, out.data);
	}
	buf_clear(&out);
}

void reproduction_announce_find(struct reporter *r, struct test_record *test)
{
	const struct find *best = closest_find(test);

	if (best && !best->record.shrunk && !reproduction_is_sought(test))
		reproduction_announce(r, test, best->record.failure.text, best->record.dir);
}

static void describe_tries(const struct test_record *test, struct buf *out)
{
	const struct reproduction *r = &test->reproduction;

	buf_addf(out,
		 "  tried: %" PRIu64 " run%s of hunts, %" PRIu64 " with thread switches and %" PRIu64
		 " with a stall; %" PRIu64 " suite run%s\n",
		 r->hunted_runs, r->hunted_runs == 1 ? "" : "s", r->switched_runs, r->stalled_runs, test->passes,
		 test->passes == 1 ? "" : "s");
	if (r->walk.len)
		buf_addf(out, "  %s\n", r->walk.data);
	if (r->hunted_runs < FEW_RUNS && !test->problem.len && !test->unhuntable && !test->skips)
		buf_adds(out, "  the search has barely begun; a longer -for or more -runs would try more\n");
}

static void describe(const struct test_record *test, const struct find *best, struct buf *out)
{
	const enum report_match match = test->reproduction.match;
	struct buf reported = {0};

	failure_report_describe(test->reproduction.report, &reported);
	buf_adds(out, match == REPORT_SAME ? "reproduced" : "not reproduced");
	if (match != REPORT_SAME)
		buf_addf(out, " in %" PRIu64 " run%s", test->tally.done, test->tally.done == 1 ? "" : "s");
	buf_adds(out, ": ");
	printable_add(out, test->listed->name, strlen(test->listed->name));
	buf_addf(out, "%s%s\n", reported.len ? ": " : "", reported.len ? reported.data : "");
	if (match == REPORT_SAME && !reported.len)
		buf_adds(out, "  the report names no assertion, so any failure of the test counts\n");
	if (match == REPORT_MOVED)
		buf_adds(out, "  a find has that message at another line; it may be the same if the file was edited "
			      "since, or if a helper has the assertion\n");
	if (best && best->tolerated && match_of(test, best) == REPORT_SAME)
		buf_addf(out, "  it fails there only %s\n", best->stall_ns ? "beyond -max-stall" : "at a rare date");
	if (match != REPORT_SAME)
		describe_tries(test, out);
	buf_clear(&reported);
}

void reproduction_conclude(struct test_record *test)
{
	const struct find *best = closest_find(test);

	for (size_t i = 0; i < test->finds.n; i++)
		test->finds.v[i]->reported = match_of(test, test->finds.v[i]);
	if (!test->reproduction.report)
		return;
	test->reproduction.match = best && !best->tolerated ? match_of(test, best) : REPORT_OTHER;
	describe(test, best, &test->reproduction.summary);
}

void reproduction_clear(struct reproduction *r)
{
	if (r->report)
		failure_report_clear(r->report);
	free(r->report);
	free(r->announced_dir);
	buf_clear(&r->walk);
	buf_clear(&r->summary);
}
