#include "search/flaky/account.h"
#include "search/flaky/test_record.h"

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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_unexplained_failure_is_listed_once),
		cmocka_unit_test(another_failure_is_kept_unshrunk),
		cmocka_unit_test(plain_and_abandoned_runs_are_no_pass),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
