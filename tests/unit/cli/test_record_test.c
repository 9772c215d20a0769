#include "search/flaky/account.h"
#include "search/flaky/suite.h"

#include "run/result.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

/* A hunt of four runs, one of which has failed for no known cause. */
static void add_hunt(struct test_record *test, const char *text, bool shrunk)
{
	json_t *account =
		json_pack("{s:i,s:i,s:i,s:[{s:s,s:s,s:s,s:i,s:b}]}", ACCOUNT_RUNS.name, 4, ACCOUNT_PASSED.name, 3,
			  ACCOUNT_FAILED.name, 1, ACCOUNT_FINDS.name, "class", verdict_class_name(CLASS_EXIT), "node",
			  "driver", "text", text, "count", 1, "shrunk", shrunk);

	test_record_add_hunt(test, account);
	test_record_add_find(test, find_from_json(json_array_get(account_get(account, ACCOUNT_FINDS), 0)));
	test_record_settle(test);
	json_decref(account);
}

static void an_unexplained_failure_is_listed_once(void **state)
{
	const struct listed_test listed = {0};
	struct test_record test = {.listed = &listed};

	add_hunt(&test, "lost", true);
	assert_int_equal(test.result, TEST_FLAKY);
	assert_true(test_record_wants_hunt(&test));
	add_hunt(&test, "lost", true);
	add_hunt(&test, "lost", false);
	assert_int_equal(test.finds.n, 1);
	assert_int_equal(test.finds.v[0]->count, 3);
	assert_false(test_record_wants_hunt(&test));
	test_record_clear(&test);
}

static void another_failure_is_kept_unshrunk(void **state)
{
	const struct listed_test listed = {0};
	struct test_record test = {.listed = &listed};

	add_hunt(&test, "lost", true);
	add_hunt(&test, "late", false);
	assert_int_equal(test.finds.n, 2);
	test_record_clear(&test);
}

static enum test_result after_passing_hunt(struct test_record *test, int runs)
{
	json_t *account = json_pack("{s:i,s:i}", ACCOUNT_RUNS.name, runs, ACCOUNT_PASSED.name, runs);

	test_record_add_hunt(test, account);
	json_decref(account);
	test_record_settle(test);
	return test->result;
}

static void plain_and_abandoned_runs_are_no_pass(void **state)
{
	const struct listed_test listed = {0};
	struct test_record test = {.listed = &listed};

	assert_int_equal(after_passing_hunt(&test, 1), TEST_NOT_REACHED);
	assert_int_equal(after_passing_hunt(&test, 1), TEST_NOT_REACHED);
	assert_int_equal(after_passing_hunt(&test, 2), TEST_PASSED);
	test.abandoned_ms = 3000;
	test_record_settle(&test);
	assert_int_equal(test.result, TEST_NOT_REACHED);
	test_record_clear(&test);
}

static struct find *failure_at(const char *text)
{
	json_t *j = json_pack("{s:s,s:s,s:s,s:i}", "class", verdict_class_name(CLASS_EXIT), "node", "driver", "text",
			      text, "count", 1);
	struct find *find = find_from_json(j);

	json_decref(j);
	return find;
}

/* The second of three tests, which has failed in a shuffled pass. */
static struct test_record victim_of(const char *polluter, bool needs_date)
{
	static const struct listed_test all[] = {{.name = "earlier"}, {.name = "victim"}, {.name = "later"}};
	static const struct listed_test *order[] = {all, all + 1, all + 2};
	static struct batch batch = {.tests = {order, 3}};
	struct test_record test = {.listed = order[1], .batch = &batch, .suspect_reordered = true};
	struct find *find = failure_at("dirty");

	if (needs_date)
		causes_add(&find->record.causes, "date");
	causes_add(&find->record.causes, "order")->details = json_pack("{s:[s]}", "tests", polluter);
	test_record_add_find(&test, find);
	assert_int_equal(after_passing_hunt(&test, 2), TEST_FLAKY);
	return test;
}

static enum likelihood likelihood_of(struct test_record test)
{
	test_record_clear(&test);
	return test.likelihood;
}

static void a_date_in_the_usual_order_is_likely(void **state)
{
	assert_int_equal(likelihood_of(victim_of("earlier", true)), LIKELIHOOD_LIKELY);
	assert_int_equal(likelihood_of(victim_of("later", true)), LIKELIHOOD_POSSIBLE);
	assert_int_equal(likelihood_of(victim_of("earlier", false)), LIKELIHOOD_POSSIBLE);
}

static void a_possible_find_hides_no_other_failure(void **state)
{
	struct test_record test = victim_of("later", false), group = {.is_group = true};
	struct find *other = failure_at("late");

	assert_false(test_record_wants_failure(&test, test.finds.v[0], true));
	assert_true(test_record_wants_failure(&test, other, true));
	assert_true(test_record_wants_failure(&test, NULL, true));
	test_record_add_find(&group, failure_at("dirty"));
	test_record_settle(&group);
	assert_false(test_record_covers(&test, &group));
	test_record_add_find(&test, other);
	test_record_settle(&test);
	assert_true(test_record_covers(&test, &group));
	test_record_clear(&group);
	test_record_clear(&test);
}

/* Whether a failure that was left unexplained outlasts the isolation of a later one. */
static bool outlasts(const char *text, enum suspicion suspicion)
{
	struct test_record test = {0};
	struct find *later = failure_at(text);
	bool stays;

	test.unisolated = finds_append(&test.finds, failure_at("dirty"));
	test_record_suspect(&test, NULL, later, suspicion, false);
	test_record_drop_unisolated(&test);
	stays = test.finds.n;
	find_free(later);
	test_record_clear(&test);
	return stays;
}

static void an_isolation_replaces_only_its_own_failure(void **state)
{
	assert_false(outlasts("dirty", SUSPICION_FAILED));
	assert_true(outlasts("expired", SUSPICION_FAILED));
	assert_true(outlasts("dirty", SUSPICION_ODD_CLOCK));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_unexplained_failure_is_listed_once),
		cmocka_unit_test(another_failure_is_kept_unshrunk),
		cmocka_unit_test(plain_and_abandoned_runs_are_no_pass),
		cmocka_unit_test(a_date_in_the_usual_order_is_likely),
		cmocka_unit_test(a_possible_find_hides_no_other_failure),
		cmocka_unit_test(an_isolation_replaces_only_its_own_failure),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
