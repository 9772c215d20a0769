/* Adds what an isolation has shown to the record of its test, in the command's process. */
#include "base/mem.h"
#include "run/result.h"
#include "search/flaky/account.h"
#include "search/flaky/isolate.h"
#include "search/flaky/suite_report.h"

#include <string.h>

/*
 * If the find's cause names exactly one other test, marks that test as one that makes others fail. It is tried first
 * for other failures, because one such test often breaks many.
 */
static void note_polluter(struct suite *s, const struct find *find)
{
	const json_t *names = find->record.causes.n ? json_object_get(find->record.causes.v[0].details, "tests") : NULL;

	for (size_t i = 0; json_array_size(names) == 1 && i < s->n; i++)
		s->tests[i]->pollutes |=
			!strcmp(s->tests[i]->listed->name, json_string_value(json_array_get(names, 0)));
}

static void add_find(struct suite *s, struct test_record *test, struct find *find, bool is_isolated)
{
	const uint64_t earlier =
		verdict_status(find->record.failure.cls) == STATUS_FAIL ? test_record_drop_unisolated(test) : 0;

	find->count = MAX(earlier, (uint64_t)1);
	/* the run that was counted as undecided is now counted again below */
	if (test->suspicion == SUSPICION_ODD_CLOCK) {
		test->tally.count[OUTCOME_UNDECIDED]--;
		test->tally.done--;
	}
	if (test->suspicion != SUSPICION_FAILED)
		test_record_count(
			test, verdict_status(find->record.failure.cls) == STATUS_FAIL ? OUTCOME_FAILED : OUTCOME_ERROR,
			1);
	suite_apply_known(s, test, find);
	note_polluter(s, find);
	if (is_isolated || find->pin || test->unisolated)
		test_record_add_find(test, find);
	else
		test->unisolated = finds_append(&test->finds, find);
}

/*
 * Records as real failures those that first occurred under an unusual clock, and have now recurred with the default
 * clock. `confirmed` lists their tests and finds.
 */
static void add_confirmed(struct suite *s, const struct pass *pass, const json_t *confirmed)
{
	for (size_t i = 0; i < json_array_size(confirmed); i++) {
		const json_t *j = json_array_get(confirmed, i);
		struct test_record *test = s->tests[account_number(j, ACCOUNT_POSITION)];
		struct find *find = suite_read_find(s, pass->batch->unit->dir, account_get(j, ACCOUNT_FIND));

		suite_apply_known(s, test, find);
		if (test->suspicion != SUSPICION_ODD_CLOCK || find->pin ||
		    verdict_status(find->record.failure.cls) != STATUS_FAIL) {
			find_free(find);
			continue;
		}
		add_find(s, test, find, false);
		test_record_set_unconfirmed(test, NULL);
		test->suspicion = SUSPICION_FAILED;
		test->confirmed_in = pass;
		suite_update(s, test);
	}
}

bool isolation_resume(struct test_record *test)
{
	if (test->suspicion || !test->answers)
		return false;
	if (test->unconfirmed && test_record_wants_failure(test, test->unconfirmed, test->suspect_reordered))
		test->suspicion = SUSPICION_ODD_CLOCK;
	else if (test->unisolated && !test->unconfirmed)
		test->suspicion = SUSPICION_FAILED;
	return test->suspicion;
}

void isolation_add(struct suite *s, struct test_record *test, const json_t *account)
{
	struct find *find = suite_read_find(s, test->batch->unit->dir, account_get(account, ACCOUNT_FIND));
	const bool passes = account_flag(account, ACCOUNT_PASSES);

	add_confirmed(s, test->suspect_in, account_get(account, ACCOUNT_CONFIRMED));
	test->isolations += !test->answers;
	json_decref(test->answers);
	test->answers = json_incref(account_get(account, ACCOUNT_ANSWERS));
	test->isolation_cut = account_flag(account, ACCOUNT_CUT);
	if (test->suspicion != SUSPICION_STUCK && (find || !test->isolation_cut))
		test_record_set_unconfirmed(test, NULL);
	test->batch->clock.dismissed += (unsigned)account_number(account, ACCOUNT_DISMISSED);
	test->passed_alone += account_number(account, ACCOUNT_PASSED_ALONE);
	test->failed_alone += account_number(account, ACCOUNT_FAILED_ALONE);
	if (!test_record_has_passed(test)) {
		test_record_count(test, OUTCOME_FAILED, account_number(account, ACCOUNT_FAILED_ALONE));
		test_record_count(test, OUTCOME_PASSED, passes);
	}
	if (account_get(account, ACCOUNT_WARNINGS))
		test_record_add_notes(test, account);
	test->stuck_on_one_cpu &= !passes || test->suspicion != SUSPICION_STUCK;
	if (find || passes)
		test->abandoned_ms = 0;
	else if (test->suspicion == SUSPICION_STUCK) /* no other run may turn the hang into a pass */
		test->unhuntable = true;
	if (find)
		add_find(s, test, find, !account_flag(account, ACCOUNT_UNISOLATED));
	if (!test->problem.len)
		buf_adds(&test->problem, account_text(account, ACCOUNT_ERROR));
	suite_update(s, test);
	test->suspicion = SUSPICION_NONE;
	suite_report_news(&s->en->reporter, test);
}
