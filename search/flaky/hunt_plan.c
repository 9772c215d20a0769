#include "search/flaky/hunt_plan.h"

#include "base/array.h"
#include "base/mem.h"
#include "search/flaky/failed/reproduction.h"
#include "search/flaky/run_events.h"
#include "search/flaky/runners/runner.h"

#include <stdlib.h>
#include <string.h>

enum {
	FIRST_RUNS = 5,                /* the plain run, a thread profile, two runs that use it, and the first stall */
	LATER_RUNS = 8,                /* the minimum, because each hunt repeats the plain run and the profile */
	LONE_RUNS = 64,                /* the first hunt of a test that is alone in its batch */
	PASS_SHARE = 3,                /* suite runs get 1/N of -runs */
	REPORTED_SHARE = 3,            /* the first hunt of a test named by -failed gets 1/N of -for or -runs */
	UNTIL_ITS_TIME_ENDS = 1000000, /* a number of runs so large that only the time limit ends the hunt */
	PASSES_PER_HASH_SEED = 5,      /* suite runs that share one loading, if no hunt tries other hash seeds */
	PATIENCE_AT_LEAST_MS = 2000,
	PATIENCE_RUNS = 10, /* a run may take this many times as long as usual */
};

/*
 * Returns whether all of -runs goes to suite runs of this batch of tests, which leaves none for hunts of single tests.
 * With -for, these tests would get no hunts either.
 */
static bool has_only_passes(const struct suite *s, const struct batch *batch)
{
	return s->o->run.max_runs && batch->shares_loading && !batch->wants_hunts && !batch_is_lone(s, batch);
}

/*
 * Returns how many suite runs with a varied order and clock the batch may have. It gets none with faults or
 * -until-output, because suite runs inject no faults and do not stop at a line of output.
 */
static uint64_t varied_passes(const struct suite *s, const struct batch *batch)
{
	const struct run_options *run = &s->o->run;

	if (!batch || run->cfg.until_output || options_ask_for_faults(run))
		return 0;
	if (!run->max_runs)
		return UINT64_MAX;
	if (has_only_passes(s, batch))
		return run->max_runs;
	if (batch_is_lone(s, batch))
		return run->max_runs > FIRST_RUNS + LATER_RUNS ? run->max_runs / PASS_SHARE : 0;
	return run->max_runs < 2 + HURRIED_RUNS ? run->max_runs : MAX(run->max_runs / PASS_SHARE, (uint64_t)2);
}

/*
 * Returns how many suite runs the batch may have that keep the user's order and the default clock, and only make
 * threads wake up late. With a small -runs, enough are left for a first hunt. A batch without threads or timers gets
 * none, because nothing in it can wake late.
 */
static uint64_t loop_passes(const struct suite *s, const struct batch *batch)
{
	const uint64_t runs = s->o->run.max_runs, varied = varied_passes(s, batch), left = runs - MIN(varied, runs);
	const uint64_t kept = FIRST_RUNS + (batch_is_lone(s, batch) ? LATER_RUNS : 0);

	if (!varied || !batch->wants_hunts || batch->unit->runner->hunts_first)
		return 0;
	if (!runs)
		return UINT64_MAX - 1;
	return left <= HURRIED_RUNS ? left : MIN(left > kept ? left - kept : 1, runs / PASS_SHARE);
}

uint64_t plan_passes_allowed(const struct suite *s, const struct batch *batch)
{
	return batch && batch->loop ? MIN(varied_passes(s, batch), (uint64_t)1) + loop_passes(s, batch)
				    : varied_passes(s, batch);
}

uint64_t plan_end_of_loading(const struct suite *s, const struct batch *batch)
{
	return MIN(plan_passes_allowed(s, batch),
		   has_only_passes(s, batch) ? batch->passes + PASSES_PER_HASH_SEED : UINT64_MAX);
}

/* Returns how many runs of -runs remain for the test's hunts, after reserving its future suite runs. */
static uint64_t runs_left(const struct suite *s, const struct test_record *test)
{
	const uint64_t most = s->o->run.max_runs, passes = plan_passes_allowed(s, test->batch);
	uint64_t taken = test->tally.done;

	if (!most)
		return UINT64_MAX;
	if (passes && !test->leaves_passes && test_record_is_open(test))
		taken += passes - MIN(test->batch->passes, passes);
	return most - MIN(taken, most);
}

static bool is_huntable_whole(const struct test_record *test)
{
	for (size_t i = 0; i < test->nsubtests; i++)
		if ((test->subtests[i]->result < TEST_NOT_REACHED && !test_record_is_open(test->subtests[i])) ||
		    test->subtests[i]->abandoned_ms)
			return false;
	return !test->unhuntable;
}

/*
 * Returns whether the test needs a hunt of its own. One hunt covers all subtests of a test until one of them fails;
 * then the subtests are hunted separately.
 */
static bool is_hunted_itself(const struct test_record *test)
{
	return test_record_wants_hunt(test) && is_huntable_whole(test) &&
	       !(test->parent && is_huntable_whole(test->parent));
}

static bool may_hunt(const struct suite *s, const struct test_record *test)
{
	return is_hunted_itself(test) && runs_left(s, test) >= HURRIED_RUNS;
}

static bool needs_hunt(const struct suite *s, const struct test_record *test)
{
	return test->leaves_passes || test->failed_before || !plan_passes_allowed(s, test->batch) ||
	       batch_is_lone(s, test->batch) || test->batch->unit->runner->hunts_first;
}

static unsigned activities_of(const struct test_record *test)
{
	return test->activities | (test->has_timers ? ACTIVITY_TIMERS : 0);
}

bool plan_is_suspect(const struct test_record *test)
{
	return (activities_of(test) || test->is_group) && is_hunted_itself(test);
}

static bool is_only_possible(const struct test_record *test)
{
	return test->result == TEST_FLAKY && test->likelihood == LIKELIHOOD_POSSIBLE;
}

/*
 * Returns whether the test has no other test in its suite runs, and competes with no other test for time. Without -for,
 * the second condition is ignored, so that sharding does not change the answer.
 */
static bool is_on_its_own(const struct suite *s, const struct test_record *test)
{
	return (s->n == 1 || !s->o->run.for_s) && test->batch && batch_is_lone(s, test->batch);
}

static bool awaits_first_hunt(const struct suite *s, const struct test_record *test)
{
	return !test->hunts && !test->abandoned_ms && may_hunt(s, test);
}

void plan_mark_unhunted(const struct suite *s)
{
	for (size_t i = 0; i < s->n; i++) {
		struct test_record *test = s->tests[i];
		const struct test_record *hunted = test->parent && !is_hunted_itself(test) ? test->parent : test;

		if (hunted->was_hunted || !is_hunted_itself(hunted))
			continue;
		test->lacks_hunt = plan_is_suspect(hunted);
		test->may_lack_hunt = !test->lacks_hunt && hunted->has_threads;
	}
}

/*
 * Returns how much the test needs a hunt. With -for, a test that uses no threads, timers, sockets or processes gets
 * CLAIM_NONE, because suite runs vary its random numbers and clock more cheaply.
 */
static enum claim claim_of(const struct suite *s, const struct test_record *test)
{
	if (needs_hunt(s, test))
		return CLAIM_NEEDED;
	if (plan_is_suspect(test) || test->finds.n)
		return CLAIM_SUSPECT;
	return test->has_threads || !s->o->run.for_s ? CLAIM_POSSIBLE : CLAIM_NONE;
}

/*
 * Returns whether, with -for, a test that clearly needs a hunt (at least CLAIM_SUSPECT) still awaits its first one. The
 * test `except`, which may be NULL, is ignored.
 */
static bool suspects_wait(const struct suite *s, const struct test_record *except)
{
	for (size_t i = 0; s->o->run.for_s && i < s->n; i++)
		if (s->tests[i] != except && awaits_first_hunt(s, s->tests[i]) &&
		    claim_of(s, s->tests[i]) >= CLAIM_SUSPECT)
			return true;
	return false;
}

static void add_hunt(struct tasks *out, const struct suite *s, struct test_record *test, uint64_t runs)
{
	const uint64_t left = runs_left(s, test);

	ARRAY_APPEND(out->v, out->n, (struct task){.test = test, .runs = left - HURRIED_RUNS < runs ? left : runs});
}

static int by_promise(const void *a, const void *b)
{
	const struct test_record *x = ((const struct task *)a)->test, *y = ((const struct task *)b)->test;
	const bool x_first = x->finds.n || x->failed_before || x->is_group;
	const bool y_first = y->finds.n || y->failed_before || y->is_group;

	if (is_only_possible(x) != is_only_possible(y))
		return is_only_possible(x) - is_only_possible(y);
	if (x_first != y_first)
		return y_first - x_first;
	if (x->earlier_hunts != y->earlier_hunts)
		return x->earlier_hunts < y->earlier_hunts ? -1 : 1;
	if (activities_of(x) != activities_of(y))
		return activities_of(x) > activities_of(y) ? -1 : 1;
	if (x->turns != y->turns)
		return x->turns > y->turns ? -1 : 1;
	return strcmp(x->listed->name, y->listed->name);
}

/*
 * Returns the number of runs of the test's first hunt. A test named by -failed gets many, because its failure is known
 * to exist, and each further hunt would begin by repeating the undisturbed run and the thread profile.
 */
static uint64_t first_runs(const struct suite *s, const struct test_record *test)
{
	if (!reproduction_is_sought(test))
		return is_on_its_own(s, test) ? LONE_RUNS : FIRST_RUNS;
	return s->o->run.for_s && !s->o->run.max_runs ? UNTIL_ITS_TIME_ENDS
						      : MAX(s->o->run.max_runs / REPORTED_SHARE, (uint64_t)FIRST_RUNS);
}

void plan_first_hunts(struct tasks *out, const struct suite *s, enum claim least)
{
	for (size_t i = 0; i < s->n; i++) {
		struct test_record *test = s->tests[i];

		if (awaits_first_hunt(s, test) && claim_of(s, test) >= least)
			add_hunt(out, s, test, first_runs(s, test));
	}
	if (out->n)
		qsort(out->v, out->n, sizeof *out->v, by_promise);
}

void plan_retries(struct tasks *out, const struct suite *s, int64_t left_ms)
{
	for (size_t i = 0; i < s->n; i++)
		if (s->tests[i]->abandoned_ms && left_ms > s->tests[i]->abandoned_ms && may_hunt(s, s->tests[i]))
			add_hunt(out, s, s->tests[i], FIRST_RUNS);
}

static int64_t cost_us(const struct test_record *test, uint64_t runs)
{
	const int64_t opening_us = test->opening_us ? test->opening_us : TEST_OPENING_RUNS * test->run_us;

	return opening_us + MAX((int64_t)runs - TEST_OPENING_RUNS, (int64_t)0) * test->run_us;
}

/*
 * Returns the weight by which the test shares in the time for further hunts, or 0 if it gets none. Because time is
 * shared, and not runs, a cheap test gets more runs than an expensive one.
 */
static int64_t hunt_weight(const struct suite *s, const struct test_record *test, int64_t left_us)
{
	if (!test->run_us || test->abandoned_ms || !may_hunt(s, test) || cost_us(test, HURRIED_RUNS + 1) > left_us)
		return 0;
	if (is_only_possible(test) && suspects_wait(s, NULL))
		return 0;
	return (1 + test->has_threads + 4 * (test->activities != 0) + 12 * (test->has_conflicts || test->unisolated) +
		2 * test->has_timers) *
	       (test->learns ? 2 : 1);
}

/*
 * Adds each test's share of `round_us` to its saved-up time (credit_us), and appends a hunt for each test that now has
 * enough for one. An expensive test thus saves over several calls. Returns false if no test can use more time.
 */
static bool share_time(struct tasks *out, const struct suite *s, int64_t round_us, int64_t left_us)
{
	int64_t total = 0;

	for (size_t i = 0; i < s->n; i++)
		total += hunt_weight(s, s->tests[i], left_us);
	for (size_t i = 0; total && i < s->n; i++) {
		struct test_record *test = s->tests[i];
		const int64_t share = hunt_weight(s, test, left_us);

		if (!share)
			continue;
		test->credit_us += MAX(round_us / total, 1) * share;
		if (test->credit_us < MIN(MAX(cost_us(test, LATER_RUNS), 2 * test->opening_us), left_us))
			continue;
		add_hunt(out, s, test,
			 TEST_OPENING_RUNS + (uint64_t)((test->credit_us - cost_us(test, 0)) / test->run_us));
		test->credit_us = 0;
	}
	return total > 0;
}

/*
 * Plans further hunts for the tests that have had one. Without -for, the number of their runs must not depend on how
 * long earlier runs took.
 */
void plan_later_hunts(struct tasks *out, const struct suite *s, int64_t round_ms, int64_t left_ms)
{
	const int64_t round_us = MAX(MIN(left_ms, round_ms), (int64_t)1) * 1000 * (int64_t)s->o->run.jobs;

	while (s->o->run.for_s && !out->n && share_time(out, s, round_us, left_ms * 1000))
		;
	for (size_t i = 0; !s->o->run.for_s && i < s->n; i++)
		if (s->tests[i]->hunts == 1 && hunt_weight(s, s->tests[i], INT64_MAX))
			add_hunt(out, s, s->tests[i], UINT64_MAX);
}

/*
 * Returns the duration of the longest run that was stopped for being too slow, among the tests in the same file as
 * `of`. Loading that file may take so long. Returns 0 once one of those tests has finished a hunt.
 */
static int64_t abandoned_loading_ms(const struct suite *s, const struct listed_test *of)
{
	int64_t ms = 0;

	for (size_t i = 0; of->loads && i < s->n; i++) {
		const struct test_record *test = s->tests[i];

		if (!test->listed->loads || strcmp(test->listed->loads, of->loads) != 0)
			continue;
		if (test->hunts)
			return 0;
		ms = MAX(ms, test->abandoned_ms);
	}
	return ms;
}

/*
 * Returns after how many milliseconds the test's first run is stopped without a verdict, or 0 if only -timeout limits
 * it. A test with very long runs must not keep the others waiting, so it gets its share of the budget, or a multiple of
 * the usual duration of a run. The limit doubles with each retry, until -timeout gives a verdict. While no test has
 * finished a hunt, it doubles for all tests, because all may be that slow.
 */
static int64_t patience_ms(const struct suite *s, const struct test_record *of, int64_t left_ms)
{
	const struct run_options *run = &s->o->run;
	int64_t ms = MAX(run->for_s * 1000 * (int64_t)run->jobs / (int64_t)s->n, (int64_t)PATIENCE_AT_LEAST_MS);
	int64_t measured = 0, sum_us = 0, abandoned_ms = 0;

	for (size_t i = 0; i < s->n; i++) {
		measured += s->tests[i]->hunts > 0;
		sum_us += cost_us(s->tests[i], FIRST_RUNS) / FIRST_RUNS;
		abandoned_ms = MAX(abandoned_ms, s->tests[i]->abandoned_ms);
	}
	ms = MAX(ms, measured ? PATIENCE_RUNS * sum_us / measured / 1000 : 2 * abandoned_ms);
	ms = MAX(ms, 2 * MAX(of->abandoned_ms, abandoned_loading_ms(s, of->listed)));
	if (of->abandoned_ms)
		ms = MIN(ms, MAX(left_ms, of->abandoned_ms));
	return s->n > 1 && ms < run->cfg.timeout_s * 1000 ? ms : 0;
}

static int64_t count_hunted(const struct suite *s)
{
	int64_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		n += !s->tests[i]->parent && test_record_wants_hunt(s->tests[i]) &&
		     claim_of(s, s->tests[i]) != CLAIM_NONE;
	return MAX(n, (int64_t)1);
}

/*
 * Returns which test and source line the hunt's walk should concentrate on. The walk delays the test at each of its
 * lines in turn. With a corpus, successive commands normally continue one walk. For a failure named by -failed, each
 * command begins a new one.
 */
static struct walk_aim aim_of(const struct test_record *test)
{
	const struct test_record *top = test->parent ?: test;
	const struct failure_report *report = reproduction_report(test);

	return (struct walk_aim){.test = top->listed->id ?: "",
				 .source = report ? report->source : NULL,
				 .path = report ? report->path : NULL,
				 .line = report ? report->line : 0,
				 .series = report ? top->earlier_hunts + 1 : 0};
}

bool plan_limit_hunt(struct task *h, const struct suite *s, int64_t left_ms)
{
	const struct run_options *run = &s->o->run;
	const struct test_record *test = h->test;
	const bool may_be_only_hunt = run->max_runs && is_on_its_own(s, test);
	int64_t ms;

	/* A first hunt has few stalls, so it leaves the long ones to the next hunt, if -runs allows one. */
	h->likely = test_record_likely_search(
		test, !test->hunts && runs_left(s, test) >= MIN(h->runs, (uint64_t)FIRST_RUNS) + FIRST_RUNS);
	h->aim = aim_of(test);
	h->seed = test_record_seed(test, s->seed);
	h->ends_at_failure = !test->hunts && is_on_its_own(s, test);
	h->likely.suspects_wait = suspects_wait(s, test);
	/* Skip stalls beyond -max-stall in the first round, or once one has been found. Such a find is only listed. */
	h->skips_long_stalls = (!test->hunts && run->for_s && !may_be_only_hunt) || test_record_has_tolerated(test);
	if (!run->for_s)
		return true;
	/* Later runs may cost far more than the first ones, and must not take the time of the other tests. */
	ms = test->hunts ? MIN(left_ms, MAX(2 * cost_us(test, h->runs) / 1000, left_ms / 4)) : left_ms;
	if (!test->hunts && test->searched)
		ms = MIN(ms, run->for_s * 1000 / 8);
	if (h->likely.report || h->ends_at_failure) { /* explaining this failure is the command's purpose */
		const int64_t own_ms = run->for_s * 1000 * MIN((int64_t)run->jobs, count_hunted(s)) / count_hunted(s);

		h->search_ms = test->hunts ? ms : MIN(own_ms / REPORTED_SHARE, left_ms);
		if (h->likely.report && !test->hunts && !run->max_runs)
			h->search_ms = MIN(h->search_ms, (int64_t)OPENING_MAX_MS);
		ms = left_ms;
	}
	h->for_s = MAX((ms + 999) / 1000, (int64_t)1);
	h->series_s = run->for_s * (int64_t)run->jobs / count_hunted(s);
	h->patience_ms = test->tally.done || test->is_group ? 0 : patience_ms(s, test, left_ms);
	return left_ms > test->abandoned_ms;
}
