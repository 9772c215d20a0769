/* How `simrun flaky` divides its budget. This file replaces task.c and the clock, so the host's speed is no input.
 */
#include "base/mem.h"
#include "search/flaky/rounds.h"
#include "search/flaky/task.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>
#include <time.h>

#include <cmocka.h>

enum { TESTS = 50, RUN_MS = 20, BUDGET_MS = 60000, ENDLESS_MS = 1000 * BUDGET_MS };

static struct {
	struct listed_test listed[TESTS];
	struct test_record tests[TESTS];
	int64_t opening_ms[TESTS][TEST_OPENING_RUNS]; /* what these runs take beyond RUN_MS */
	int64_t loading_ms;                           /* until one run of a test with `loads` has ended */
	int64_t now_ms;
	unsigned abandoned;
} suite;

int clock_gettime(clockid_t clock_id, struct timespec *tp)
{
	*tp = (struct timespec){suite.now_ms / 1000, suite.now_ms % 1000 * 1000000};
	return 0;
}

int task_start(struct task *h, struct suite *s, const sigset_t *mask, struct err *e)
{
	h->pid = INT32_MAX;
	h->started_ms = suite.now_ms;
	return raise(SIGCHLD);
}

bool task_has_ended(struct task *h, int *status)
{
	*status = 0;
	return true;
}

/* Returns false if it is abandoned. */
static bool make_run(const struct task *h, int run)
{
	const int64_t loading_ms = h->test->listed->loads ? suite.loading_ms : 0;
	const int64_t ms =
		RUN_MS + loading_ms + (run < TEST_OPENING_RUNS ? suite.opening_ms[h->test - suite.tests][run] : 0);
	const bool ends = run || !h->patience_ms || ms <= h->patience_ms;

	suite.now_ms += ends ? ms : h->patience_ms;
	suite.loading_ms -= ends ? loading_ms : 0;
	return ends;
}

void task_show_news(const struct task *task, struct suite *s)
{
}

json_t *task_finish(struct task *h, int status, bool interrupted)
{
	int runs = 0, search_ms = 0;
	bool ended = true;
	json_t *account;

	for (; runs < (int)h->runs && search_ms < h->for_s * 1000 && (ended = make_run(h, runs)); runs++)
		search_ms = (int)(suite.now_ms - h->started_ms);
	account = json_pack("{s:i,s:i,s:I,s:b}", "runs", runs, "passed", runs, "search_ms",
			    (json_int_t)(suite.now_ms - h->started_ms), "has_conflicts", runs > 1);
	suite.abandoned += !ended;
	h->pid = 0;
	if (runs)
		return account;
	json_decref(account);
	return NULL;
}

void tasks_end(void)
{
}

/* Returns the number of tests that passed. */
static unsigned run_suite(void)
{
	static char name[] = "test";
	struct hunt_options o = {.run = {.for_s = BUDGET_MS / 1000, .jobs = 1, .cfg.timeout_s = 600}};
	struct engine en = {.reporter.raw = stderr};
	struct test_record *records[TESTS];
	unsigned passed = 0;

	for (size_t i = 0; i < TESTS; i++) {
		suite.listed[i].name = name;
		suite.tests[i] = (struct test_record){.listed = &suite.listed[i], .result = TEST_NOT_REACHED};
		records[i] = &suite.tests[i];
	}
	rounds_run(&(struct suite){.en = &en, .o = &o, .tests = records, .n = TESTS});
	document_clear(&en.reporter.document);
	for (size_t i = 0; i < TESTS; i++)
		passed += suite.tests[i].result == TEST_PASSED;
	return passed;
}

static int clear_suite(void **state)
{
	for (size_t i = 0; i < TESTS; i++)
		test_record_clear(&suite.tests[i]);
	memset(&suite, 0, sizeof suite);
	return 0;
}

static void test_slow_tests_are_retried(void **state)
{
	suite.opening_ms[10][0] = 5000;
	suite.opening_ms[20][1] = 3000;
	assert_int_equal(run_suite(), TESTS);
	assert_int_equal(suite.tests[10].reason.len, 0);
}

static void test_slow_file_is_abandoned_once(void **state)
{
	static char file[] = "test_slow.py";

	suite.loading_ms = 3000;
	for (size_t i = TESTS / 2; i < TESTS; i++)
		suite.listed[i].loads = file;
	assert_int_equal(run_suite(), TESTS);
	assert_int_equal(suite.abandoned, 1);
}

static void test_endless_test_leaves_time(void **state)
{
	suite.opening_ms[10][0] = ENDLESS_MS;
	assert_int_equal(run_suite(), TESTS - 1);
	assert_in_range(suite.tests[10].ms, BUDGET_MS / 10, BUDGET_MS * 2 / 3);
	assert_in_range(suite.now_ms, 0, BUDGET_MS + 1000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(test_slow_tests_are_retried, clear_suite),
		cmocka_unit_test_teardown(test_slow_file_is_abandoned_once, clear_suite),
		cmocka_unit_test_teardown(test_endless_test_leaves_time, clear_suite),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
