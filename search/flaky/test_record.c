#include "search/flaky/test_record.h"

#include "base/printable.h"
#include "run/result.h"
#include "search/flaky/account.h"
#include "search/flaky/failed/reproduction.h"
#include "search/flaky/suite.h"
#include "search/explain/finds/signature.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* ---- finds ---- */

static bool lacks_cause(const struct find *find)
{
	return find->record.shrunk && !find->record.causes.n && !find_is_accepted(find);
}

static bool is_likely(const struct test_record *test, struct find *find)
{
	return find_fails_command(find) && rate_find(find, test->limits).likelihood == LIKELIHOOD_LIKELY;
}

/* Returns whether the project's command runs the named tests in this order, and before the test. */
static bool comes_after(const struct test_record *test, const json_t *names)
{
	const struct test_list *tests = &test->batch->tests;
	size_t seen = 0;

	for (size_t i = 0; i < tests->n && tests->v[i] != (test->parent ?: test)->listed; i++)
		seen += seen < json_array_size(names) &&
			!strcmp(tests->v[i]->name, json_string_value(json_array_get(names, seen)));
	return seen == json_array_size(names);
}

/*
 * Returns whether the find needs an order of tests that the user's test command does not have. That always holds if the
 * order is the only cause, because the first suite run has tried the user's order. With a further cause, such as a
 * date, the orders are compared.
 */
static bool needs_other_order(const struct test_record *test, const struct find *find)
{
	for (size_t i = 0; i < find->record.causes.n; i++) {
		const json_t *names = json_object_get(find->record.causes.v[i].details, "tests");

		if (!strcmp(find->record.causes.v[i].kind, "order") && json_array_size(names))
			return find->record.causes.n == 1 || !comes_after(test, names);
	}
	return false;
}

void test_record_suspect(struct test_record *test, const struct pass *pass, const struct find *find,
			 enum suspicion suspicion, bool reordered)
{
	/*
	 * An isolation's find replaces test->unisolated, and may be accepted. So an earlier, different failure is kept
	 * as a separate find.
	 */
	if (test->unisolated && !test->suspicion &&
	    (suspicion != SUSPICION_FAILED ||
	     !failure_same_assertion(&test->unisolated->record.failure, &find->record.failure)))
		test->unisolated = NULL;
	test->suspicion = suspicion;
	test->suspect_in = pass;
	test->suspect_reordered = reordered;
	json_decref(test->answers); /* the answers hold only for the earlier suite run */
	test->answers = NULL;
}

void test_record_note_seed(struct test_record *test, uint64_t seed)
{
	struct test_record *top = test->parent ?: test;

	if (!top->first_failure.seed)
		top->first_failure = (struct failing_seed){seed, top->tally.done};
}

bool test_record_has_failed(const struct test_record *test)
{
	bool has = finds_failures(&test->finds);

	for (size_t i = 0; i < test->nsubtests; i++)
		has |= finds_failures(&test->subtests[i]->finds) > 0;
	return has && test->first_failure.seed;
}

uint64_t test_record_seed(const struct test_record *test, uint64_t seed)
{
	const struct test_record *top = test->parent ?: test;

	return top->earlier_failure.seed && !test_record_has_failed(top) ? top->earlier_failure.seed : seed;
}

uint64_t test_record_drop_unisolated(struct test_record *test)
{
	uint64_t count = 0;

	for (size_t i = 0; test->unisolated && i < test->finds.n; i++) {
		if (test->finds.v[i] != test->unisolated)
			continue;
		count = test->unisolated->count;
		test->finds.v[i] = test->finds.v[--test->finds.n];
		find_free(test->unisolated);
		test->unisolated = NULL;
	}
	return count;
}

void test_record_set_unconfirmed(struct test_record *test, struct find *find)
{
	if (test->unconfirmed)
		find_free(test->unconfirmed);
	test->unconfirmed = find;
}

/*
 * Returns whether the test's still unexplained find (test->unisolated) matches the failure named by -failed better than
 * `find` does.
 */
static bool hides_reported(const struct test_record *test, const struct find *find)
{
	const struct failure_report *report = reproduction_report(test);

	return test->unisolated && failure_report_match(report, &test->unisolated->record.failure) >
					   failure_report_match(report, &find->record.failure);
}

/* Returns whether the later find is another chance to explain a likely failure for which shrinking found no cause. */
static bool retries_missing_cause(const struct test_record *test, struct find *earlier, struct find *later)
{
	return lacks_cause(earlier) && is_likely(test, earlier) && is_likely(test, later) &&
	       failure_same_symptom(&earlier->record.failure, &later->record.failure);
}

/*
 * Returns whether the report lists two finds of the test as one. It has an entry for each assertion and each rating,
 * apart from assertions with one fix. Only the likely failures that the user looks for get one for each cause.
 */
static bool share_entry(const struct test_record *test, struct find *earlier, struct find *later)
{
	const struct failure *a = &earlier->record.failure, *b = &later->record.failure;
	const struct rating then = rate_find(earlier, test->limits), now = rate_find(later, test->limits);
	const bool same_rating = then.likelihood == now.likelihood && then.obstacle == now.obstacle;

	if (reproduction_is_shown_by(test, earlier) != reproduction_is_shown_by(test, later) ||
	    find_status_of(earlier) != find_status_of(later))
		return false;
	if (find_is_accepted(earlier))
		return finds_are_one(earlier, later);
	if (retries_missing_cause(test, earlier, later))
		return true;
	if (earlier == test->unisolated || earlier->matched)
		return false;
	if (!failure_same_assertion(a, b))
		return same_rating && signature_shares_fix(signature(earlier), signature(later));
	if (reproduction_repeats_other(test, b) && (!is_likely(test, later) || is_likely(test, earlier)))
		return true;
	if (!is_likely(test, earlier))
		return same_rating && failure_same_symptom(a, b);
	return same_rating && finds_are_one(earlier, later) &&
	       signature_shares_cause(signature(earlier), signature(later));
}

/*
 * Adds a find, or merges it with an earlier one, because later hunts find a failure again if it is accepted,
 * unexplained or unlikely in real runs. The new find replaces the earlier one only if it is shrunk and may say more.
 */
void test_record_add_find(struct test_record *test, struct find *find)
{
	test->matched |= find->matched;
	find->demands.reordered = test->suspect_reordered && needs_other_order(test, find);
	if (is_likely(test, find) && !hides_reported(test, find))
		find->count += test_record_drop_unisolated(test);
	for (size_t i = 0; i < test->finds.n; i++) {
		struct find *earlier = test->finds.v[i];
		const bool is_shorter =
			rate_find(find, test->limits).delay_ns < rate_find(earlier, test->limits).delay_ns;
		const bool says_more = !earlier->pin && (!earlier->record.shrunk || is_shorter ||
							 retries_missing_cause(test, earlier, find) ||
							 (find_proved_cause(find) && !find_proved_cause(earlier)));

		if (!share_entry(test, earlier, find))
			continue;
		earlier->count = find->count += earlier->count;
		test->finds.v[i] = says_more && find->record.shrunk ? find : earlier;
		find_free(test->finds.v[i] == find ? earlier : find);
		return;
	}
	finds_append(&test->finds, find);
}

bool test_record_has_tolerated(const struct test_record *test)
{
	for (size_t i = 0; i < test->finds.n; i++)
		if (test->finds.v[i]->tolerated && test->finds.v[i]->stall_ns)
			return true;
	return false;
}

enum likelihood test_record_likeliest(const struct test_record *test)
{
	enum likelihood best = LIKELIHOODS;

	for (size_t i = 0; i < test->finds.n; i++)
		if (find_fails_command(test->finds.v[i]))
			best = MIN(best, rate_find(test->finds.v[i], test->limits).likelihood);
	return best;
}

/*
 * Returns whether to search for the cause of a further failure of the test. A test that is known to depend on order
 * would otherwise be examined again after each shuffle. Its message may differ each time, so the number of these
 * searches is limited too.
 */
bool test_record_wants_failure(const struct test_record *test, const struct find *find, bool reordered)
{
	enum { ISOLATIONS_MAX = 4 };

	if (find && reproduction_repeats_other(test, &find->record.failure))
		return false;
	/* Also stop isolating a test that fails only with many waits for a CPU. */
	if (find && finds_failures(&test->finds) && test->isolations >= ISOLATIONS_MAX / 2 &&
	    !reproduction_is_sought(test) && rate_find(find, test->limits).obstacle == OBSTACLE_DELAY)
		return false;
	for (size_t i = 0; find && reordered && i < test->finds.n; i++) {
		struct find *earlier = test->finds.v[i];

		if (earlier->demands.reordered && find_fails_command(earlier) &&
		    (test->isolations >= ISOLATIONS_MAX ||
		     failure_same_assertion(&earlier->record.failure, &find->record.failure)))
			return false;
	}
	return !finds_failures(&test->finds) || (test->result == TEST_FLAKY && test_record_is_open(test));
}

bool test_record_covers(const struct test_record *test, const struct test_record *group)
{
	if (test->result == TEST_FLAKY && test->likelihood > group->likelihood)
		return false;
	for (size_t i = 0; group->finds.n == 1 && i < test->finds.n; i++)
		if (!strcmp(test->finds.v[i]->record.failure.text, group->finds.v[0]->record.failure.text))
			return true;
	return false;
}

struct likely_search test_record_likely_search(const struct test_record *test, bool may_begin_short)
{
	struct likely_search search = {.limits = test->limits,
				       .begins_short = may_begin_short && !test->limits.failed_natively,
				       .report = reproduction_report(test)};

	for (size_t i = 0; i < test->finds.n; i++) {
		struct find *find = test->finds.v[i];
		const bool is_margin = find->stall_ns && !find->demands.stalls_reply && find_fails_command(find) &&
				       rate_find(find, test->limits).likelihood == LIKELIHOOD_POSSIBLE;

		search.knows_margin |= is_margin && !reproduction_is_sought(test);
		search.margin_is_shrunk |= is_margin && find->record.shrunk;
	}
	return search;
}

/* ---- runs ---- */

void test_record_count(struct test_record *test, enum outcome outcome, uint64_t runs)
{
	test->tally.done += runs;
	test->tally.count[outcome] += runs;
	if (outcome == OUTCOME_PASSED || outcome == OUTCOME_FAILED)
		test->tally.decided += runs;
}

static void set_line(struct buf *line, const char *text)
{
	buf_reset(line);
	buf_adds(line, text);
}

static void add_lines(struct buf *notes, const char *kind, const char *lines)
{
	for (size_t n; *lines; lines += n + (lines[n] == '\n')) {
		n = strcspn(lines, "\n");
		buf_addf(notes, "  %s: ", kind);
		printable_add(notes, lines, n);
		buf_addc(notes, '\n');
	}
}

void test_record_add_notes(struct test_record *test, const json_t *account)
{
	buf_reset(&test->notes);
	add_lines(&test->notes, "warning", account_text(account, ACCOUNT_WARNINGS));
	add_lines(&test->notes, "hint", account_text(account, ACCOUNT_HINTS));
	set_line(&test->likely, account_text(account, ACCOUNT_LIKELY));
	test->needs_host = account_flag(account, ACCOUNT_NEEDS_HOST);
}

static void take_costs(struct test_record *test, const json_t *account, int64_t runs)
{
	enum { CHEAPER_AT_MOST = 10 }; /* with several jobs, the opening runs overlap the others */
	const int64_t all_us = (int64_t)account_number(account, ACCOUNT_SEARCH_MS) * 1000,
		      later = runs - TEST_OPENING_RUNS;

	test->opening_us = MIN((int64_t)account_number(account, ACCOUNT_OPENING_MS) * 1000, all_us);
	test->run_us = later > 0 ? (all_us - test->opening_us) / later : all_us / runs;
	test->run_us = MAX(test->run_us, all_us / runs / CHEAPER_AT_MOST + 1);
}

static void count_hunt(struct test_record *test, const json_t *account)
{
	const uint64_t other_seeds = account_number(account, ACCOUNT_OTHER_SEEDS);
	const uint64_t runs = account_number(account, ACCOUNT_RUNS) + other_seeds;
	const uint64_t passed =
		account_number(account, ACCOUNT_PASSED) + account_flag(account, ACCOUNT_OTHER_SEED_PASSED);
	const uint64_t failed = account_number(account, ACCOUNT_FAILED) + other_seeds -
				account_flag(account, ACCOUNT_OTHER_SEED_PASSED);

	test_record_count(test, OUTCOME_PASSED, passed);
	test_record_count(test, OUTCOME_FAILED, failed);
	test_record_count(test, OUTCOME_UNDECIDED, runs - passed - failed);
	tally_add_doubts(&test->doubts, account_get(account, ACCOUNT_DOUBTS));
	test->passed_alone += passed;
	test->failed_alone += failed;
	test->passed_whole |= passed > 0;
	test->searched |= runs > 1;
	test->unhuntable = !passed;
	if (!test->tally.decided)
		set_line(&test->problem, account_text(account, ACCOUNT_UNDECIDED));
	else if (test->unreported && !test->failed_alone) /* a hunt sees only the exit status */
		set_line(&test->problem, "the runner lists it, but reports no result for it; it may not have run");
	for (size_t i = 0; i < test->nsubtests; i++)
		if (!test->subtests[i]->skips)
			test_record_count(test->subtests[i], OUTCOME_PASSED, passed);
}

/*
 * Records a hunt in which the test did not run, and stops further hunts. The test counts as skipped only if it has no
 * result, since one that cannot run alone may still have results from suite runs.
 */
static void count_skip(struct test_record *test, const json_t *account)
{
	test->unhuntable = true;
	if (test->tally.decided)
		return;
	test->skips++;
	test_record_count(test, OUTCOME_UNDECIDED, 1);
	if ((account_flag(account, ACCOUNT_NO_TEST) || test->unreported) && !test->listed->may_be_left_out)
		set_line(&test->problem, "the runner lists it, but runs no test when it is selected by that name");
}

void test_record_add_hunt(struct test_record *test, const json_t *account)
{
	const uint64_t runs = account_number(account, ACCOUNT_RUNS);

	if (!test->hunts++)
		test_record_add_notes(test, account);
	reproduction_add_hunt(test, account);
	test->costly_runs += account_number(account, ACCOUNT_COSTLY_RUNS);
	test->unreported |= account_flag(account, ACCOUNT_UNREPORTED);
	if (account_flag(account, ACCOUNT_SKIPPED))
		count_skip(test, account);
	else
		count_hunt(test, account);
	test->has_threads |= account_flag(account, ACCOUNT_HAS_THREADS);
	test->has_timers |= account_flag(account, ACCOUNT_HAS_TIMERS);
	test->has_conflicts |= account_flag(account, ACCOUNT_HAS_CONFLICTS);
	test->stuck_on_one_cpu |= account_flag(account, ACCOUNT_STUCK_ON_ONE_CPU);
	test->was_hunted |= runs > 1;
	test->learns = account_number(account, ACCOUNT_LAST_NEW_RUN) * 2 > runs;
	if (runs) {
		take_costs(test, account, (int64_t)runs);
		test->abandoned_ms = 0;
	}
	if (*account_text(account, ACCOUNT_ERROR))
		set_line(&test->problem, account_text(account, ACCOUNT_ERROR));
}

/* ---- the verdict ---- */

/* Returns whether the test has ever passed. A subtest has if its parent has, as some runners name only failed ones. */
bool test_record_has_passed(const struct test_record *test)
{
	return test->tally.count[OUTCOME_PASSED] || test->passed_alone || (test->parent && test->parent->passed_whole);
}

/*
 * Returns the exit status that the test alone would give. It is computed from the test's current finds, because an
 * isolation can replace or accept a find.
 */
static enum exit_status status_of(const struct test_record *test)
{
	const bool searched = test->searched || test->matched || (test->parent && test->parent->searched);
	struct tally tally = test->tally;

	for (size_t i = 0; i < test->finds.n; i++) {
		struct find *find = test->finds.v[i];

		if (find_fails_command(find))
			tally_worsen(&tally, verdict_status(find->record.failure.cls) == STATUS_FAIL ? STATUS_FAIL
												     : STATUS_UNKNOWN);
		else if (find->pin && !test_record_has_passed(test))
			tally_worsen(&tally, STATUS_FAIL);
	}
	if (!searched || test->problem.len || test->abandoned_ms || test->unconfirmed)
		tally_worsen(&tally, STATUS_UNKNOWN);
	return tally_status(&tally);
}

static enum test_result classify_failure(struct test_record *test)
{
	if (test->passed_in_order && test->failed_alone > 1 && !test->passed_alone)
		return TEST_DEPENDS;
	if (test_record_has_passed(test))
		return TEST_FLAKY;
	buf_add(&test->reason, test->likely.data, test->likely.len);
	if (!test->reason.len && !finds_failures(&test->finds))
		buf_adds(&test->reason, "it never passed, so -known does not accept its failure");
	return test->needs_host ? TEST_CANNOT_RUN : TEST_ALWAYS_FAILS;
}

static enum test_result classify_doubt(struct test_record *test)
{
	static const char one_cpu[] = "it had one CPU, on which a busy loop can be very slow; -cpus 2 avoids such runs";

	buf_add(&test->reason, test->problem.data, test->problem.len);
	if (!test->problem.len && finds_failures(&test->finds) && test->stuck_on_one_cpu)
		buf_addf(&test->reason, "a run exceeded -timeout; %s", one_cpu);
	if (test->problem.len || finds_failures(&test->finds))
		return TEST_CANNOT_RUN;
	if (test->abandoned_ms && !test->unconfirmed)
		buf_addf(&test->reason, "a run was abandoned after %.1fs, to leave time for the other tests; %s",
			 (double)test->abandoned_ms / 1000, test->stuck_on_one_cpu ? one_cpu : "raise -for");
	else if (test->unconfirmed)
		buf_addf(&test->reason, "it failed %s, and was not isolated in time; raise -for: %s",
			 test->suspect_in->tests.n > 1 ? "because of other tests, its seed or an unusual clock"
						       : "because of its seed or an unusual clock",
			 test->unconfirmed->record.failure.text);
	else if (test->skips && !test->tally.decided)
		return TEST_SKIPPED;
	else if (test->tally.count[OUTCOME_PASSED] && !test->tally.count[OUTCOME_FAILED])
		buf_adds(&test->reason, "it passed once, and was not tried with another schedule or clock");
	return test->unconfirmed || test->tally.count[OUTCOME_FAILED] ? TEST_UNDECIDED : TEST_NOT_REACHED;
}

static enum test_result classify_pass(struct test_record *test)
{
	enum test_result result = TEST_PASSED;

	for (size_t i = 0; i < test->finds.n; i++) {
		if (test->finds.v[i]->pin)
			return TEST_KNOWN;
		if (test->finds.v[i]->tolerated)
			result = test_record_has_tolerated(test) ? TEST_SLOW : TEST_RARE_DATE;
	}
	if (result == TEST_PASSED && test->costly_runs)
		buf_addf(&test->reason, "%" PRIu64 " costly run%s not finished; -strict finishes every run",
			 test->costly_runs, test->costly_runs == 1 ? " was" : "s were");
	return result;
}

void test_record_settle(struct test_record *test)
{
	const enum exit_status status = status_of(test);

	if (test->unisolated && (test->suspicion == SUSPICION_FAILED || !test->unconfirmed))
		test->unisolated->demands.reordered = test->suspect_reordered;
	test->likelihood = test_record_likeliest(test);
	if (test->unconfirmed || test->abandoned_ms || test->problem.len)
		test->likelihood = MIN(test->likelihood, LIKELIHOOD_UNDECIDED);
	buf_reset(&test->reason);
	if (status == STATUS_FAIL)
		test->result = classify_failure(test);
	else
		test->result = status == STATUS_PASS ? classify_pass(test) : classify_doubt(test);
}

bool test_record_is_open(const struct test_record *test)
{
	if (test->result == TEST_FLAKY)
		return (test->likelihood != LIKELIHOOD_LIKELY || reproduction_is_sought(test)) && !test->problem.len;
	if (test->result == TEST_PASSED && reproduction_report(test)) /* one of its subtests may have the failure */
		return reproduction_is_sought(test);
	return test->result >= TEST_NOT_REACHED && test->result != TEST_SKIPPED;
}

/* Returns whether a find that is blamed on a tick may really be a race, because a tick also delays its thread. */
static bool may_be_race(const struct test_record *test, const struct find *find)
{
	return test->has_threads && !test->failed_alone && find->record.causes.n == 1 &&
	       !strcmp(find->record.causes.v[0].kind, "tick");
}

/*
 * Returns whether a flaky test should be hunted again, because none of its finds is both likely to occur in real runs
 * and clearly explained. Shrinking may fail to replace a random schedule by switches, and another failing run is
 * another chance.
 */
static bool needs_cause(const struct test_record *test)
{
	enum { HUNTS_MAX = 3 };

	for (size_t i = 0; i < test->finds.n; i++) {
		struct find *find = test->finds.v[i];

		if (is_likely(test, find) && !lacks_cause(find) && find != test->unisolated && !may_be_race(test, find))
			return false;
	}
	return test->result == TEST_FLAKY && test->hunts < HUNTS_MAX;
}

bool test_record_wants_hunt(const struct test_record *test)
{
	return !test->unhuntable && test->suspicion < SUSPICION_STUCK &&
	       (test_record_is_open(test) || needs_cause(test));
}

void test_record_clear(struct test_record *test)
{
	finds_clear(&test->finds);
	reproduction_clear(&test->reproduction);
	test_record_set_unconfirmed(test, NULL);
	buf_clear(&test->reason);
	buf_clear(&test->problem);
	buf_clear(&test->likely);
	tally_clear(&test->doubts);
	buf_clear(&test->notes);
	json_decref(test->answers);
	free(test->subtests);
}
