/*
 * explain() first runs the failed test alone, with the default clock and two seeds. If the test passes there, explain()
 * tries it with the suite run's clock, with its sibling subtests, and after the other tests, until one of these fails.
 * The order is blamed only if the test passes alone under four seeds, and fails in that order under four. The shrinker
 * reduces the other tests to the fewest.
 *
 * Without that proof, the test runs alone under up to nine seeds. explain_without_order() then takes the smallest run
 * that has failed, and asks whether it needs a tick or a date. If it needs neither, and the test both fails and passes
 * alone, its schedule is shrunk. A test that never fails alone is tried beside the parallel tests instead. If time runs
 * out, the account keeps each run's answer, and a later isolation continues from those.
 *
 * A failure that needs the late wake-ups of the loop (rounds.h) goes to explain_late() instead.
 */
#include "search/flaky/isolate.h"

#include "base/remove_tree.h"
#include "run/result.h"
#include "search/flaky/account.h"
#include "search/flaky/batch_run.h"
#include "search/flaky/company.h"
#include "search/flaky/failed/reproduction.h"
#include "search/flaky/failed/sighting.h"
#include "search/flaky/likely_reason.h"
#include "search/flaky/runners/runner.h"
#include "search/hunt/noise/noise.h"
#include "search/explain/shrink/subject.h"
#include "search/explain/likely/triage_likely.h"
#include "store/migrate/load.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

/*
 * How many seeds are tried. A test that fails under half of all seeds is then misjudged as depending on order, or as
 * always failing, in 1 of 256 cases.
 */
enum { FIRST_SEEDS = 2, FEW_SEEDS = 4, ALL_SEEDS = 9 };

struct isolation {
	const struct task *task;
	const struct suite *s;
	const struct test_record *test;
	const struct listed_test *top; /* the test, or its parent if it is a subtest */
	struct engine en;
	struct shrinker sh;
	struct shrink_subject subject;
	struct candidate failed;  /* the suite run in which the test failed */
	struct candidate control; /* that suite run with the default clock */
	struct run_config usual;  /* its options with the clock and the CPUs of a plain run */
	int64_t extra_ms;         /* time added to the budget once the test has failed after other tests */
	json_t *account;
	uint64_t passed_alone;
	struct passing_run passing; /* a run in which the test passed alone */
	bool is_confirmed;          /* the suite run also fails with the default clock */
	bool ran_go, has_draw;      /* the find's run executed Go; a random choice of Go's runtime is its cause */
	bool needs_company;         /* a cause names the other tests of the best run */
	bool needs_order;           /* that cause is the order of the tests */
	struct find *find;
};

/* The state of one run while its results are read. */
struct reading {
	struct isolation *x;
	struct run_result *res; /* gets the ticks for the shrinker; if NULL, a failure becomes the find */
	json_t *causes;
	bool is_interim; /* the find is unexplained, so it counts only with a healthy machine's clock */
	bool is_control; /* this is the suite run with the default clock */
	enum answer answer;
};

/* ---- runs ---- */

static int64_t deadline_ms(const struct isolation *x)
{
	return x->sh.max_ms ? x->sh.started_ms + x->sh.max_ms : 0;
}

/*
 * Returns the test's outcome among the results, or NULL. A subtest that is not named gets the outcome of its parent if
 * that has passed, because some runners name a subtest only when it fails.
 */
static const struct test_outcome *outcome_of_test(const struct test_record *test, const struct test_results *results)
{
	const struct test_outcome *whole = NULL;

	for (size_t i = 0; i < results->n; i++) {
		const struct test_outcome *outcome = &results->v[i];

		if (outcome->listed != (test->parent ?: test)->listed)
			continue;
		if (test->parent ? outcome->is_subtest && !strcmp(outcome->id, test->listed->id) : !outcome->is_subtest)
			return outcome;
		if (!outcome->is_subtest && outcome->state == STATE_PASSED)
			whole = outcome;
	}
	return whole;
}

/*
 * Returns whether this failure is not the one being isolated. A known failure must not take the place of a new one, nor
 * another failure that of the one that -failed reports.
 */
static bool is_other_failure(const struct isolation *x, struct trial *t, const struct test_outcome *outcome)
{
	const struct find *suspected = x->test->unisolated ?: x->test->unconfirmed;
	struct find *find = batch_run_find(t, outcome);
	bool other;

	suite_apply_known(x->s, x->test, find);
	other = suspected && find->pin && !failure_same_assertion(&find->record.failure, &suspected->record.failure);
	other |= reproduction_is_shown_by(x->test, suspected) && !reproduction_is_shown_by(x->test, find);
	find_free(find);
	return other;
}

/*
 * Adds to x->account each test that failed in the suite run under an unusual clock, and fails again in this run with
 * the default clock. One run thus shows for all of them that the clock is not the cause.
 */
static void confirm_suspects(const struct isolation *x, const struct batch_run *run, struct trial *t)
{
	json_t *confirmed = json_array();

	for (size_t i = 0; i < x->s->n; i++) {
		const struct test_record *test = x->s->tests[i];
		const bool waits = test->suspicion == SUSPICION_ODD_CLOCK && test->suspect_in == x->test->suspect_in;
		const struct test_outcome *outcome = waits ? outcome_of_test(test, &run->results) : NULL;
		struct find *find;
		json_t *j;

		if (!outcome || !batch_run_blames(run, t, outcome))
			continue;
		/*
		 * Store the run now, because the test's isolation may never start or end. Other tasks may be storing
		 * the same run, so the directory is named after this task's test.
		 */
		if (x->sh.max_ms || test != x->test)
			batch_run_store(t, x->test->listed->name);
		find = batch_run_find(t, outcome);
		j = json_object();
		account_set_number(j, ACCOUNT_POSITION, i);
		account_set(j, ACCOUNT_FIND, find_json(find));
		json_array_append_new(confirmed, j);
		find_free(find);
	}
	account_set(x->account, ACCOUNT_CONFIRMED, confirmed);
}

/*
 * Examines a run made while isolating a test, and stores whether the test failed in the `answer` of run->ctx. If the
 * run is meant to be stored, also makes the isolation's find from it.
 */
static void read_run(struct batch_run *run, struct trial *t)
{
	struct reading *r = run->ctx;
	struct isolation *x = r->x;
	const struct test_outcome *outcome = outcome_of_test(x->test, &run->results);
	const bool has_ended = run->end == BATCH_ENDED;

	if (r->res) {
		buf_add(&r->res->ticks, t->res.ticks.data, t->res.ticks.len);
		buf_add(&r->res->tick_location, t->res.tick_location.data, t->res.tick_location.len);
	}
	if (r->is_control && has_ended && clock_is_ordinary(&t->cfg, &t->res.ticks))
		confirm_suspects(x, run, t);
	if (outcome && (outcome->state == STATE_PASSED || outcome->state == STATE_SUBTEST_FAILED))
		r->answer = ANSWER_PASSES;
	if (!outcome ||
	    !(batch_run_blames(run, t, outcome) || (outcome->state == STATE_RUNNING && t->res.cls == CLASS_TIMEOUT)))
		return;
	if (has_ended && r->res)
		sighting_send_of_batch(x->task, x->s, run, t, outcome);
	r->answer = has_ended && is_other_failure(x, t, outcome) ? ANSWER_OTHER : ANSWER_FAILS;
	if (r->answer == ANSWER_OTHER)
		return;
	if (run->pass->tests.n == 1 && !account_get(x->account, ACCOUNT_WARNINGS))
		likely_reason_of_run(x->account, t);
	if (r->res || !has_ended)
		return;
	if (r->is_interim && !clock_is_ordinary(&t->cfg, &t->res.ticks))
		return;
	x->ran_go = t->res.ran_go;
	t->cfg.test = x->test->listed->name;
	t->cfg.causes = r->causes;
	run->victim = outcome;
	run->is_isolated = x->needs_company;
	batch_run_store(t, t->cfg.test);
	x->find = batch_run_find(t, outcome);
	symptoms_put_first(&t->res.symptoms, failure_key(&x->find->record.failure));
}

/*
 * Makes one run with the options and tests of `c`, and the time limits in `run`. Returns whether the test that is being
 * isolated fails.
 */
static enum answer make_run(struct reading r, const struct candidate *c, struct batch_run run)
{
	struct pass pass = *r.x->test->suspect_in;

	if (r.x->en.tally.signal || *r.x->en.e.msg)
		return ANSWER_CUT;
	pass.tests = (struct test_list){c->order.tests, c->order.n};
	pass.shuffle = c->order.shuffle;
	pass.serial = c->order.serial;
	pass.seed = c->cfg.seed;
	run.pass = &pass;
	run.clock = &c->cfg;
	run.ctx = &r;
	run.see = read_run;
	batch_run(&r.x->en, &run);
	/* Only a run that has ended reports its ticks. */
	return run.end == BATCH_CUT && (r.answer == ANSWER_NONE || (r.res && c->cfg.ticks)) ? ANSWER_CUT : r.answer;
}

static enum answer run_candidate(void *ctx, const struct candidate *c, struct run_result *res)
{
	struct isolation *x = ctx;

	return make_run((struct reading){.x = x, .res = res, .is_control = c == &x->control}, c,
			(struct batch_run){.deadline_ms = deadline_ms(x)});
}

/* ---- which dimension matters ---- */

/*
 * Returns whether the suite run also fails with the default clock. Returns false without a run if time is short, so
 * that the cheaper runs of the test alone come first.
 */
static bool fails_with_usual_clock(struct isolation *x)
{
	const struct pass *pass = x->test->suspect_in;

	if (x->test->confirmed_in == pass)
		return true;
	return x->test->suspicion == SUSPICION_ODD_CLOCK && (!x->sh.max_ms || 2 * pass->ms < x->sh.max_ms) &&
	       subject_probe(&x->sh, &x->control) == ANSWER_FAILS;
}

/*
 * Runs the test alone with the seeds cfg->seed + [first, end). Stops at the first run that fails or has no result, and
 * returns its answer. Otherwise returns ANSWER_PASSES.
 */
static enum answer try_alone(struct isolation *x, const struct run_config *cfg, unsigned first, unsigned end)
{
	const struct listed_test *listed = x->test->listed;
	struct candidate c = x->failed;

	dimensions_reset(DIMENSION_ORDER, &c);
	c.order.tests = &listed; /* a subtest also loses its siblings */
	c.cfg = *cfg;
	for (c.cfg.seed += first; first < end; first++, c.cfg.seed++) {
		const enum answer answer = subject_try(&x->sh, &c);

		if (answer != ANSWER_PASSES && answer != ANSWER_OTHER)
			return answer;
		x->passed_alone += answer == ANSWER_PASSES;
	}
	return ANSWER_PASSES;
}

/*
 * Returns whether the test, which has failed alone, also passes alone under another seed or other timing. Suite runs in
 * which it has failed count towards the number of tries.
 */
static bool passes_alone(struct isolation *x)
{
	const uint64_t earlier = test_record_has_passed(x->test) ? 0 : x->test->tally.count[OUTCOME_FAILED];
	const bool has_reason = earlier && account_flag(x->account, ACCOUNT_NEEDS_HOST);
	struct candidate c = x->sh.best;
	enum answer answer = ANSWER_NONE;
	uint64_t failed = 1;

	if (x->test->passed_alone || x->passed_alone)
		return true;
	c.cfg = x->usual;
	for (; !has_reason && (failed < 2 || failed + earlier < SEEDS_BEFORE_NOISE); failed++) {
		c.cfg.seed = x->sh.best.cfg.seed + failed;
		answer = subject_probe(&x->sh, &c);
		if (answer != ANSWER_FAILS)
			break;
	}
	for (unsigned n = 0; answer == ANSWER_FAILS && (c.cfg.switches = noise_for_passing(x->s->o, n)); n++) {
		c.cfg.seed++;
		answer = subject_probe(&x->sh, &c);
		shrinker_hold(&x->sh, c.cfg.switches);
		failed += answer == ANSWER_FAILS;
	}
	if (answer == ANSWER_PASSES)
		x->passing = (struct passing_run){true, c.cfg.seed, c.cfg.sched, c.cfg.switches};
	account_set_number(x->account, ACCOUNT_FAILED_ALONE, failed);
	x->passed_alone = answer == ANSWER_PASSES;
	return x->passed_alone;
}

/*
 * Repeats the smallest failing run under a few other seeds. Returns true if the test passes under none of them, and
 * time has not run out.
 */
static bool fails_under_other_seeds(struct isolation *x)
{
	struct candidate c = x->sh.best;

	for (unsigned i = 1; i < FEW_SEEDS; i++) {
		c.cfg.seed++;
		if (subject_probe(&x->sh, &c) == ANSWER_PASSES)
			return false;
	}
	return !x->subject.is_cut;
}

/* ---- other tests ---- */

/*
 * Returns whether a subtest fails when it runs with only its sibling subtests. This is tried first, because runs with
 * other tests would include the siblings too, and could blame any of those tests.
 */
static bool try_siblings(struct isolation *x)
{
	struct candidate c = x->failed;

	c.cfg = x->usual;
	dimensions_reset(DIMENSION_ORDER, &c);
	return x->test->parent && x->top->unit->runner->selects_subtests && subject_try_seeds(&x->sh, c, FEW_SEEDS);
}

/*
 * Runs the configuration `c` with the list `tests`, under up to `seeds` seeds. Returns whether the test that is being
 * isolated fails in one of those runs. Frees the list.
 */
static bool try_tests(struct isolation *x, struct candidate c, struct test_list tests, unsigned seeds)
{
	bool fails;

	c.order.tests = tests.v;
	c.order.n = tests.n;
	fails = tests.n > 1 && test_list_has(&tests, x->top) && subject_try_seeds(&x->sh, c, seeds);
	free(tests.v);
	return fails;
}

/* Which tests of the suite run are tried as polluters. Even a later test can pollute, when its file is loaded. */
enum suspects { KNOWN_POLLUTERS, PREDECESSORS, ALL_TESTS };

static struct test_list suspects_of(const struct isolation *x, enum suspects suspects)
{
	const struct test_list *started = &x->test->suspect_in->started;
	struct test_list tests = {0};

	for (size_t i = 0; i < started->n; i++) {
		const struct test_record *other = suite_record(x->s, started->v[i]);

		if (suspects != KNOWN_POLLUTERS || started->v[i] == x->top || (other && other->pollutes))
			test_list_add(&tests, started->v[i]);
		if (started->v[i] == x->top && suspects != ALL_TESTS)
			break;
	}
	return tests;
}

/*
 * Returns whether the test fails after the tests of its suite run, and if so shrinks their list. These runs keep only
 * the order: they have the clock of *cfg, another seed, and one test at a time.
 */
static bool try_order(struct isolation *x, const struct run_config *cfg)
{
	struct candidate c = x->failed;

	c.cfg = *cfg;
	c.cfg.seed++;
	c.order.serial = x->test->batch->parallel.n > 0;
	if (x->top->unit->flags & UNIT_ORDERS)
		c.order.shuffle = 0;
	for (enum suspects suspects = KNOWN_POLLUTERS; suspects <= ALL_TESTS; suspects++) {
		if (!try_tests(x, c, suspects_of(x, suspects), 1))
			continue;
		x->sh.max_ms += x->extra_ms;
		pass_other_tests(&x->sh, 1, x->s->o->shrink_runs);
		return true;
	}
	return false;
}

/* Returns whether the test fails among only the parallel tests of its run, and if so shrinks their list. */
static bool try_parallel_tests(struct isolation *x)
{
	const struct test_order *order = &x->sh.best.order;
	struct test_list tests = {0};

	for (size_t i = 0; !order->serial && i < order->n; i++)
		if (test_list_has(&x->test->batch->parallel, order->tests[i]))
			test_list_add(&tests, order->tests[i]);
	if (!try_tests(x, x->sh.best, tests, ALL_SEEDS))
		return false;
	pass_other_tests(&x->sh, FEW_SEEDS, x->s->o->shrink_runs);
	return true;
}

static void blame_others(struct isolation *x, enum company company)
{
	company_add_cause(company, x->test, &x->sh.best.order, x->passed_alone, &x->sh.causes);
	x->needs_order = company == COMPANY_ORDER;
	x->needs_company = x->sh.best.order.n > 1;
}

/* ---- the find ---- */

/*
 * Shrinks the schedule of the find's run, and appends the causes. A random choice of Go's runtime replaces the causes
 * so far, because a tick or a parallel test may only have changed that choice.
 */
static void shrink_schedule(struct isolation *x, bool only_draws, struct find_lines *notes, struct causes *causes)
{
	const struct hunt_options *o = x->s->o;
	const struct shrink_request request = {
		.to = x->find->record.dir,
		.symptom = failure_key(&x->find->record.failure),
		.keep_inputs = o->run.keep_inputs,
		.varied = ~dimensions_given(&o->run),
		.passing = x->passing,
		.only_draws = only_draws,
		.max_runs = o->shrink_runs,
		.max_ms = deadline_ms(x) ? MAX(deadline_ms(x) - sweep_now_ms(), (int64_t)1) : 0};

	if (shrink_run(&request, &x->find->record, &(struct shrink_report){0}, &(struct err){0}) < 0)
		return;
	x->has_draw = x->find->record.causes.n && json_object_get(x->find->record.causes.v->details, "draws");
	if (x->has_draw) {
		find_lines_clear(notes);
		causes_clear(causes);
		account_set(x->account, ACCOUNT_UNISOLATED, json_false());
	}
	find_lines_copy(notes, &x->find->record.notes);
	causes_read(causes, x->find->record.dir);
}

/*
 * Runs the test alone with the random choices of Go's runtime that were blamed, because other tests may only have
 * changed those. If it fails, discards the find and returns true, so that the caller makes it again.
 */
static bool drop_company(struct isolation *x)
{
	struct candidate c = x->sh.best;

	dimensions_reset(DIMENSION_ORDER, &c);
	dimensions_copy(DIMENSIONS_OF_CLOCK, &c.cfg, &x->usual);
	c.cfg.switches = x->usual.switches;
	c.cfg.draws = shrinker_hold(&x->sh, json_incref(json_object_get(x->find->record.causes.v->details, "draws")));
	if (x->sh.best.order.n == 1 || subject_try(&x->sh, &c) != ANSWER_FAILS)
		return false;
	if (!x->s->o->run.keep)
		remove_tree_at(AT_FDCWD, x->find->record.dir);
	find_free(x->find);
	causes_clear(&x->sh.causes);
	x->find = NULL;
	x->has_draw = x->needs_company = false;
	return true;
}

static bool has_late_wakeups(const struct isolation *x, const struct candidate *c)
{
	return c->cfg.switches != x->usual.switches;
}

/*
 * Rates how likely real runs are to have the delays of thread wake-ups that the shrunk find still needs. A find whose
 * run includes other tests gets no extra runs for this, because those would not show which test has failed.
 */
static void rate_waits(struct isolation *x)
{
	struct hunt_options o = *x->s->o;
	struct find *find = x->find;

	demands_shrink(&find->demands, &find->record.plan, &find->record.causes);
	find->stall_ns = causes_stall_ns(&find->record.causes);
	o.likely = &(struct likely_search){.limits = x->test->limits};
	if (x->sh.best.order.n > 1)
		company_describe_suspects(&x->sh.best.order, &find->record.notes);
	else if (find->record.shrunk && !find->record.cut_short)
		triage_rate(&(struct triage){.o = &o, .en = &x->en}, find);
}

/*
 * Repeats the smallest failing run to make x->find, and with `shrinks` also shrinks its schedule. The run is made even
 * after the deadline. Returns false if it was interrupted.
 */
static bool make_find(struct isolation *x, bool shrinks)
{
	const struct causes *causes = &x->sh.causes;
	const struct reading r = {.x = x, .causes = causes->n ? causes_json(causes) : NULL};
	const enum answer answer = make_run(r, &x->sh.best, (struct batch_run){0});

	if (x->find) {
		struct find_lines notes = {0};
		struct causes all = {0};

		find_say_causes(&notes, causes);
		causes_from_json(&all, r.causes);
		x->find->record.shrunk = causes->n;
		if ((shrinks || (x->ran_go && !x->needs_order)) && x->s->o->shrink_runs &&
		    !shrinker_out_of_time(&x->sh) && !x->en.tally.signal &&
		    verdict_status(x->find->record.failure.cls) == STATUS_FAIL)
			shrink_schedule(x, !shrinks, &notes, &all);
		find_lines_clear(&x->find->record.notes);
		causes_clear(&x->find->record.causes);
		x->find->record.notes = notes;
		x->find->record.causes = all;
		if (has_late_wakeups(x, &x->sh.best))
			rate_waits(x);
	}
	json_decref(r.causes);
	if (x->has_draw && drop_company(x))
		return make_find(x, true);
	return x->find || (answer != ANSWER_CUT && !x->en.tally.signal);
}

/*
 * Makes a find from the smallest failing run so far, when the search for a failure's cause was stopped early. Does so
 * only if that run says more than the original suite run.
 */
static void make_interim_find(struct isolation *x)
{
	const struct test_order *order = &x->sh.best.order;
	const bool has_find = !x->test->unconfirmed || x->is_confirmed;

	if (!x->sh.accepted || !x->sh.runs || (has_find && 2 * order->n > x->failed.order.n + 1))
		return;
	make_run((struct reading){.x = x, .is_interim = true}, &x->sh.best, (struct batch_run){0});
	account_set_if(x->account, ACCOUNT_UNISOLATED, true);
	if (x->find && order->n > 1)
		company_describe_suspects(order, &x->find->record.notes);
}

/*
 * Finds the cause of a failure that the order of tests alone does not explain: the clock, the schedule or a parallel
 * test. Returns false if it was stopped early. `alone` says whether the test failed when it ran by itself.
 */
static bool explain_without_order(struct isolation *x, enum answer alone)
{
	const struct clock_search *before = &x->test->suspect_in->clock;
	const struct candidate *best = &x->sh.best;
	struct clock_search search = *before;
	enum clock_need need;

	if (x->subject.is_cut || (!x->sh.accepted && subject_try(&x->sh, &x->failed) != ANSWER_FAILS))
		return !x->subject.is_cut;
	need = subject_explain_clock(&x->sh, &search);
	/*
	 * If time has run out, a needed tick still counts: more runs would only remove ticks. A date needs those runs.
	 */
	if (x->subject.is_cut && (need != CLOCK_NEEDED || best->cfg.usual_epoch_s))
		return false;
	account_set_number(x->account, ACCOUNT_DISMISSED, search.dismissed - before->dismissed);
	if (need == CLOCK_DISMISSED)
		return true;
	if (need != CLOCK_NOT_NEEDED) {
		/* Only a date is tried with fewer tests. A tick or midnight would just move elsewhere. */
		if (need == CLOCK_NEEDED && alone == ANSWER_PASSES && !best->cfg.ticks && best->order.n > 1 &&
		    !clock_blames_midnight(&x->sh.causes)) {
			if (try_order(x, &best->cfg) && fails_under_other_seeds(x))
				blame_others(x, COMPANY_ORDER);
		}
		account_set_if(x->account, ACCOUNT_PASSES, true);
		if (!make_find(x, false))
			return false;
		if (x->find)
			x->find->tolerated = need == CLOCK_LISTED && !x->has_draw;
		return true;
	}
	if (alone == ANSWER_FAILS)
		return make_find(x, ((x->top->unit->flags & UNIT_OPAQUE) && test_record_has_passed(x->test)) ||
					    passes_alone(x));
	if (alone == ANSWER_PASSES && try_parallel_tests(x))
		blame_others(x, COMPANY_PARALLEL);
	else if (x->subject.is_cut)
		return false;
	account_set_if(x->account, ACCOUNT_UNISOLATED, !x->sh.causes.n);
	return make_find(x, x->sh.causes.n);
}

/*
 * Returns whether the suite run made threads wake up late, and the test does not fail without those delays. If it also
 * fails without them, later runs omit them.
 */
static bool needs_waits(struct isolation *x)
{
	struct candidate c = x->failed;

	c.cfg.switches = x->usual.switches;
	if (!has_late_wakeups(x, &x->failed))
		return false;
	if (subject_try(&x->sh, &c) != ANSWER_FAILS)
		return true;
	x->failed = x->control = c;
	return false;
}

/*
 * Finds the smallest run for a failure that needs threads to wake up late, and makes x->find from it. Returns false if
 * it was stopped early. The test is first tried alone, which leaves fewer delays to shrink; as it then has few
 * wake-ups, most tries delay every second one. A rare failure may recur only in the suite run itself.
 */
static bool explain_late(struct isolation *x)
{
	struct run_config dense = x->failed.cfg;
	enum answer alone = try_alone(x, &x->failed.cfg, 0, x->failed.order.n > 1 ? FIRST_SEEDS : 1);

	dense.switches = shrinker_hold(&x->sh, json_deep_copy(dense.switches));
	json_object_set_new(json_array_get(dense.switches, 0), "one_in", json_integer(2));
	if (alone != ANSWER_FAILS)
		alone = try_alone(x, &dense, FIRST_SEEDS, ALL_SEEDS);
	if (alone != ANSWER_FAILS && !try_tests(x, x->failed, suspects_of(x, PREDECESSORS), 1) &&
	    subject_try(&x->sh, &x->failed) != ANSWER_FAILS)
		return !x->subject.is_cut;
	x->needs_company = x->sh.best.order.n > 1;
	return make_find(x, true);
}

/*
 * Finds what the test's failure needs, such as another test, a date or a schedule, and makes x->find. Returns false if
 * it was stopped early. The runs that suggest a cause come before those that rule out chance.
 */
static bool explain(struct isolation *x)
{
	bool may_be_clock, has_clock, has_company;
	enum answer alone;

	if (x->test->suspicion == SUSPICION_FAILED && x->test->unisolated && reproduction_is_sought(x->test) &&
	    !reproduction_is_shown_by(x->test, x->test->unisolated))
		return true; /* leave the time to the failure that -failed reports */
	if (x->top->unit->flags & UNIT_OPAQUE)
		return explain_without_order(x, ANSWER_FAILS);
	/* Try the default clock, and the test alone. */
	x->is_confirmed = fails_with_usual_clock(x);
	may_be_clock = !x->is_confirmed && x->test->suspect_in->number && !x->test->suspect_in->loop;
	alone = try_alone(x, &x->usual, 0, FIRST_SEEDS);
	if (alone != ANSWER_PASSES)
		return explain_without_order(x, alone);
	/* The test passes alone, so look for what else it needs. */
	if (needs_waits(x))
		return explain_late(x);
	has_clock = may_be_clock && try_alone(x, &x->failed.cfg, 0, 1) == ANSWER_FAILS;
	has_company = !has_clock && (try_siblings(x) || try_order(x, &x->usual));

	alone = try_alone(x, &x->usual, FIRST_SEEDS, FEW_SEEDS);
	if (has_clock || alone != ANSWER_PASSES)
		return explain_without_order(x, has_clock ? ANSWER_FAILS : alone);
	/* Rule out chance before blaming other tests. */
	if (has_company && fails_under_other_seeds(x)) {
		blame_others(x, COMPANY_ORDER);
		return make_find(x, false);
	}
	if (has_company && x->sh.best.order.n == 1) /* it needs its siblings and a schedule */
		return !x->subject.is_cut && make_find(x, true);
	if (try_alone(x,
		      has_company    ? &x->usual
		      : may_be_clock ? &x->failed.cfg
				     : &x->control.cfg,
		      FEW_SEEDS, ALL_SEEDS) == ANSWER_FAILS)
		alone = ANSWER_FAILS;
	return explain_without_order(x, alone);
}

/*
 * Repeats a suite run that was stopped for being too slow, with more time, to tell a slow test from a hang. Returns
 * whether it finished.
 */
static bool repeat_abandoned(struct isolation *x)
{
	const int64_t before_s = (x->test->suspect_in->ms - x->test->abandoned_ms) / 1000;
	const int64_t own_s = MAX(x->s->o->run.cfg.timeout_s, x->test->abandoned_ms / 1000);
	const struct batch_run limits = {.deadline_ms = deadline_ms(x), .timeout_s = 2 * before_s + own_s};
	const enum answer answer = make_run((struct reading){.x = x}, &x->failed, limits);

	account_set_if(x->account, ACCOUNT_PASSES, answer == ANSWER_PASSES);
	return answer != ANSWER_CUT;
}

static void open_shrinker(struct isolation *x, const struct task *task)
{
	struct run_options *o = &x->s->o->run;
	struct pass pass = *x->test->suspect_in;
	const struct run_config failed = batch_run_config(o, &pass);
	struct test_order order = {pass.tests.v, pass.tests.n, &x->top, pass.shuffle, pass.serial};

	x->sh = (struct shrinker){.o = o, .started_ms = task->started_ms, .max_ms = task->for_s * 1000};
	x->sh.held = json_array();
	x->subject = (struct shrink_subject){
		.ctx = x, .run = run_candidate, .answers = json_copy(x->test->answers) ?: json_object()};
	subject_open(&x->sh, &x->subject, &failed, order);
	pass.number = 0;
	x->usual = batch_run_config(o, &pass);
	x->failed = x->control = x->sh.best;
	dimensions_copy(DIMENSIONS_OF_CLOCK, &x->control.cfg, &x->usual);
}

json_t *isolation_run(const struct task *task, const struct suite *s)
{
	const struct test_record *test = task->test;
	struct isolation x = {
		.task = task, .s = s, .test = test, .account = json_object(), .extra_ms = task->extra_s * 1000};
	const bool is_open = engine_open(&x.en, &s->o->run, REPORT_NONE) == 0;

	x.top = (test->parent ?: test)->listed;
	open_shrinker(&x, task);
	if (!is_open || !(test->suspicion == SUSPICION_STUCK ? repeat_abandoned : explain)(&x)) {
		make_interim_find(&x);
		account_set_if(x.account, ACCOUNT_CUT, true);
		if (x.sh.runs && !*x.en.e.msg) /* otherwise the next attempt would end in the same run */
			account_set(x.account, ACCOUNT_ANSWERS, json_incref(x.subject.answers));
	}
	account_set_number(x.account, ACCOUNT_PASSED_ALONE, x.passed_alone);
	batch_run_close(&x.en, x.account);
	if (x.find) {
		account_set(x.account, ACCOUNT_FIND, find_json(x.find));
		find_free(x.find);
	}
	shrinker_close(&x.sh);
	json_decref(x.subject.answers);
	return x.account;
}
