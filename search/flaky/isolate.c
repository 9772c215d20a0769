#include "search/flaky/isolate.h"

#include "base/printable.h"
#include "run/result.h"
#include "search/flaky/account.h"
#include "search/flaky/batch_run.h"
#include "search/flaky/likely_reason.h"
#include "search/flaky/runners/runner.h"
#include "search/flaky/runners/unit.h"
#include "search/flaky/suite_report.h"
#include "search/shrink/shrink.h"
#include "search/shrink/shrink_run.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* A test that fails under half of all seeds is taken for a victim of order, or for broken, in 1 of 256 cases. */
enum { FEW_SEEDS = 4, ALL_SEEDS = 9, NAMES_SHOWN = 3 };

enum answer {
	ANSWER_NONE,
	ANSWER_PASSES,
	ANSWER_FAILS,
	ANSWER_KNOWN, /* it has failed at another assertion, which -known accepts */
};

struct isolation {
	const struct suite *s;
	const struct test_record *test;
	const struct listed_test *top; /* the test, or the one of which it is a subtest */
	struct engine en;
	int64_t deadline_ms; /* 0: none */
	int64_t extra_ms;    /* once the test has passed alone and failed after others */
	uint64_t runs;
	json_t *account;
	uint64_t spared_alone; /* runs of the test alone that have not shown the failure */
	struct find *witness;  /* of the first run that has failed under an ordinary clock; it has no directory */
	bool is_spent;         /* a run of clock_explain() was not made in time */
	bool is_dismissed;

	/* The smallest run in which the test has failed. */
	struct pass best; /* owns its tests */
	struct run_config clock;
	struct buf ticks;
	bool has_clock;
	bool needs_company; /* a cause names its other tests */
	struct causes causes;

	/* The run under way. */
	bool stores;
	enum answer answer;
	struct run_config last_clock;
	struct buf last_ticks, last_location;
	struct find *find;
	json_t *causes_json;
};

/* ---- runs ---- */

static bool has_time(const struct isolation *x)
{
	return !x->en.tally.signal && !*x->en.e.msg && (!x->deadline_ms || sweep_now_ms() < x->deadline_ms);
}

/* Some runners name a subtest only when it fails. */
static const struct test_outcome *own_outcome(const struct isolation *x, const struct test_results *results)
{
	const struct test_outcome *whole = NULL;

	for (size_t i = 0; i < results->n; i++) {
		const struct test_outcome *outcome = &results->v[i];

		if (outcome->listed != x->top)
			continue;
		if (x->test->parent ? outcome->is_subtest && !strcmp(outcome->id, x->test->listed->id)
				    : !outcome->is_subtest)
			return outcome;
		if (!outcome->is_subtest && outcome->state == STATE_PASSED)
			whole = outcome;
	}
	return whole;
}

/* A known failure must not take the place of the new one that is being isolated. */
static enum answer take_failure(struct isolation *x, const struct batch_run *run, struct trial *t,
				const struct test_outcome *outcome)
{
	const struct find *suspected = x->test->unisolated ? x->test->unisolated : x->test->unconfirmed;
	enum answer answer = ANSWER_FAILS;
	struct find *find;

	if (run->end != BATCH_ENDED || !suspected)
		return answer;
	find = batch_run_find(t, outcome);
	suite_apply_known(x->s, x->test, find);
	if (find->pin && !failure_same_assertion(&find->failure, &suspected->failure))
		answer = ANSWER_KNOWN;
	if (!x->witness && !find->pin && verdict_status(find->failure.cls) == STATUS_FAIL &&
	    clock_is_ordinary(&t->cfg, &t->res.ticks))
		x->witness = find;
	else
		find_free(find);
	return answer;
}

static void see(struct batch_run *run, struct trial *t)
{
	struct isolation *x = run->ctx;
	const struct test_outcome *outcome = own_outcome(x, &run->results);

	if (outcome && (outcome->state == STATE_PASSED || outcome->state == STATE_SUBTEST_FAILED))
		x->answer = ANSWER_PASSES;
	dimensions_copy(DIMENSIONS_OF_CLOCK, &x->last_clock, &t->cfg);
	buf_add(&x->last_ticks, t->res.ticks.data, t->res.ticks.len);
	buf_add(&x->last_location, t->res.tick_location.data, t->res.tick_location.len);
	if (!outcome ||
	    !(batch_run_blames(run, t, outcome) || (outcome->state == STATE_RUNNING && t->res.cls == CLASS_TIMEOUT)))
		return;
	x->answer = take_failure(x, run, t, outcome);
	if (x->answer == ANSWER_KNOWN)
		return;
	if (run->pass->tests.n == 1 && !json_object_get(x->account, "warnings"))
		likely_reason_of_run(x->account, t);
	if (!x->stores || run->end != BATCH_ENDED)
		return;
	t->cfg.test = x->test->listed->name;
	t->cfg.causes = x->causes_json;
	run->victim = outcome;
	run->is_isolated = x->needs_company;
	batch_run_store(t, t->cfg.test);
	x->find = batch_run_find(t, outcome);
	symptoms_put_first(&t->res.symptoms, failure_key(&x->find->failure));
}

static enum answer make_run(struct isolation *x, struct batch_run run)
{
	run.ctx = x;
	run.see = see;
	x->answer = ANSWER_NONE;
	x->runs++;
	buf_reset(&x->last_ticks);
	buf_reset(&x->last_location);
	batch_run(&x->en, &run);
	return x->answer;
}

/* With NULL, the run has the clock of the pass. */
static enum answer probe(struct isolation *x, struct pass pass, const struct run_config *clock)
{
	if (!has_time(x))
		return ANSWER_NONE;
	return make_run(x, (struct batch_run){.pass = &pass, .clock = clock, .deadline_ms = x->deadline_ms});
}

static void set_best(struct isolation *x, struct pass pass)
{
	struct test_list tests = {0};

	for (size_t i = 0; i < pass.tests.n; i++)
		test_list_add(&tests, pass.tests.v[i]);
	free(x->best.tests.v);
	x->best = pass;
	x->best.tests = tests;
}

/* The last run, which was of this pass, has failed. */
static void adopt(struct isolation *x, struct pass pass)
{
	set_best(x, pass);
	dimensions_copy(DIMENSIONS_OF_CLOCK, &x->clock, &x->last_clock);
	x->has_clock = true;
	buf_reset(&x->ticks);
	buf_add(&x->ticks, x->last_ticks.data, x->last_ticks.len);
}

/* Tries so many seeds from that of the pass on, and adopts the first run that fails. */
static bool fails_sometimes(struct isolation *x, struct pass pass, unsigned seeds)
{
	for (; seeds--; pass.seed++) {
		const enum answer answer = probe(x, pass, x->has_clock ? &x->clock : NULL);

		if (answer == ANSWER_FAILS)
			adopt(x, pass);
		if (answer == ANSWER_FAILS || answer == ANSWER_NONE)
			return answer == ANSWER_FAILS;
		if (pass.tests.n > 1 || pass.tests.v[0] != x->test->listed)
			continue;
		x->spared_alone++;
		if (answer == ANSWER_PASSES)
			account_set_number(x->account, "passed_alone", account_number(x->account, "passed_alone") + 1);
	}
	return false;
}

/* `number` is that of a pass, whose clock the runs get. */
static bool fails_alone(struct isolation *x, uint64_t number, unsigned first_seed, unsigned seeds)
{
	const struct listed_test *listed = x->test->listed;
	struct pass alone = x->best;

	alone.tests = (struct test_list){&listed, 1};
	alone.shuffle = 0;
	alone.number = number;
	alone.seed += first_seed;
	return fails_sometimes(x, alone, seeds);
}

/* Returns whether the test, which fails alone, also passes alone. Passes in which it has failed count as tries. */
static bool passes_alone(struct isolation *x)
{
	const uint64_t earlier = test_record_has_passed(x->test) ? 0 : x->test->tally.count[OUTCOME_FAILED];
	const bool has_reason = earlier && account_flag(x->account, "needs_host");
	struct pass plain = x->best;
	uint64_t failed = 1;

	if (x->test->passed_alone || account_number(x->account, "passed_alone"))
		return true;
	plain.number = 0;
	for (plain.seed++; !has_reason && (failed < 2 || failed + earlier < ALL_SEEDS); plain.seed++, failed++)
		if (probe(x, plain, NULL) != ANSWER_FAILS)
			break;
	account_set_number(x->account, "failed_alone", failed);
	account_set_number(x->account, "passed_alone", x->answer == ANSWER_PASSES);
	return x->answer == ANSWER_PASSES;
}

/* ---- other tests ---- */

struct company {
	struct isolation *x;
	struct pass all;
	unsigned seeds; /* for each candidate */
	uint64_t last_run;
};

static bool try_company(void *ctx, bool *const *keep, size_t count, bool *happens)
{
	const struct company *c = ctx;
	struct pass pass = c->all;

	if (c->x->runs >= c->last_run)
		return false;
	pass.tests = (struct test_list){0};
	for (size_t i = 0, other = 0; i < c->all.tests.n; i++)
		if (c->all.tests.v[i] == c->x->top || keep[0][other++])
			test_list_add(&pass.tests, c->all.tests.v[i]);
	*happens = pass.tests.n > 1 && fails_sometimes(c->x, pass, c->seeds);
	free(pass.tests.v);
	return has_time(c->x);
}

static void shrink_company(struct isolation *x, unsigned seeds)
{
	struct company c = {x, x->best, seeds, x->runs + x->s->o->shrink_runs};
	bool *keep = xnewn(bool, c.all.tests.n);

	x->best.tests.v = NULL; /* c.all owns them now */
	set_best(x, c.all);
	memset(keep, true, c.all.tests.n);
	shrink_set(&(struct shrink){.n = c.all.tests.n - 1, .batch = 1, .ctx = &c, .test = try_company}, keep);
	free(c.all.tests.v);
	free(keep);
}

static void add_company_cause(struct isolation *x, const char *kind, const char *relation)
{
	const struct pass *best = &x->best;
	struct cause *cause = causes_add(&x->causes, kind);
	json_t *others = json_array();
	struct buf names = {0}, native = {0};

	for (size_t i = 0; i < best->tests.n; i++) {
		const char *name = best->tests.v[i]->name;

		if (best->tests.v[i] == x->top)
			continue;
		if (json_array_size(others) < NAMES_SHOWN)
			buf_addf(&names, "%s%s", names.len ? " and " : "", name);
		json_array_append_new(others, json_bytes(name, strlen(name)));
	}
	if (json_array_size(others) > NAMES_SHOWN)
		buf_addf(&names, " and %zu more", json_array_size(others) - NAMES_SHOWN);
	unit_native_command(
		best->batch->unit,
		&(struct selection){
			.tests = best->tests.v, .n = best->tests.n, .shuffle = best->shuffle, .serial = best->serial},
		&native);
	cause_say(cause, "fails %s %s %s, and passed %" PRIu64 " runs alone", relation,
		  best->tests.n > 2 ? "tests" : "test", names.data, account_number(x->account, "passed_alone"));
	if (native.len && json_array_size(others) <= NAMES_SHOWN)
		cause_say(cause, "natively: %s", native.data);
	cause->details = json_pack("{s:o}", "tests", others);
	json_object_set_new(cause->details, "victim", json_bytes(x->test->listed->name, strlen(x->test->listed->name)));
	x->needs_company = true;
	account_set_text(cause->details, "native_command", &native);
	buf_clear(&names);
	buf_clear(&native);
}

enum suspects { KNOWN_POLLUTERS, PREDECESSORS, ALL_TESTS }; /* a later test can pollute as its file is loaded */

static struct pass in_order(const struct isolation *x, enum suspects suspects)
{
	const struct pass *failed = x->test->suspect_in;
	struct pass pass = *failed;

	pass.tests = (struct test_list){0};
	pass.number = 0;
	pass.seed++;
	pass.serial = failed->batch->parallel.n > 0;
	if (failed->batch->unit->flags & UNIT_ORDERS)
		pass.shuffle = 0;
	for (size_t i = 0; i < failed->started.n; i++) {
		const struct test_record *other = suite_record(x->s, failed->started.v[i]);

		if (suspects != KNOWN_POLLUTERS || failed->started.v[i] == x->top || (other && other->pollutes))
			test_list_add(&pass.tests, failed->started.v[i]);
		if (failed->started.v[i] == x->top && suspects != ALL_TESTS)
			break;
	}
	return pass;
}

static bool fails_under_other_seeds(struct isolation *x)
{
	struct pass pass = x->best;

	for (unsigned i = 1; i < FEW_SEEDS; i++) {
		pass.seed++;
		if (probe(x, pass, NULL) == ANSWER_PASSES || !has_time(x))
			return false;
	}
	return true;
}

/* Runs of other tests beside it would include its siblings, and blame any of those tests. */
static bool needs_siblings(struct isolation *x)
{
	struct pass pass = x->best;
	const struct listed_test *top = x->top;
	struct buf native = {0};
	struct cause *cause;

	if (!x->test->parent || !pass.batch->unit->runner->selects_subtests)
		return false;
	pass.tests = (struct test_list){&top, 1};
	pass.shuffle = 0;
	pass.number = 0;
	if (!fails_sometimes(x, pass, FEW_SEEDS))
		return false;
	if (!fails_under_other_seeds(x))
		return true;
	unit_native_command(pass.batch->unit, &(struct selection){.tests = &top, .n = 1}, &native);
	cause = causes_add(&x->causes, "order");
	cause_say(cause, "fails with the other subtests of %s, and passed %" PRIu64 " runs alone", top->name,
		  account_number(x->account, "passed_alone"));
	cause_say(cause, "natively: %s", native.data);
	cause->details = json_pack("{s:[]}", "tests");
	account_set_text(cause->details, "native_command", &native);
	buf_clear(&native);
	return true;
}

static bool needs_order(struct isolation *x)
{
	bool fails = false;
	size_t tried = 1;

	for (enum suspects suspects = KNOWN_POLLUTERS; !fails && suspects <= ALL_TESTS; suspects++) {
		const struct pass pass = in_order(x, suspects);

		fails = pass.tests.n > tried && test_list_has(&pass.tests, x->top) && fails_sometimes(x, pass, 1);
		tried = pass.tests.n;
		free(pass.tests.v);
	}
	if (!fails)
		return false;
	x->deadline_ms += x->extra_ms;
	shrink_company(x, 1);
	if (!fails_under_other_seeds(x))
		return false;
	add_company_cause(x, "order", x->best.tests.v[x->best.tests.n - 1] == x->top ? "after" : "in one process with");
	return true;
}

static void try_parallel_tests(struct isolation *x)
{
	const struct test_list *parallel = &x->best.batch->parallel;
	struct pass pass = x->best;

	if (!test_list_has(parallel, x->top) || x->best.serial || x->best.tests.n < 2)
		return;
	pass.tests = (struct test_list){0};
	for (size_t i = 0; i < x->best.tests.n; i++)
		if (test_list_has(parallel, x->best.tests.v[i]))
			test_list_add(&pass.tests, x->best.tests.v[i]);
	if (pass.tests.n > 1 && fails_sometimes(x, pass, ALL_SEEDS)) {
		shrink_company(x, FEW_SEEDS);
		add_company_cause(x, "parallel", "in parallel with");
	}
	free(pass.tests.v);
}

/* ---- the clock ---- */

static enum clock_answer try_clock(void *ctx, const struct run_config *cfg, struct run_result *res)
{
	struct isolation *x = ctx;
	const enum answer answer = probe(x, x->best, cfg);

	buf_add(&res->tick_location, x->last_location.data, x->last_location.len);
	buf_add(&res->ticks, x->last_ticks.data, x->last_ticks.len);
	x->is_spent |= answer == ANSWER_NONE && !has_time(x);
	return answer == ANSWER_FAILS ? CLOCK_FAILS : answer == ANSWER_NONE ? CLOCK_NO_BUDGET : CLOCK_PASSES;
}

static enum clock_need explain_clock(struct isolation *x)
{
	struct clock_search search = x->best.clock;
	enum clock_need need;

	x->clock.seed = x->best.seed;
	need = clock_explain(&search, &(struct clock_prober){x, try_clock}, &x->clock, &x->ticks, &x->causes);
	account_set_number(x->account, "dismissed", search.dismissed - x->best.clock.dismissed);
	x->answer = ANSWER_NONE;
	return need;
}

/* One run can show that the failure counts. If time is short, the cheaper runs of the test alone come first. */
static void try_usual_clock(struct isolation *x)
{
	struct pass pass = x->best;

	pass.number = 0;
	if (!x->deadline_ms || 2 * pass.ms < x->deadline_ms - sweep_now_ms())
		probe(x, pass, NULL);
}

/* ---- the find ---- */

static void shrink_schedule(struct isolation *x)
{
	const struct hunt_options *o = x->s->o;
	const struct shrink_request request = {
		.from = x->find->dir,
		.to = x->find->dir,
		.symptom = failure_key(&x->find->failure),
		.keep_inputs = o->run.keep_inputs,
		.varied = ~dimensions_given(&o->run),
		.max_runs = o->shrink_runs,
		.max_ms = x->deadline_ms ? MAX(x->deadline_ms - sweep_now_ms(), (int64_t)1) : 0};
	struct shrink_report report;

	if (shrink_run(&request, &report, &(struct err){0}) == 0) {
		x->find->shrunk = true;
		buf_add(&x->find->needs, report.lines.data, report.lines.len);
		causes_read(&x->find->causes, x->find->dir);
	}
	shrink_report_clear(&report);
}

/* This run is made even after the deadline. */
static void make_find(struct isolation *x, bool shrinks)
{
	x->stores = true;
	x->causes_json = x->causes.n ? causes_json(&x->causes) : NULL;
	make_run(x, (struct batch_run){.pass = &x->best, .clock = &x->clock});
	if (!x->find)
		return;
	buf_reset(&x->find->needs);
	causes_print(&x->causes, "  ", &x->find->needs);
	causes_from_json(&x->find->causes, x->causes_json);
	x->find->shrunk = x->causes.n;
	if (shrinks && x->s->o->shrink_runs && has_time(x) && verdict_status(x->find->failure.cls) == STATUS_FAIL)
		shrink_schedule(x);
}

static void explain(struct isolation *x)
{
	const bool is_whole = x->best.batch->unit->flags & UNIT_OPAQUE;
	const bool odd_clock = x->test->suspicion == SUSPICION_ODD_CLOCK;
	const uint64_t number = x->best.number;
	bool alone, has_control;
	enum clock_need need;

	if (odd_clock && !is_whole)
		try_usual_clock(x);
	alone = !is_whole && fails_alone(x, 0, 0, FEW_SEEDS);
	has_control = x->spared_alone == FEW_SEEDS;
	if (has_control && number)
		alone = fails_alone(x, number, 0, 1);
	if (has_control && !alone && needs_siblings(x)) {
		make_find(x, !x->causes.n);
		return;
	}
	if (has_control && !alone && needs_order(x)) {
		make_find(x, false);
		return;
	}
	if (has_control && !alone)
		alone = fails_alone(x, number, FEW_SEEDS, ALL_SEEDS - FEW_SEEDS);
	if (!x->has_clock && !fails_sometimes(x, x->best, 1))
		return;
	need = explain_clock(x);
	x->is_dismissed = need == CLOCK_DISMISSED && !x->is_spent;
	if (need == CLOCK_DISMISSED || (need == CLOCK_LISTED && x->is_spent))
		return;
	if (need != CLOCK_NOT_NEEDED) {
		account_set_if(x->account, "passes", true);
		make_find(x, false);
		if (x->find)
			x->find->tolerated = need == CLOCK_LISTED;
	} else if (alone || is_whole) {
		make_find(x, (is_whole && test_record_has_passed(x->test)) || passes_alone(x));
	} else {
		if (has_control)
			try_parallel_tests(x);
		if (has_time(x) || x->causes.n || odd_clock)
			make_find(x, x->causes.n);
		account_set_if(x->account, "unisolated", !x->causes.n);
		account_set_if(x->account, "cut", !x->causes.n && !has_time(x));
	}
}

/* Only the same run can show whether the test was slow or would never have ended. */
static void repeat_abandoned(struct isolation *x)
{
	const int64_t before_s = (x->best.ms - x->test->abandoned_ms) / 1000;
	const int64_t own_s = MAX(x->s->o->run.cfg.timeout_s, x->test->abandoned_ms / 1000);

	x->stores = true;
	make_run(x, (struct batch_run){
			    .pass = &x->best, .deadline_ms = x->deadline_ms, .timeout_s = 2 * before_s + own_s});
	account_set_if(x->account, "passes", x->answer == ANSWER_PASSES);
}

json_t *isolation_run(const struct task *task, const struct suite *s)
{
	const struct test_record *test = task->test;
	struct isolation x = {.s = s, .test = test, .account = json_object(), .clock = s->o->run.cfg};

	x.top = test->parent ? test->parent->listed : test->listed;
	x.deadline_ms = task->for_s ? task->started_ms + task->for_s * 1000 : 0;
	x.extra_ms = task->extra_s * 1000;
	set_best(&x, *test->suspect_in);
	if (engine_open(&x.en, &s->o->run, REPORT_NONE) == 0)
		(test->suspicion == SUSPICION_STUCK ? repeat_abandoned : explain)(&x);
	if (!x.find && !x.is_dismissed && !has_time(&x)) {
		account_set_if(x.account, "cut", true);
		if (x.witness && test->suspicion == SUSPICION_ODD_CLOCK) {
			json_object_set_new(x.account, "find", find_json(x.witness));
			account_set_if(x.account, "unisolated", true);
		}
	}
	batch_run_close(&x.en, x.account);
	if (x.witness)
		find_free(x.witness);
	if (x.find) {
		json_object_set_new(x.account, "find", find_json(x.find));
		find_free(x.find);
	}
	free(x.best.tests.v);
	buf_clear(&x.ticks);
	buf_clear(&x.last_ticks);
	buf_clear(&x.last_location);
	causes_clear(&x.causes);
	json_decref(x.causes_json);
	return x.account;
}

/* ---- in the command's process ---- */

/* One polluter often has many victims. */
static void note_polluter(struct suite *s, const struct find *find)
{
	const json_t *names = find->causes.n ? json_object_get(find->causes.v[0].details, "tests") : NULL;

	for (size_t i = 0; json_array_size(names) == 1 && i < s->n; i++)
		s->tests[i]->pollutes |=
			!strcmp(s->tests[i]->listed->name, json_string_value(json_array_get(names, 0)));
}

static void add_find(struct suite *s, struct test_record *test, struct find *find, bool is_isolated)
{
	const uint64_t earlier =
		verdict_status(find->failure.cls) == STATUS_FAIL ? test_record_drop_unisolated(test) : 0;

	find->count = MAX(earlier, (uint64_t)1);
	if (test->suspicion == SUSPICION_ODD_CLOCK) { /* that run is decided now */
		test->tally.count[OUTCOME_UNDECIDED]--;
		test->tally.done--;
	}
	if (test->suspicion != SUSPICION_FAILED)
		test_record_count(test,
				  verdict_status(find->failure.cls) == STATUS_FAIL ? OUTCOME_FAILED : OUTCOME_ERROR, 1);
	suite_apply_known(s, test, find);
	note_polluter(s, find);
	if (is_isolated || find->pin || test->unisolated)
		test_record_add_find(test, find);
	else
		test->unisolated = finds_append(&test->finds, find);
}

void isolation_add(struct suite *s, struct test_record *test, const json_t *account)
{
	struct find *find = suite_read_find(s, test->batch->unit->dir, json_object_get(account, "find"));
	const bool passes = account_flag(account, "passes");

	test->isolations++;
	test->isolation_cut = account_flag(account, "cut");
	if (test->suspicion != SUSPICION_STUCK && (find || !test->isolation_cut))
		test_record_set_unconfirmed(test, NULL);
	test->batch->clock.dismissed += (unsigned)account_number(account, "dismissed");
	test->passed_alone += account_number(account, "passed_alone");
	test->failed_alone += account_number(account, "failed_alone");
	if (!test_record_has_passed(test)) {
		test_record_count(test, OUTCOME_FAILED, account_number(account, "failed_alone"));
		test_record_count(test, OUTCOME_PASSED, passes);
	}
	if (json_object_get(account, "warnings"))
		test_record_add_notes(test, account);
	if (find || passes)
		test->abandoned_ms = 0;
	else if (test->suspicion == SUSPICION_STUCK) /* no other run may make it a pass */
		test->unhuntable = true;
	if (find)
		add_find(s, test, find, !account_flag(account, "unisolated"));
	if (!test->problem.len)
		buf_adds(&test->problem, account_text(account, "error"));
	suite_update(s, test);
	test->suspicion = SUSPICION_NONE;
	suite_report_news(&s->en->reporter, test);
}
