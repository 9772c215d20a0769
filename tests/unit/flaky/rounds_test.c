/* The share of the budget that hunts get. The clock is simulated, and the tasks only take time. */
#define sweep_now_ms simulated_now_ms
#include "search/flaky/rounds.c" // NOLINT(bugprone-suspicious-include)

#include "search/flaky/runners/runner.h"

#include <setjmp.h>
#include <stdarg.h>
#include <unistd.h>

#include <cmocka.h>

enum { TESTS = 100, BUDGET_MS = 60000, RUN_MS = 200 };

static int64_t now_ms, pass_ms, hunts_ms;

int64_t simulated_now_ms(void)
{
	return now_ms;
}

int task_start(struct task *task, struct suite *s, const sigset_t *mask, struct err *e)
{
	const int64_t ms = MIN(task->pass ? pass_ms : (int64_t)task->runs * RUN_MS, BUDGET_MS - now_ms);

	if (task->pass) {
		task->pass->batch->usual_ms = pass_ms;
	} else {
		task->test->hunts++;
		task->test->run_us = RUN_MS * INT64_C(1000);
		hunts_ms += ms;
	}
	task->started_ms = now_ms;
	task->pid = getpid();
	now_ms += ms;
	return raise(SIGCHLD);
}

bool task_has_ended(struct task *task, int *status)
{
	*status = 0;
	return true;
}

json_t *task_finish(struct task *task, int status, bool interrupted)
{
	task->pid = 0;
	return NULL;
}

void tasks_end(void)
{
}

static int64_t time_of_hunts(int64_t one_pass_ms)
{
	char name[] = "test";
	struct test_unit unit = {.name = name, .runner = &unittest_runner};
	struct listed_test listed[TESTS];
	struct hunt_options o = {0};
	struct engine en = {0};
	struct suite s = {.en = &en, .o = &o};

	run_options_init(&o.run);
	o.run.for_s = BUDGET_MS / 1000;
	o.run.jobs = 1;
	for (size_t i = 0; i < TESTS; i++) {
		struct test_record *test;

		listed[i] = (struct listed_test){.name = name, .unit = &unit};
		test = suite_add(&s, &listed[i]);
		suite_enlist(&s, &listed[i]);
		test->has_timers = true;
		test_record_count(test, OUTCOME_PASSED, 1);
		test_record_settle(test);
	}
	now_ms = hunts_ms = 0;
	pass_ms = one_pass_ms;
	rounds_run(&s);
	assert_true(s.batches[0]->passes >= 2);
	suite_clear(&s);
	run_options_clear(&o.run);
	return hunts_ms;
}

/* The last pass may end within their half. */
static void hunts_get_half(void **state)
{
	for (int64_t ms = 1000; ms <= 8000; ms += 1000)
		assert_in_range(time_of_hunts(ms), (BUDGET_MS - ms) / 2 - ms, BUDGET_MS);
}

static void hunts_precede_a_pass_that_cannot_end(void **state)
{
	assert_in_range(time_of_hunts(40000), 10000, 11000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(hunts_get_half),
					   cmocka_unit_test(hunts_precede_a_pass_that_cannot_end)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
