#include "search/flaky/rounds.h"

#include "base/array.h"
#include "base/duration.h"
#include "base/mem.h"
#include "engine/report/text/status_line.h"
#include "search/flaky/suite_report.h"
#include "search/flaky/test_hunt.h"
#include "search/flaky/test_journal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
	FIRST_RUNS = 5,   /* the plain run, a thread profile, two runs that use it, and the first stall */
	HURRIED_RUNS = 2, /* if the budget would not reach every test otherwise */
	LATER_RUNS = 8,   /* at least, because each hunt repeats the plain run and the profile */
	GROWTH = 3,       /* a round gets this many times what all earlier ones took */
	PATIENCE_AT_LEAST_MS = 2000,
	PATIENCE_RUNS = 10, /* a run may take this many times as long as usual */
	ESTIMATE_AFTER_TESTS = 3,
	ESTIMATE_AFTER_MS = 5000,
	POLL_NS = 250000000,
};

struct rounds {
	struct engine *en;
	struct hunt_options *o;
	struct test_record *tests;
	size_t n;
	int64_t *credit_us; /* for each test: what rounds have given it, and no hunt has used */

	struct test_hunt *hunts; /* of this round, in the order in which they start */
	size_t nhunts, started, running;
	unsigned number;
	bool estimated, hurried;
	int64_t started_ms;
	sigset_t awaited, old_mask;
};

static int64_t elapsed_ms(const struct rounds *r)
{
	return sweep_now_ms() - r->started_ms;
}

/* Only with -for. */
static int64_t left_ms(const struct rounds *r)
{
	return r->o->run.for_s * 1000 - elapsed_ms(r);
}

static size_t count_failing(const struct rounds *r)
{
	size_t n = 0;

	for (size_t i = 0; i < r->n; i++)
		n += r->tests[i].result == TEST_FLAKY || r->tests[i].result == TEST_ALWAYS_FAILS;
	return n;
}

static bool may_go_on(const struct rounds *r)
{
	const struct run_options *run = &r->o->run;
	const uint64_t most = run->until_fail ? 1 : run->max_failures;
	struct tally *tally = &r->en->tally;

	tally->time_over |= run->for_s && left_ms(r) <= 0;
	tally->enough = most && count_failing(r) >= most;
	return !tally->signal && !*r->en->e.msg && !tally->time_over && !tally->enough && !tally->found;
}

/* ---- planning ---- */

static void plan_hunt(struct rounds *r, struct test_record *test, uint64_t runs)
{
	const uint64_t most = r->o->run.max_runs;

	ARRAY_APPEND(r->hunts, r->nhunts,
		     (struct test_hunt){.test = test, .runs = most ? MIN(runs, most - test->runs) : runs});
}

static void plan_first_round(struct rounds *r)
{
	const uint64_t most = r->o->run.max_runs;
	const bool rest_is_no_hunt = most && most < FIRST_RUNS + HURRIED_RUNS;

	for (size_t i = 0; i < r->n; i++)
		if (!r->tests[i].finished)
			plan_hunt(r, &r->tests[i], rest_is_no_hunt ? most : FIRST_RUNS);
}

static void plan_suite_runs(struct rounds *r)
{
	for (struct test_record *test = r->tests; test < r->tests + r->n; test++)
		if (test->result == TEST_ALWAYS_FAILS && !test->suite_tried && test->listed->suite.n &&
		    test->listed->passed)
			ARRAY_APPEND(r->hunts, r->nhunts,
				     (struct test_hunt){.test = test, .in_suite = true, .runs = 1});
}

static bool has_runs_left(const struct rounds *r, const struct test_record *test)
{
	return !test->finished && (!r->o->run.max_runs || test->runs + HURRIED_RUNS <= r->o->run.max_runs);
}

/* Whether the test has no result because a run was abandoned. */
static bool was_put_off(const struct test_record *test)
{
	return test->result == TEST_NOT_REACHED && test->abandoned_ms;
}

static bool awaits_retry(const struct rounds *r, const struct test_record *test)
{
	return was_put_off(test) && has_runs_left(r, test) && left_ms(r) > test->abandoned_ms;
}

static void plan_retries(struct rounds *r)
{
	for (struct test_record *test = r->tests; test < r->tests + r->n; test++)
		if (awaits_retry(r, test))
			plan_hunt(r, test, FIRST_RUNS);
}

static int64_t cost_us(const struct test_record *test, uint64_t runs)
{
	const int64_t opening_us = test->opening_us ? test->opening_us : TEST_OPENING_RUNS * test->run_us;

	return opening_us + MAX((int64_t)runs - TEST_OPENING_RUNS, (int64_t)0) * test->run_us;
}

/* Its share of a round's time, so a cheap test gets more runs than an expensive one. 0: it gets no further hunt. */
static int64_t weight(const struct rounds *r, const struct test_record *test, int64_t left_us)
{
	if (!has_runs_left(r, test) || !test->run_us || was_put_off(test) || cost_us(test, HURRIED_RUNS + 1) > left_us)
		return 0;
	return (1 + test->has_threads + 12 * test->has_conflicts + 2 * test->has_timers) * (test->learns ? 2 : 1);
}

/* Returns false if no test can use more time. An expensive test saves its shares until they pay for a hunt. */
static bool share_time(struct rounds *r, int64_t round_us, int64_t left_us)
{
	int64_t total = 0;

	for (size_t i = 0; i < r->n; i++)
		total += weight(r, &r->tests[i], left_us);
	for (size_t i = 0; total && i < r->n; i++) {
		struct test_record *test = &r->tests[i];
		const int64_t share = weight(r, test, left_us);

		if (!share)
			continue;
		r->credit_us[i] += MAX(round_us / total, 1) * share;
		if (r->credit_us[i] < MIN(MAX(cost_us(test, LATER_RUNS), 2 * test->opening_us), left_us))
			continue;
		plan_hunt(r, test, TEST_OPENING_RUNS + (uint64_t)((r->credit_us[i] - cost_us(test, 0)) / test->run_us));
		r->credit_us[i] = 0;
	}
	return total > 0;
}

/* A test that awaits another retry may never end, so the other tests get as much time as the last retries took. */
static int64_t round_ms(const struct rounds *r, int64_t retries_ms)
{
	for (size_t i = 0; i < r->n; i++)
		if (awaits_retry(r, &r->tests[i]))
			return MAX(retries_ms, 100);
	return GROWTH * MAX(elapsed_ms(r), 100);
}

/* Without -for, the runs must not depend on the time that earlier ones took. */
static void plan_later_round(struct rounds *r, int64_t retries_ms)
{
	const int64_t left_us = left_ms(r) * 1000;
	const int64_t round_us = MIN(left_us, round_ms(r, retries_ms) * 1000) * (int64_t)r->o->run.jobs;

	if (r->o->run.for_s) {
		while (!r->nhunts && share_time(r, round_us, left_us))
			;
		return;
	}
	for (size_t i = 0; r->number == 1 && i < r->n; i++)
		if (weight(r, &r->tests[i], INT64_MAX))
			plan_hunt(r, &r->tests[i], UINT64_MAX);
}

/* ---- running ---- */

/* Later runs may cost far more than the first ones, and must not take the time of the other tests. */
static int64_t time_limit_s(const struct rounds *r, const struct test_hunt *h)
{
	const int64_t left = left_ms(r), planned = cost_us(h->test, h->runs) / 1000;

	if (!r->o->run.for_s)
		return 0;
	return MAX((h->test->hunts && !was_put_off(h->test) ? MIN(left, MAX(2 * planned, left / 4)) : left) + 999,
		   1000) /
	       1000;
}

static int64_t usual_us(const struct test_record *test)
{
	return cost_us(test, FIRST_RUNS) / FIRST_RUNS;
}

/* The longest abandoned run in the test's file, while none of its tests has a result: loading it may take that long. */
static int64_t abandoned_loading_ms(const struct rounds *r, const struct listed_test *of)
{
	int64_t ms = 0;

	for (const struct test_record *test = r->tests; of->loads && test < r->tests + r->n; test++) {
		if (!test->listed->loads || strcmp(test->listed->loads, of->loads) != 0)
			continue;
		if (test->runs && test->result != TEST_NOT_REACHED)
			return 0;
		ms = MAX(ms, test->abandoned_ms);
	}
	return ms;
}

/*
 * A test with very long runs must not keep the others waiting. It gets its share of the budget, or a multiple of what
 * runs usually take. That doubles each time, until -timeout gives a verdict. While no test has had a run, they may all
 * be that slow.
 */
static int64_t patience_ms(const struct rounds *r, const struct test_hunt *h)
{
	const struct run_options *run = &r->o->run;
	int64_t ms = MAX(run->for_s * 1000 * (int64_t)run->jobs / (int64_t)r->n, (int64_t)PATIENCE_AT_LEAST_MS);
	int64_t measured = 0, sum_us = 0, abandoned_ms = 0;

	for (const struct test_record *test = r->tests; test < r->tests + r->n; test++) {
		measured += test->runs > 0;
		sum_us += test->runs ? usual_us(test) : 0;
		abandoned_ms = MAX(abandoned_ms, test->abandoned_ms);
	}
	if (h->test->runs && !was_put_off(h->test))
		ms = MAX(ms, PATIENCE_RUNS * usual_us(h->test) / 1000);
	else
		ms = MAX(ms, measured ? PATIENCE_RUNS * sum_us / measured / 1000 : 2 * abandoned_ms);
	ms = MAX(ms, 2 * MAX(h->test->abandoned_ms, abandoned_loading_ms(r, h->test->listed)));
	if (was_put_off(h->test))
		ms = MIN(ms, MAX(left_ms(r), h->test->abandoned_ms));
	return run->for_s && r->n > 1 && !h->in_suite && ms < run->cfg.timeout_s * 1000 ? ms : 0;
}

static void start_next(struct rounds *r)
{
	struct test_hunt *h = &r->hunts[r->started++];
	const bool is_first = !h->test->hunts || was_put_off(h->test);

	if (was_put_off(h->test) && !awaits_retry(r, h->test)) /* earlier retries have taken its time */
		return;
	if (r->hurried && is_first)
		h->runs = MIN(h->runs, (uint64_t)HURRIED_RUNS);
	h->jobs = r->nhunts == 1 ? r->o->run.jobs : 1;
	/* A find beyond -max-stall is only listed. It must not delay the first round, and one is enough. */
	h->skips_long_stalls = (is_first && r->o->run.for_s) || test_record_has_tolerated(h->test);
	h->for_s = time_limit_s(r, h);
	h->patience_ms = patience_ms(r, h);
	r->running += test_hunt_start(h, r->o, &r->old_mask, &r->en->e) == 0;
}

static void estimate(struct rounds *r)
{
	const size_t done = r->started - r->running;
	const int64_t budget_s = r->o->run.for_s;
	int64_t needed_s;
	char text[32];

	if (r->estimated || done == r->nhunts || (done < ESTIMATE_AFTER_TESTS && elapsed_ms(r) < ESTIMATE_AFTER_MS))
		return;
	needed_s = elapsed_ms(r) * (int64_t)r->nhunts / (int64_t)done / 1000 + 1;
	r->estimated = true;
	r->hurried = budget_s && needed_s > budget_s;
	duration_print(needed_s * 1000000000, text, sizeof text);
	reporter_say(&r->en->reporter, "a first round of all tests will take about %s%s\n", text,
		     r->hurried ? ", which exceeds the budget; raise -for or -j" : "");
}

static void signal_hunts(const struct rounds *r, int sig)
{
	for (size_t i = 0; i < r->started; i++)
		if (r->hunts[i].pid)
			kill(r->hunts[i].pid, sig);
}

static void reap(struct rounds *r)
{
	struct tally *tally = &r->en->tally;

	for (struct test_hunt *h = r->hunts; h < r->hunts + r->started; h++) {
		const enum test_result before = h->test->result;
		int status;

		if (!h->pid || !test_hunt_has_ended(h, &status))
			continue;
		test_hunt_finish(h, status, tally->signal || tally->found);
		if (h->test->result == TEST_NOT_REACHED && !h->test->reason.len && !tally->found)
			buf_addf(&h->test->reason, "its %s run had not ended after %.1fs",
				 h->test->runs ? "second" : "first", (double)h->test->ms / 1000);
		test_journal_add(r->en, h->test);
		r->running--;
		if (h->test->result != before)
			suite_report_news(&r->en->reporter, h->test);
		if (h->test->matched && !tally->found) {
			tally->found = true;
			signal_hunts(r, SIGTERM);
		}
		if (!r->number && !h->in_suite)
			estimate(r);
	}
}

static void await_news(struct rounds *r)
{
	const int sig = sigtimedwait(&r->awaited, NULL, &(struct timespec){.tv_nsec = POLL_NS});

	if (sig > 0 && sig != SIGCHLD) {
		signal_hunts(r, r->en->tally.signal ? SIGKILL : SIGTERM);
		r->en->tally.signal = sig;
	}
	reap(r);
	status_line_show(r->o->run.for_s ? MAX(left_ms(r), 0) : -1, "round %u: %zu of %zu tests  %zu failing",
			 r->number + 1, r->started - r->running, r->nhunts, count_failing(r));
}

/* Returns whether the round had any hunt. */
static bool run_round(struct rounds *r)
{
	const bool planned = r->nhunts > 0;

	for (;;) {
		while (r->started < r->nhunts && r->running < r->o->run.jobs && may_go_on(r))
			start_next(r);
		if (!r->running)
			break;
		await_news(r);
	}
	r->nhunts = r->started = 0;
	return planned;
}

/* The same for the hunts that give tests their first result. One that always fails is then tried in its suite. */
static bool run_first_hunts(struct rounds *r)
{
	if (!run_round(r))
		return false;
	plan_suite_runs(r);
	run_round(r);
	return true;
}

void rounds_run(struct engine *en, struct hunt_options *o, struct test_record *tests, size_t n)
{
	static const int signals[] = {SIGCHLD, SIGINT, SIGTERM, SIGHUP};
	struct rounds r = {.en = en, .o = o, .tests = tests, .n = n, .started_ms = sweep_now_ms()};

	r.credit_us = xnewn(int64_t, n + 1);
	sigemptyset(&r.awaited);
	for (size_t i = 0; i < ARRAY_LEN(signals); i++)
		sigaddset(&r.awaited, signals[i]);
	sigprocmask(SIG_BLOCK, &r.awaited, &r.old_mask);
	plan_first_round(&r);
	run_first_hunts(&r);
	for (r.number = 1; may_go_on(&r); r.number++) {
		const int64_t before_ms = elapsed_ms(&r);
		bool retried;

		plan_retries(&r);
		retried = run_first_hunts(&r);
		plan_later_round(&r, elapsed_ms(&r) - before_ms);
		if (!run_round(&r) && !retried)
			break;
	}
	test_hunts_end();
	sigprocmask(SIG_SETMASK, &r.old_mask, NULL);
	en->tally.elapsed_ms = elapsed_ms(&r);
	free(r.credit_us);
	free(r.hunts);
}
