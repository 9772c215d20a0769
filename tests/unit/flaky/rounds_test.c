/* The share of the budget that hunts get. The clock is simulated, and the tasks only take time. */
#define sweep_now_ms simulated_now_ms
#include "search/flaky/rounds.c" // NOLINT(bugprone-suspicious-include)

#include "search/flaky/batch_run.h"
#include "search/flaky/runners/runner.h"

#include <setjmp.h>
#include <stdarg.h>
#include <unistd.h>

#include <cmocka.h>

enum { TESTS = 100, BUDGET_MS = 60000, RUN_MS = 200 };

static int64_t now_ms, pass_ms, hunts_ms, first_hunt_ms;
static unsigned loop_runs, late_runs;

int64_t simulated_now_ms(void)
{
	return now_ms;
}

int task_start(struct task *task, struct suite *s, const sigset_t *mask, struct err *e)
{
	const int64_t most_ms = task->search_ms ? task->search_ms : task->pass ? task->for_s * 1000 : BUDGET_MS;
	const int64_t ms = MIN(MIN(task->pass ? pass_ms : (int64_t)task->runs * RUN_MS, most_ms), BUDGET_MS - now_ms);

	if (task->pass) {
		task->pass->batch->usual_ms = pass_ms;
		if (task->pass->loop) {
			const struct run_config cfg = batch_run_config(&s->o->run, task->pass);

			assert_false(cfg.ticks || cfg.usual_epoch_s || task->pass->shuffle);
			for (size_t i = 0; i < s->n; i++)
				assert_ptr_equal(task->pass->tests.v[i], s->tests[i]->listed);
			loop_runs++;
			late_runs += cfg.switches != NULL;
		}
	} else {
		task->test->hunts++;
		task->test->run_us = RUN_MS * INT64_C(1000);
		hunts_ms += ms;
		first_hunt_ms = MIN(first_hunt_ms, now_ms);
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

void task_show_news(const struct task *task, struct suite *s)
{
}

json_t *task_finish(struct task *task, int status, bool interrupted)
{
	task->pid = 0;
	return NULL;
}

void tasks_end(void)
{
}

/* Each test is a suspect that has passed once. */
static struct suite open_suite(size_t n)
{
	static char name[] = "test";
	static struct listed_test listed[TESTS], *first = listed;
	static struct test_unit unit = {
		.name = name, .runner = &unittest_runner, .tests = &first, .flags = UNIT_PARALLEL | UNIT_ORDERS};
	static struct hunt_options o;
	static struct engine en;
	struct suite s = {.en = &en, .o = &o};

	en = (struct engine){0};
	run_options_init(&o.run);
	o.run.for_s = BUDGET_MS / 1000;
	o.run.jobs = 1;
	o.max_stall_ns = HUNT_MAX_STALL_NS;
	for (size_t i = 0; i < n; i++) {
		struct test_record *test;

		listed[i] = (struct listed_test){.name = name, .unit = &unit};
		test = suite_add(&s, &listed[i]);
		suite_enlist(&s, &listed[i]);
		test->has_timers = test->batch->wants_hunts = true;
		test_record_count(test, OUTCOME_PASSED, 1);
		test_record_settle(test);
	}
	return s;
}

static void close_suite(struct suite *s)
{
	struct run_options *run = &s->o->run;

	suite_clear(s);
	run_options_clear(run);
}

static int64_t time_of_hunts(int64_t one_pass_ms)
{
	struct suite s = open_suite(TESTS);

	now_ms = hunts_ms = 0;
	pass_ms = one_pass_ms;
	rounds_run(&s);
	assert_true(s.batches[0]->passes >= 2);
	close_suite(&s);
	return hunts_ms;
}

/* Of the time after the loop. The last pass may end within their half. */
static void hunts_get_half(void **state)
{
	for (int64_t ms = 1000; ms <= 8000; ms += 1000)
		assert_in_range(time_of_hunts(ms), BUDGET_MS / 3 - ms, BUDGET_MS);
}

static void hunts_precede_a_pass_that_cannot_end(void **state)
{
	assert_in_range(time_of_hunts(40000), 10000, 11000);
}

static void the_loop_comes_first_and_gets_a_third(void **state)
{
	for (pass_ms = 1000; pass_ms <= 64000; pass_ms *= 2) {
		struct suite s = open_suite(2);

		s.limits.failed_natively = s.tests[0]->failed_before = true;
		s.tests[0]->reproduction.report = xnew(struct failure_report);
		now_ms = loop_runs = late_runs = 0;
		first_hunt_ms = BUDGET_MS;
		rounds_run(&s);
		assert_in_range(first_hunt_ms, OPENING_MAX_MS - MIN(pass_ms, (int64_t)OPENING_MAX_MS) + 1,
				MIN(MAX(pass_ms, (int64_t)OPENING_MAX_MS), (int64_t)BUDGET_MS / 3));
		assert_in_range(loop_runs * pass_ms, pass_ms <= 2000 ? BUDGET_MS / 5 : 0, BUDGET_MS / 3);
		assert_int_equal(late_runs, (loop_runs + 1) / 2);
		close_suite(&s);
	}
}

static void suspects_precede_a_possible_find(void **state)
{
	struct suite s = open_suite(2);
	struct test_record *possible = s.tests[0], *suspect = s.tests[1];
	struct tasks tasks = {0};

	possible->result = TEST_FLAKY;
	possible->likelihood = LIKELIHOOD_POSSIBLE;
	possible->turns = 1;
	plan_first_hunts(&tasks, &s, CLAIM_SUSPECT);
	assert_true(tasks.n == 2 && tasks.v[0].test == suspect);
	assert_true(plan_limit_hunt(&tasks.v[1], &s, BUDGET_MS) && tasks.v[1].likely.suspects_wait);

	tasks.n = 0;
	possible->hunts = 1;
	possible->run_us = RUN_MS * INT64_C(1000);
	plan_later_hunts(&tasks, &s, BUDGET_MS, BUDGET_MS);
	assert_int_equal(tasks.n, 0);
	suspect->hunts = 1;
	plan_later_hunts(&tasks, &s, BUDGET_MS, BUDGET_MS);
	assert_true(tasks.n == 1 && tasks.v[0].test == possible);
	assert_true(plan_limit_hunt(tasks.v, &s, BUDGET_MS) && !tasks.v->likely.suspects_wait);
	free(tasks.v);
	close_suite(&s);
}

static void an_abandoned_pass_names_its_one_cpu(void **state)
{
	json_t *account =
		json_pack("{s:i, s:i, s:b, s:[{s:i}]}", ACCOUNT_END.name, BATCH_STUCK, ACCOUNT_WAITED_MS.name, 3000,
			  ACCOUNT_IN_TEST.name, true, ACCOUNT_TESTS.name, ACCOUNT_STATE.name, STATE_RUNNING);
	unsigned named = 0;

	for (uint64_t number = 1; number <= 40; number++) {
		struct suite s = open_suite(1);
		struct pass *pass = pass_like(&(struct pass){.batch = s.batches[0], .number = number});
		const bool has_one = batch_run_config(&s.o->run, pass).cpus == 1;

		assert_null(pass_add(&s, pass, account));
		assert_int_equal(s.tests[0]->result, TEST_NOT_REACHED);
		assert_non_null(strstr(s.tests[0]->reason.data, has_one ? "-cpus 2 avoids" : "raise -for"));
		named += has_one;
		suite_release_pass(&s, pass);
		close_suite(&s);
	}
	assert_in_range(named, 1, 20);
	json_decref(account);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(hunts_get_half),
					   cmocka_unit_test(hunts_precede_a_pass_that_cannot_end),
					   cmocka_unit_test(the_loop_comes_first_and_gets_a_third),
					   cmocka_unit_test(suspects_precede_a_possible_find),
					   cmocka_unit_test(an_abandoned_pass_names_its_one_cpu)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
