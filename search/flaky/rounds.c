#include "search/flaky/rounds.h"

#include "base/array.h"
#include "base/duration.h"
#include "base/mem.h"
#include "report/text/status_line.h"
#include "search/flaky/account.h"
#include "search/flaky/excused_runs.h"
#include "search/flaky/failed/reproduction.h"
#include "search/flaky/hunt_plan.h"
#include "search/flaky/isolate.h"
#include "search/flaky/pass.h"
#include "search/flaky/suite_report.h"
#include "search/hunt/noise/noise.h"
#include "trial/closed_pipe.h"

#include <stdlib.h>
#include <string.h>

enum {
	OPENING_PASSES = 10,
	LOOP_SHARE = 3,       /* the loop gets 1/N of the budget */
	FOLLOWERS_SHARE = 4,  /* a suite run and its followers may take as long as this many plain runs */
	GROWTH = 3,           /* a round gets this many times what all earlier ones took */
	PASS_SHARE = 4,       /* suite runs get 1/N of a round's time */
	LONE_PASS_SHARE = 12, /* replaces PASS_SHARE if every batch has only one test */
	PATIENCE_SHARE = 10,  /* one test in a suite run may take 1/N of the budget */
	PATIENCE_AT_LEAST_MS = 3000,
	ISOLATION_SHARE = 3, /* one isolation may take 1/N of the budget */
	ISOLATION_AT_LEAST_S = 10,
	OVERTIME_SHARE = 10,
	ESTIMATE_AFTER_TESTS = 3,
	ESTIMATE_AFTER_MS = 5000,
	POLL_NS = 250000000,
};

#define NO_LIMIT INT64_MAX

struct rounds {
	struct suite *s;
	const struct run_options *run;
	struct tasks tasks; /* in the order in which they start */
	size_t started, running;
	uint64_t finished; /* tasks of all rounds */
	bool estimates, hurried;
	bool overtime; /* tasks may start after the budget */
	int64_t started_ms, tasks_started_ms;
	int64_t owed_ms;     /* the time that is still reserved for hunts */
	int64_t loop_end_ms; /* when the loop stops; 0 if it is not running or has no time limit */
	int64_t loop_left_ms;
	json_t *loop; /* the switches that make threads wake late, from noise_for_loop() */
	sigset_t awaited, old_mask;
};

static int64_t elapsed_ms(const struct rounds *r)
{
	return sweep_now_ms() - r->started_ms;
}

/* Returns the time that is left of the budget. The result is meaningful only with -for. */
static int64_t left_ms(const struct rounds *r)
{
	return r->run->for_s * 1000 - elapsed_ms(r);
}

/*
 * Returns the value that elapsed_ms() will have in `ms` milliseconds, or in 100 if `ms` is less. Returns NO_LIMIT
 * without -for.
 */
static int64_t after_ms(const struct rounds *r, int64_t ms)
{
	return r->run->for_s ? elapsed_ms(r) + MAX(ms, (int64_t)100) : NO_LIMIT;
}

static bool has_suspects(const struct suite *s)
{
	for (size_t i = 0; i < s->n; i++)
		if (plan_is_suspect(s->tests[i]))
			return true;
	return false;
}

/* Returns the time that is left for suite runs and isolations, after subtracting what is reserved for hunts. */
static int64_t spare_ms(const struct rounds *r)
{
	return left_ms(r) - (has_suspects(r->s) ? MAX(r->owed_ms, (int64_t)0) : 0);
}

static size_t count_failing(const struct suite *s)
{
	size_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		n += test_ends_search(s->tests[i], s->fail_on) && !s->tests[i]->suspicion &&
		     !(reproduction_is_sought(s->tests[i]) && test_record_is_open(s->tests[i]));
	return n;
}

static bool may_go_on(const struct rounds *r)
{
	const uint64_t most = r->run->until_fail ? 1 : r->run->max_failures;
	struct tally *tally = &r->s->en->tally;

	tally->time_over |= r->run->for_s && left_ms(r) <= 0;
	tally->enough = most && count_failing(r->s) >= most;
	return !tally->signal && !*r->s->en->e.msg && (!tally->time_over || r->overtime) && !tally->enough &&
	       !tally->found;
}

/* ---- running tasks ---- */

static void add_pass(struct rounds *r, struct pass *pass)
{
	if (pass && pass->tests.n)
		ARRAY_APPEND(r->tasks.v, r->tasks.n, (struct task){.kind = TASK_PASS, .pass = pass});
	else if (pass)
		suite_release_pass(r->s, pass);
}

static void start_next(struct rounds *r)
{
	struct task *task = &r->tasks.v[r->started++];
	const int64_t budget_s = r->run->for_s;

	task->jobs = r->tasks.n == 1 ? r->run->jobs : 1;
	task->for_s = budget_s ? MAX((left_ms(r) + 999) / 1000, (int64_t)1) : 0;
	if (task->kind == TASK_HUNT) {
		if (r->hurried && !task->test->tally.done)
			task->runs = MIN(task->runs, (uint64_t)HURRIED_RUNS);
		if (!plan_limit_hunt(task, r->s, left_ms(r)))
			return;
	} else if (budget_s && task->kind == TASK_PASS) {
		/* unlimited, like a hunt's first run */
		if (!task->pass->number && batch_is_lone(r->s, task->pass->batch))
			task->for_s = 0;
		else if (r->loop_end_ms &&
			 r->s->limits.failed_natively) /* a long suite must not keep the hunts waiting */
			task->for_s = MIN(task->for_s, MAX((r->loop_left_ms + 999) / 1000, (int64_t)1));
		task->followers_ms = MAX(MIN(FOLLOWERS_SHARE * task->pass->batch->usual_ms, spare_ms(r)), (int64_t)1);
		if (r->s->n > 1)
			task->patience_ms = MAX(budget_s * 1000 / PATIENCE_SHARE, (int64_t)PATIENCE_AT_LEAST_MS);
	} else if (budget_s && task->test->suspicion != SUSPICION_STUCK) {
		/* A resumed isolation does not exceed the budget. */
		const int64_t least_s =
			MIN(task->test->answers ? task->for_s : NO_LIMIT, (int64_t)ISOLATION_AT_LEAST_S);

		task->for_s = MAX(MIN(task->for_s, budget_s / ISOLATION_SHARE), least_s);
		task->extra_s = MAX(MIN(task->for_s, left_ms(r) / 1000 - task->for_s), (int64_t)0);
	}
	r->running += task_start(task, r->s, &r->old_mask, &r->s->en->e) == 0;
}

/*
 * Prints, once, an estimate of how long the first hunts of all tests will take. If that exceeds -for, the remaining
 * hunts get fewer runs.
 */
static void estimate(struct rounds *r)
{
	const size_t done = r->started - r->running;
	const int64_t ms = elapsed_ms(r) - r->tasks_started_ms;
	int64_t needed_s;
	char text[32];

	if (!r->estimates || done == r->tasks.n || (done < ESTIMATE_AFTER_TESTS && ms < ESTIMATE_AFTER_MS))
		return;
	needed_s = (r->tasks_started_ms + ms * (int64_t)r->tasks.n / (int64_t)done) / 1000 + 1;
	r->estimates = false;
	r->hurried = r->run->for_s && needed_s > r->run->for_s;
	duration_print(needed_s * 1000000000, text, sizeof text);
	reporter_say(&r->s->en->reporter, "a first round of all tests will take about %s%s\n", text,
		     r->hurried ? ", which exceeds the budget; raise -for or -j" : "");
}

static void signal_tasks(const struct rounds *r, int sig)
{
	for (size_t i = 0; i < r->started; i++)
		if (r->tasks.v[i].pid)
			kill(r->tasks.v[i].pid, sig);
}

static void finish_pass(struct rounds *r, struct pass *first, const json_t *account)
{
	const json_t *followers = account_get(account, ACCOUNT_FOLLOWERS);

	for (size_t n = 0; n <= json_array_size(followers); n++) {
		const json_t *own = n ? json_array_get(followers, n - 1) : account;
		struct pass *pass = n ? pass_follower(first, n) : first;

		pass->ms = (int64_t)account_number(own, ACCOUNT_MS);
		excused_runs_count(r->s->en, own);
		add_pass(r, pass_add(r->s, pass, own));
		if (n)
			suite_release_pass(r->s, pass);
	}
	pass_return_numbers(first, 1 + json_array_size(followers));
}

/* Adds the results of a task that has ended to the records. It may append a task, which invalidates `task`. */
static void finish(struct rounds *r, struct task *task, int status)
{
	struct tally *tally = &r->s->en->tally;
	const bool interrupted = tally->signal || tally->found;
	json_t *account = task_finish(task, status, interrupted);
	const int64_t ms = sweep_now_ms() - task->started_ms;
	struct test_record *test = task->test;

	if (task->kind == TASK_PASS) {
		if (account)
			finish_pass(r, task->pass, account);
	} else {
		test->ms += ms;
		excused_runs_count(r->s->en, account);
		if (account)
			(task->kind == TASK_HUNT ? suite_add_hunt : isolation_add)(r->s, test, account);
		else if (!interrupted)
			test->abandoned_ms = task->patience_ms;
		if (finds_failures(&test->finds))
			test_record_note_seed(test, task->seed);
		suite_update(r->s, test);
		if (test->matched && !tally->found) {
			tally->found = true;
			signal_tasks(r, SIGTERM);
		}
	}
	json_decref(account);
}

/* Waits briefly for a signal, collects the tasks that have ended, and updates the status line. */
static void await_news(struct rounds *r)
{
	static const char *const names[] = {
		[TASK_HUNT] = "hunts", [TASK_PASS] = "suite runs", [TASK_ISOLATION] = "failures examined"};
	const int closed = r->s->en->tally.signal ? 0 : closed_pipe_signal();
	const int sig = closed ?: sigtimedwait(&r->awaited, NULL, &(struct timespec){.tv_nsec = POLL_NS});

	if (sig > 0 && sig != SIGCHLD) {
		signal_tasks(r, r->s->en->tally.signal ? SIGKILL : SIGTERM);
		r->s->en->tally.signal = sig;
	}
	for (size_t i = 0; i < r->started; i++) {
		int status;
		const bool has_ended = r->tasks.v[i].pid && task_has_ended(&r->tasks.v[i], &status);

		if (r->tasks.v[i].pid)
			task_show_news(&r->tasks.v[i], r->s);
		if (!has_ended)
			continue;
		finish(r, &r->tasks.v[i], status);
		r->running--;
		r->finished++;
		estimate(r);
	}
	status_line_show(r->run->for_s ? MAX(left_ms(r), 0) : -1, "%zu of %zu %s  %zu failing", r->started - r->running,
			 r->tasks.n, names[r->tasks.v[0].kind], count_failing(r->s));
}

/*
 * Runs the planned tasks, -j at a time, and clears the list. No task starts after elapsed_ms() has reached `limit_ms`.
 * Returns whether any task was planned.
 */
static bool run_tasks(struct rounds *r, int64_t limit_ms)
{
	const bool planned = r->tasks.n > 0;

	r->tasks_started_ms = elapsed_ms(r);
	for (;;) {
		while (r->started < r->tasks.n && r->running < r->run->jobs && may_go_on(r) && elapsed_ms(r) < limit_ms)
			start_next(r);
		if (!r->running)
			break;
		await_news(r);
	}
	if (planned && r->tasks.v[0].kind == TASK_HUNT)
		r->owed_ms -= elapsed_ms(r) - r->tasks_started_ms;
	for (size_t i = r->tasks.n; i-- > r->started;)
		if (r->tasks.v[i].pass)
			pass_return_numbers(r->tasks.v[i].pass, 0);
	for (size_t i = 0; i < r->tasks.n; i++)
		if (r->tasks.v[i].pass)
			suite_release_pass(r->s, r->tasks.v[i].pass);
	r->tasks.n = r->started = 0;
	return planned;
}

/* ---- isolations ---- */

static void plan_isolations(struct rounds *r, enum suspicion suspicion, bool has_passed)
{
	for (size_t i = 0; i < r->s->n; i++)
		if (r->s->tests[i]->suspicion == suspicion && test_record_has_passed(r->s->tests[i]) == has_passed)
			ARRAY_APPEND(r->tasks.v, r->tasks.n,
				     (struct task){.kind = TASK_ISOLATION, .test = r->s->tests[i]});
}

/*
 * Runs the whole package or session of each test that always fails, without any filter. Such a test may need another
 * one that the user's filter or the shard leaves out.
 */
static void try_in_suites(struct rounds *r)
{
	for (size_t i = 0; i < r->s->nbatches; i++) {
		struct batch *batch = r->s->batches[i];
		struct pass *pass = pass_like(&(struct pass){.batch = batch, .seed = r->s->seed, .unfiltered = true});

		for (size_t k = 0; k < batch->tests.n; k++) {
			const struct test_record *test = suite_record(r->s, batch->tests.v[k]);

			if (test && test->result == TEST_ALWAYS_FAILS && !test->suspicion && test->has_suite &&
			    !test->suite_tried)
				test_list_add(&pass->tests, test->listed);
		}
		add_pass(r, pass);
	}
	run_tasks(r, NO_LIMIT);
}

/*
 * Searches for the causes of failures in suite runs until `limit_ms`, first for tests that have both passed and failed.
 * Without `all`, tests that have never passed usually wait, because further suite runs may show more about them.
 */
static void isolate_suspects(struct rounds *r, bool all, int64_t limit_ms)
{
	plan_isolations(r, SUSPICION_FAILED, true);
	if (all || r->run->until_fail || r->run->max_failures)
		plan_isolations(r, SUSPICION_FAILED, false);
	plan_isolations(r, SUSPICION_ODD_CLOCK, true);
	if (all) {
		plan_isolations(r, SUSPICION_ODD_CLOCK, false);
		plan_isolations(r, SUSPICION_STUCK, true);
		plan_isolations(r, SUSPICION_STUCK, false);
		for (size_t i = 0; i < r->s->n; i++)
			if (isolation_resume(r->s->tests[i]))
				ARRAY_APPEND(r->tasks.v, r->tasks.n,
					     (struct task){.kind = TASK_ISOLATION, .test = r->s->tests[i]});
	}
	run_tasks(r, limit_ms);
}

/* ---- suite runs ---- */

static uint64_t earlier_passes(const struct suite *s, const struct listed_test *listed)
{
	const struct test_record *test = suite_record(s, listed);

	return test ? test->earlier_passes : UINT64_MAX;
}

static uint64_t least_tried(const struct suite *s, const struct pass *pass)
{
	uint64_t least = UINT64_MAX;

	for (size_t i = 0; i < pass->tests.n; i++)
		least = MIN(least, earlier_passes(s, pass->tests.v[i]));
	return least;
}

static int by_tries(const void *a, const void *b, void *s)
{
	const struct pass *x = ((const struct task *)a)->pass, *y = ((const struct task *)b)->pass;
	const uint64_t of_x = least_tried(s, x), of_y = least_tried(s, y);

	if (x->number != y->number) /* a limit may have left some batches behind */
		return x->number < y->number ? -1 : 1;
	return of_x != of_y ? (of_x > of_y) - (of_x < of_y) : strcmp(x->batch->unit->name, y->batch->unit->name);
}

/*
 * Plans the first suite run of a batch of tests. If the previous command ended during a suite run, the tests that it
 * did not reach go first, in a run of their own.
 */
static void add_first_pass(struct rounds *r, struct pass *pass)
{
	const uint64_t least = least_tried(r->s, pass);
	struct pass *first = pass_like(pass), *second = pass_like(pass);

	for (size_t i = 0; i < pass->tests.n; i++) {
		const struct test_record *test = suite_record(r->s, pass->tests.v[i]);
		const bool waits = test && !test->failed_before && test->earlier_passes > least;

		test_list_add(waits ? &second->tests : &first->tests, pass->tests.v[i]);
	}
	add_pass(r, first);
	add_pass(r, second);
	suite_release_pass(r->s, pass);
}

/*
 * Plans one suite run for each batch of tests that has had fewer than `most`, and returns whether it planned any. A
 * batch with only one test is skipped unless `also_lone` is set. A batch's later runs wait until its first has ended,
 * because they need its date and duration.
 */
static bool plan_passes(struct rounds *r, uint64_t most, bool also_lone)
{
	const size_t before = r->tasks.n;

	for (size_t i = 0; i < r->s->nbatches; i++) {
		struct batch *batch = r->s->batches[i];
		struct pass *pass;

		if (batch->passes >= MIN(most, plan_passes_allowed(r->s, batch)) ||
		    (!also_lone && batch_is_lone(r->s, batch)) || (before && !batch->epoch_s))
			continue;
		if (r->loop_end_ms && elapsed_ms(r) + batch->usual_ms > r->loop_end_ms)
			continue;
		pass = pass_next(r->s, batch, plan_end_of_loading(r->s, batch));
		if (pass && !pass->number)
			add_first_pass(r, pass);
		else
			add_pass(r, pass);
	}
	if (r->tasks.n > before)
		qsort_r(r->tasks.v + before, r->tasks.n - before, sizeof *r->tasks.v, by_tries, r->s);
	return r->tasks.n > before;
}

/*
 * Makes suite runs until each batch has had `most` or `limit_ms` is reached, and isolates failures in between. Without
 * -for a batch has one run at a time, so that what it runs does not depend on -j.
 */
static void run_passes(struct rounds *r, uint64_t most, bool also_lone, int64_t limit_ms)
{
	while (may_go_on(r) && elapsed_ms(r) < limit_ms && plan_passes(r, most, also_lone)) {
		const int64_t before_ms = elapsed_ms(r);

		while (r->run->for_s && r->tasks.n < r->run->jobs && plan_passes(r, most, also_lone))
			;
		run_tasks(r, limit_ms);
		isolate_suspects(r, false, after_ms(r, MAX(elapsed_ms(r) - before_ms, left_ms(r) / 8)));
	}
}

/* ---- the rounds ---- */

/*
 * Returns whether a second suite run of all batches would end within the budget. A test counts as passed only after a
 * second suite run or a hunt.
 */
static bool has_time_for_second_passes(const struct rounds *r)
{
	int64_t sum_ms = 0, longest_ms = 0;

	for (size_t i = 0; i < r->s->nbatches; i++) {
		sum_ms += r->s->batches[i]->usual_ms;
		longest_ms = MAX(longest_ms, r->s->batches[i]->usual_ms);
	}
	return !r->run->for_s || MAX(sum_ms / (int64_t)r->run->jobs, longest_ms) < left_ms(r);
}

/*
 * Makes suite runs for up to `ms` as a shell loop on a busy machine would, in the user's order and with the default
 * clock. In every second one, threads wake late.
 */
static void run_loop(struct rounds *r, int64_t ms)
{
	const int64_t before_ms = elapsed_ms(r);

	if (r->run->for_s && (ms <= 0 || r->loop_left_ms <= 0))
		return;
	r->loop_end_ms = r->run->for_s ? before_ms + MIN(ms, r->loop_left_ms) : 0;
	for (size_t i = 0; i < r->s->nbatches; i++)
		pass_set_loop(r->s->batches[i], r->loop);
	run_passes(r, UINT64_MAX, true, r->loop_end_ms ?: NO_LIMIT);
	for (size_t i = 0; i < r->s->nbatches; i++)
		pass_set_loop(r->s->batches[i], NULL);
	r->loop_end_ms = 0;
	r->loop_left_ms -= elapsed_ms(r) - before_ms;
}

static void first_round(struct rounds *r)
{
	/* Make a plain run of each batch, and begin the loop. */
	if (!r->s->limits.failed_natively)
		run_passes(r, 1, false, NO_LIMIT);
	r->loop_left_ms = r->run->for_s * 1000 / LOOP_SHARE - elapsed_ms(r);
	run_loop(r, r->run->max_runs ? r->loop_left_ms : OPENING_MAX_MS);
	/* Hunt the tests that suite runs do not search well enough. */
	plan_first_hunts(&r->tasks, r->s, CLAIM_NEEDED);
	r->estimates = true;
	run_tasks(r, NO_LIMIT);
	r->estimates = false;
	/* Reserve half of the remaining time for hunts, and then make the opening suite runs. */
	r->owed_ms = (left_ms(r) - MAX(r->loop_left_ms, (int64_t)0)) / 2;
	if (!has_time_for_second_passes(r)) {
		plan_first_hunts(&r->tasks, r->s, CLAIM_SUSPECT);
		run_tasks(r, after_ms(r, r->owed_ms));
	}
	run_passes(r, 2, false, NO_LIMIT);
	if (!r->run->for_s || spare_ms(r) > 0)
		run_passes(r, OPENING_PASSES, false, after_ms(r, MIN(spare_ms(r), left_ms(r) / 2)));
}

static int64_t pass_share(const struct suite *s)
{
	for (size_t i = 0; i < s->nbatches; i++)
		if (!batch_is_lone(s, s->batches[i]))
			return PASS_SHARE;
	return LONE_PASS_SHARE;
}

/*
 * Repeats the hunts whose first run was stopped for being too slow. Returns how many milliseconds the other work of
 * this round of the search gets. If a test needs yet another retry, it may never end, so that work gets as much time as
 * the retries took.
 */
static int64_t retry(struct rounds *r)
{
	const int64_t before_ms = elapsed_ms(r);
	bool remain;

	plan_retries(&r->tasks, r->s, left_ms(r));
	run_tasks(r, NO_LIMIT);
	plan_retries(&r->tasks, r->s, left_ms(r));
	remain = r->tasks.n;
	r->tasks.n = 0;
	return MIN(MAX(remain ? elapsed_ms(r) - before_ms : GROWTH * elapsed_ms(r), (int64_t)100), left_ms(r));
}

static void later_round(struct rounds *r)
{
	int64_t round_ms, end_ms, loop_ms, first_hunts_end_ms;

	/* Resolve the failures and abandoned runs so far. */
	isolate_suspects(r, true, after_ms(r, MIN(MAX(spare_ms(r), left_ms(r) / 8), left_ms(r) / 2)));
	try_in_suites(r);
	round_ms = retry(r);
	end_ms = elapsed_ms(r) + round_ms;
	loop_ms = r->run->max_runs ? 0 : MAX(MIN(round_ms / LOOP_SHARE, r->loop_left_ms), (int64_t)0);
	/* Make further suite runs. */
	if (!r->run->for_s || spare_ms(r) > 0)
		run_passes(r, UINT64_MAX, true, after_ms(r, MIN(spare_ms(r), round_ms / pass_share(r->s))));
	/* Hunt the tests that have had no hunt, and then share the rest of the round among the others. */
	for (size_t i = 0; i < r->s->nbatches; i++)
		suite_group_parallel(r->s, r->s->batches[i]);
	first_hunts_end_ms = after_ms(r, round_ms / 2);
	plan_first_hunts(&r->tasks, r->s, CLAIM_SUSPECT);
	run_tasks(r, first_hunts_end_ms);
	plan_first_hunts(&r->tasks, r->s, CLAIM_POSSIBLE);
	run_tasks(r, MIN(first_hunts_end_ms, has_suspects(r->s) ? after_ms(r, round_ms / 4) : NO_LIMIT));
	plan_later_hunts(&r->tasks, r->s, MAX(end_ms - loop_ms - elapsed_ms(r), round_ms / 4), left_ms(r));
	run_tasks(r, NO_LIMIT);
	if (loop_ms > 0)
		run_loop(r, loop_ms);
}

void rounds_run(struct suite *s)
{
	struct rounds r = {.s = s, .run = &s->o->run, .started_ms = sweep_now_ms()};

	r.loop = noise_for_loop(s->o);
	sweep_hold_interrupts(&r.awaited, &r.old_mask);
	sigaddset(&r.awaited, SIGCHLD);
	sigprocmask(SIG_BLOCK, &r.awaited, NULL);
	first_round(&r);
	for (uint64_t before = 0; may_go_on(&r) && r.finished > before;) {
		before = r.finished;
		later_round(&r);
		if (r.finished == before && r.owed_ms > 0) { /* no hunt can use that time */
			r.owed_ms = 0;
			later_round(&r);
		}
	}
	/*
	 * Allow overtime for isolations. Otherwise a failure in the last suite run would have no cause, and no run
	 * directory if that run was cut short.
	 */
	r.overtime = true;
	isolate_suspects(&r, false, after_ms(&r, r.run->for_s * 1000 / OVERTIME_SHARE));
	tasks_end();
	plan_mark_unhunted(s);
	sigprocmask(SIG_SETMASK, &r.old_mask, NULL);
	s->en->tally.elapsed_ms = elapsed_ms(&r);
	free(r.tasks.v);
	json_decref(r.loop);
}
