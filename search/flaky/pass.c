#include "search/flaky/pass.h"

#include "report/report_output.h"
#include "run/host_files/epoch.h"
#include "run/result.h"
#include "search/flaky/account.h"
#include "search/flaky/batch_run.h"
#include "search/flaky/excused_runs.h"
#include "search/flaky/failed/reproduction.h"
#include "search/flaky/failed/sighting.h"
#include "search/flaky/likely_reason.h"
#include "search/flaky/runners/runner.h"

#include <stdlib.h>
#include <string.h>

enum {
	SHARED_CALLS_MIN = 2000, /* a run with fewer syscalls gains little from a snapshot */
	/*
	 * At the deadline, a run counts as stuck if it was silent for this many times its usual duration, plus
	 * STUCK_AT_LEAST_MS.
	 */
	SLOWER_AT_MOST = 5,
	STUCK_AT_LEAST_MS = 3000,
	ODD_CLOCK_ISOLATIONS = 3, /* the most isolations of one test for an unusual clock */
	TIMER_NS = 10000000,      /* a test that takes this much virtual time has probably waited for a timer */
};

/*
 * Returns whether the suite run has an order of tests that the user's test command would never have. Returns false if
 * `test` runs in parallel with others, because such tests have no fixed order.
 */
static bool is_reordered(const struct pass *pass, const struct test_record *test)
{
	const struct batch *batch = pass->batch;
	size_t in_order = 0;

	if ((batch->unit->flags & UNIT_ANY_ORDER) ||
	    test_list_has(&batch->parallel, (test->parent ? test->parent : test)->listed))
		return false;
	for (size_t i = 0; i < batch->tests.n && in_order < pass->tests.n; i++)
		in_order += batch->tests.v[i] == pass->tests.v[in_order];
	return pass->shuffle || in_order < pass->tests.n;
}

/*
 * Returns whether this failure is a better one to search for a cause than the failure already chosen for the test, if
 * any. Ties go to the lower run number, so that the choice does not depend on the order in which suite runs end.
 */
static bool is_better_evidence(const struct test_record *test, const struct pass *pass, const struct find *find,
			       enum suspicion suspicion)
{
	const struct find *suspected = suspicion == SUSPICION_ODD_CLOCK ? test->unconfirmed : test->unisolated;

	if (test->suspicion == suspicion && find &&
	    reproduction_is_shown_by(test, find) != reproduction_is_shown_by(test, suspected))
		return reproduction_is_shown_by(test, find);
	if (suspicion == SUSPICION_ODD_CLOCK && test->isolations >= ODD_CLOCK_ISOLATIONS)
		return false;
	if (test->suspicion == suspicion && test->suspect_reordered != is_reordered(pass, test))
		return test->suspect_reordered;
	if (test->suspicion == suspicion)
		return pass->number < test->suspect_in->number;
	return suspicion > test->suspicion && test_record_wants_failure(test, find, is_reordered(pass, test));
}

/* Returns whether the test has a find which says that it fails from some date on. */
static bool has_expired(const struct test_record *test)
{
	for (size_t i = 0; i < test->finds.n; i++)
		for (size_t k = 0; k < test->finds.v[i]->record.causes.n; k++)
			if (!strcmp(test->finds.v[i]->record.causes.v[k].kind, "expiry"))
				return true;
	return false;
}

/* ---- in the task's process ---- */

struct reading {
	const struct task *task;
	const struct suite *s;
	json_t *account;
	struct map positions; /* from a listed test to its element of unit->tests */
	struct run_events events;
	bool is_ordinary;
	size_t new_failures;
	size_t usual_turns; /* thread switches during a test that does not use threads itself */
	bool has_news;      /* the records will change, so the task's copy of them is out of date */
	bool never_asked;   /* the runner never asked for the suite run's order and seed */
};

/* Returns the find for a failure as JSON. The run is stored only if the failure is new. */
static json_t *failure_json(struct reading *r, const struct batch_run *run, struct trial *t,
			    const struct test_outcome *outcome, const struct test_record *test)
{
	struct find *find = batch_run_find(t, outcome);
	bool is_new = !test || is_better_evidence(test, run->pass, find,
						  r->is_ordinary ? SUSPICION_FAILED : SUSPICION_ODD_CLOCK);
	json_t *j;

	if (test)
		suite_apply_known(r->s, test, find);
	if (test && t->cfg.usual_epoch_s && has_expired(test))
		is_new = false;
	else if (test && find->pin)
		is_new = !test->finds.n;
	r->has_news |= is_new;
	if (run->end == BATCH_ENDED && is_new && (r->is_ordinary || find->pin) && !run->shares_loading) {
		batch_run_store(t, run->pass->batch->unit->name);
		find_set_dir(find, t->dir);
	}
	j = find_json(find);
	find_free(find);
	return j;
}

static json_t *outcome_json(struct reading *r, const struct batch_run *run, struct trial *t,
			    const struct test_outcome *outcome)
{
	struct listed_test **position = map_get(&r->positions, (uintptr_t)outcome->listed);
	const bool is_timed = outcome->ended_ns > outcome->started_ns;
	json_t *j = json_object();
	bool is_sighting;
	char *text;

	account_set_number(j, ACCOUNT_POSITION, (uint64_t)(position - run->pass->batch->unit->tests));
	account_set_number(j, ACCOUNT_STATE, outcome->state);
	if (outcome->is_subtest)
		account_set(j, ACCOUNT_SUBTEST, json_exact(outcome->id));
	account_set_if(j, ACCOUNT_OVERLAPPED, outcome->overlapped);
	account_set_if(j, ACCOUNT_HAS_THREADS,
		       !is_timed || run_events_have_threads(&r->events, outcome->started_ns, outcome->ended_ns));
	account_set_if(j, ACCOUNT_HAS_TIMERS,
		       !run->pass->number && outcome->ended_ns - outcome->started_ns >= TIMER_NS);
	if (run->logs_turns) {
		const size_t turns = run_turns_between(&t->res.turns, outcome->started_ns, outcome->ended_ns);

		/* Short timeouts count only if no other thread ran, as a runtime's threads have them in any test. */
		if (!turns && run_leads_between(&t->res.turns, outcome->started_ns, outcome->ended_ns))
			account_set_if(j, ACCOUNT_HAS_TIMERS, true);
		account_set_number(j, ACCOUNT_TURNS, turns);
		account_set_number(j, ACCOUNT_ACTIVITIES,
				   run_events_activities(&r->events, outcome->started_ns, outcome->ended_ns) |
					   (turns > 2 * r->usual_turns + 1 ? ACTIVITY_WAKES : 0));
	}
	if (run->pass->unfiltered || !suite_record(r->s, outcome->listed) || !batch_run_blames(run, t, outcome))
		return j;
	is_sighting = sighting_send_of_batch(r->task, r->s, run, t, outcome);
	r->has_news |= is_sighting;
	if (!is_sighting && outcome->state == STATE_FAILED && !INPUT_GIVEN(&r->s->o->run, ticks) &&
	    !(run->pass->batch->unit->flags & UNIT_OPAQUE) &&
	    clock_excuses(&t->cfg, outcome->ended_ns - outcome->started_ns, r->new_failures)) {
		account_set_if(j, ACCOUNT_EXCUSED, true);
		return j;
	}
	account_set(j, ACCOUNT_FIND,
		    failure_json(r, run, t, outcome,
				 suite_record(r->s, outcome->is_subtest ? unit_subtest(outcome->listed, outcome->id)
									: outcome->listed)));
	text = outcome->symptom ? xasprintf("%s\n%s", outcome->symptom->message, outcome->symptom->lines) : xstrdup("");
	likely_reason(j, t, &r->events, is_timed ? outcome->ended_ns : INT64_MAX, text);
	free(text);
	return j;
}

static size_t count_new_failures(const struct suite *s, const struct test_results *results)
{
	size_t n = 0;

	for (size_t i = 0; i < results->n; i++) {
		const struct test_outcome *outcome = &results->v[i];
		const struct test_record *test = outcome->listed ? suite_record(s, outcome->listed) : NULL;

		n += outcome->state == STATE_FAILED && !outcome->is_subtest && test && test_record_has_passed(test);
	}
	return n;
}

/*
 * Returns whether this test explains why the run did not pass. A test that failed before parallel tests crashed does
 * not.
 */
static bool explains_end(const struct batch_run *run, const struct trial *t, const struct test_outcome *outcome)
{
	if (!outcome->listed || !batch_run_blames(run, t, outcome))
		return false;
	if (outcome->state == STATE_RUNNING)
		return true;
	for (size_t i = 0; !outcome->overlapped && i < run->results.n; i++)
		if (run->results.v[i].state == STATE_RUNNING && run->results.v[i].overlapped)
			return false;
	return verdict_status(t->res.cls) == STATUS_FAIL;
}

/*
 * Returns the find for a failure outside any test as JSON. If a test has failed too, the run's symptoms describe that
 * test and not the later crash, so the find gets a generic message.
 */
static json_t *outside_json(struct reading *r, const struct batch_run *run, struct trial *t)
{
	struct symptom symptom = {.source = SYMPTOM_VERDICT};
	char id[] = "(outside its tests)";
	const struct test_outcome crash = {.id = id, .symptom = &symptom};
	bool has_failure = false;

	SYMPTOM_SET(symptom.message, "the program ended while parallel tests were running");
	for (size_t i = 0; verdict_status(t->res.cls) == STATUS_FAIL && i < run->results.n; i++)
		has_failure |= run->results.v[i].state == STATE_FAILED && run->results.v[i].listed;
	return failure_json(r, run, t, has_failure ? &crash : NULL, run->pass->batch->outside);
}

/*
 * Returns whether earlier suite runs have reported all of this one's tests. If so, a run that reports none has failed
 * in their common setup.
 */
static bool has_started_before(const struct suite *s, const struct pass *pass)
{
	for (size_t i = 0; i < pass->tests.n; i++) {
		const struct test_record *test = suite_record(s, pass->tests.v[i]);

		if (test && !test->passes)
			return false;
	}
	return pass->number > 0;
}

static int by_size(const void *a, const void *b)
{
	return (*(const size_t *)a > *(const size_t *)b) - (*(const size_t *)a < *(const size_t *)b);
}

/*
 * Returns the lower quartile of the thread switches per test. That estimates the switches of the runner's own threads,
 * which occur in every test.
 */
static size_t count_usual_turns(const struct test_results *results, const struct buf *turns)
{
	size_t *counts = xnewn(size_t, results->n + 1), n = 0, usual;

	for (const struct test_outcome *test = results->v; test < results->v + results->n; test++)
		if (test->state != STATE_SKIPPED)
			counts[n++] = run_turns_between(turns, test->started_ns, test->ended_ns);
	qsort(counts, n, sizeof *counts, by_size);
	usual = counts[n / 4];
	free(counts);
	return usual;
}

/*
 * Records in r->account whether later suite runs of these tests should start or stop using a snapshot taken after the
 * runner has loaded them. The decision counts syscalls and not time, so that -runs makes the same runs on every
 * machine.
 */
static void judge_sharing(struct reading *r, const struct batch_run *run, const struct trial *t)
{
	const struct test_unit *unit = run->pass->batch->unit;

	if (run->end != BATCH_ENDED)
		return;
	r->never_asked = run->shares_loading && !t->res.test_was_read;
	account_set_if(r->account, ACCOUNT_MAY_SHARE,
		       !run->pass->number && unit->runner->asks && !(unit->flags & UNIT_OPAQUE) &&
			       (t->res.calls >= SHARED_CALLS_MIN || batch_is_lone(r->s, run->pass->batch)) &&
			       t->cfg.epoch_s < EPOCH_LATEST_FILE);
	account_set_if(r->account, ACCOUNT_ENDS_SHARING,
		       t->res.branch.is_branch && !t->cfg.ticks && t->res.branch.from_syscall < t->res.calls / 3);
}

/* Writes the results of a suite run, including each test's outcome, into the JSON object that the task returns. */
static void read_run(struct batch_run *run, struct trial *t)
{
	struct reading *r = run->ctx;
	json_t *tests = json_array();
	const bool is_bad = run->end == BATCH_ENDED && outcome_is_bad(&t->res);
	bool is_explained = false, is_in_test = false, is_in_setup;

	if (!run->pass->number) /* a newer file may have advanced the run's date */
		run->pass->epoch_s = t->cfg.epoch_s;
	/* Only a run that has ended reports its ticks. */
	r->is_ordinary = clock_is_ordinary(&t->cfg, &t->res.ticks) && (run->end == BATCH_ENDED || !t->cfg.ticks);
	r->new_failures = count_new_failures(r->s, &run->results);
	r->events = run_events_read(t->cfg.trace_fd);
	r->usual_turns = count_usual_turns(&run->results, &t->res.turns);
	judge_sharing(r, run, t);
	excused_runs_note(r->s->en, t, r->account);
	for (size_t i = 0; i < run->results.n; i++) {
		const struct test_outcome *outcome = &run->results.v[i];

		is_explained |= explains_end(run, t, outcome);
		is_in_test |= outcome->state == STATE_RUNNING && suite_record(r->s, outcome->listed);
		if (map_get(&r->positions, (uintptr_t)outcome->listed))
			json_array_append_new(tests, outcome_json(r, run, t, outcome));
	}
	is_in_setup = is_bad && !json_array_size(tests) && has_started_before(r->s, run->pass);
	/* On a later date, a certificate may have expired, or the tests may have other names. */
	if (is_bad && !is_explained && (json_array_size(tests) || (is_in_setup && !t->cfg.usual_epoch_s)) &&
	    r->is_ordinary && !run->pass->unfiltered)
		account_set(r->account, ACCOUNT_OUTSIDE, outside_json(r, run, t));
	if (run->end == BATCH_ENDED && r->s->o->run.keep)
		batch_run_store(t, run->pass->batch->unit->name);
	if (!json_array_size(tests) && run->end == BATCH_ENDED && t->res.cls == CLASS_SETUP)
		account_set(r->account, ACCOUNT_ERROR, json_bytes(t->res.message, strlen(t->res.message)));
	account_set(r->account, ACCOUNT_TESTS, tests);
	account_set_if(r->account, ACCOUNT_LATER_DATE, t->cfg.usual_epoch_s);
	account_set_if(r->account, ACCOUNT_ODD_CLOCK, !r->is_ordinary);
	account_set_if(r->account, ACCOUNT_IN_TEST, is_in_test);
	account_set_if(r->account, ACCOUNT_IN_SETUP, is_in_setup);
	account_set_if(r->account, ACCOUNT_CLEAN, run->end == BATCH_ENDED && t->res.cls == CLASS_PASS);
	account_set_number(r->account, ACCOUNT_EPOCH_S, (uint64_t)run->pass->epoch_s);
	account_set_number(r->account, ACCOUNT_VIRTUAL_NS, (uint64_t)t->res.virtual_ns);
	if (r->s->o->run.cfg.verbose)
		report_all_output(stderr, t->cfg.output_fd);
	free(r->events.v);
}

/* Makes one suite run, and replaces r->account by a new JSON object with its results. */
static void make_run(struct engine *en, struct reading *r, struct batch_run run)
{
	const int64_t usual_ms = run.pass->number ? run.pass->batch->usual_ms : 0, started_ms = sweep_now_ms();

	json_decref(r->account);
	r->account = json_object();
	r->has_news = r->never_asked = false;
	batch_run(en, &run);
	if (run.end == BATCH_CUT && usual_ms && run.waited_ms > SLOWER_AT_MOST * usual_ms + STUCK_AT_LEAST_MS)
		run.end = BATCH_STUCK; /* the end of the budget must not hide a hang */
	account_set_number(r->account, ACCOUNT_END, run.end);
	account_set_number(r->account, ACCOUNT_WAITED_MS, (uint64_t)run.waited_ms);
	account_set_number(r->account, ACCOUNT_MS, (uint64_t)(sweep_now_ms() - started_ms));
}

/* Adds the gaps of the suite runs to the account. They have no faults, and a test without a verdict is only that
 * test's. */
static void note_gaps(const struct engine *en, struct reading *r)
{
	const struct tally gaps = {
		.gaps = en->tally.gaps, .shared_gaps = en->tally.shared_gaps, .passed = PASSED_CONTROLS};

	if (gaps.gaps.len || gaps.shared_gaps.len)
		account_set(r->account, ACCOUNT_DOUBTS, tally_doubts_json(&gaps));
}

/*
 * Makes one suite run, and returns whether the same process may make another from its snapshot of the loaded tests. A
 * run from the snapshot changes the date after loading, which can fail a correct test. So a run with a new failure is
 * repeated from the start, with one date, and only that run counts. If a failure on the default date then disappears,
 * snapshots could hide failures too, so these tests stop using them.
 */
static bool make_pass(struct engine *en, struct reading *r, const struct task *task, struct pass *pass)
{
	struct batch_run run = {.pass = pass,
				.patience_ms = task->patience_ms,
				.deadline_ms = task->for_s ? task->started_ms + task->for_s * 1000 : 0,
				.shares_loading = task->pass->followers > 0,
				.keeps_snapshots = task->pass->followers > 0,
				.logs_turns = !pass->number,
				.ctx = r,
				.see = read_run};

	make_run(en, r, run);
	/* If no test ran, the runner failed while loading, and so had no chance to ask. */
	if (r->never_asked && json_array_size(account_get(r->account, ACCOUNT_TESTS)))
		pass->pass_seed = 0;
	if (run.shares_loading && (r->has_news || !pass->pass_seed)) {
		const bool has_usual_date = !account_flag(r->account, ACCOUNT_LATER_DATE), had_news = r->has_news;

		run.shares_loading = false;
		if (run.deadline_ms && r->has_news)
			run.deadline_ms += SLOWER_AT_MOST * pass->batch->usual_ms + STUCK_AT_LEAST_MS;
		make_run(en, r, run);
		account_set_if(r->account, ACCOUNT_NEVER_ASKED, !pass->pass_seed);
		account_set_if(r->account, ACCOUNT_ENDS_SHARING, !pass->pass_seed || (has_usual_date && !r->has_news));
		if (had_news && has_usual_date && !r->has_news &&
		    account_number(r->account, ACCOUNT_END) == BATCH_ENDED)
			gap_add(&en->tally.gaps, GAP_DISTURBED, "the shared loading of the tests");
	}
	note_gaps(en, r);
	return account_number(r->account, ACCOUNT_END) == BATCH_ENDED && !r->has_news && !r->never_asked &&
	       !account_flag(r->account, ACCOUNT_ENDS_SHARING) && !account_flag(r->account, ACCOUNT_IN_TEST);
}

json_t *pass_run(const struct task *task, const struct suite *s)
{
	const struct test_unit *unit = task->pass->batch->unit;
	struct reading r = {.task = task, .s = s, .account = json_object()};
	json_t *account, *followers = json_array();
	struct engine en;
	bool goes_on;

	for (size_t i = 0; i < unit->n; i++)
		map_put(&r.positions, (uintptr_t)unit->tests[i], &unit->tests[i]);
	goes_on = engine_open(&en, &s->o->run, REPORT_NONE) == 0 && make_pass(&en, &r, task, task->pass);
	account = json_incref(r.account);
	for (uint64_t n = 1; goes_on && n <= task->pass->followers; n++) {
		struct pass *pass;

		if (task->followers_ms && sweep_now_ms() - task->started_ms >= task->followers_ms)
			break;
		pass = pass_follower(task->pass, n);
		goes_on = make_pass(&en, &r, task, pass);
		json_array_append(followers, r.account);
		free(pass->tests.v);
		free(pass);
	}
	account_set(account, ACCOUNT_FOLLOWERS, followers);
	batch_run_close(&en, r.account);
	json_decref(r.account);
	map_clear(&r.positions);
	return account;
}

/* ---- in the command's process ---- */

static void mark_for_isolation(struct test_record *test, struct pass *pass, const struct find *find,
			       enum suspicion suspicion)
{
	test_record_suspect(test, pass, find, suspicion, is_reordered(pass, test));
	test_record_note_seed(test, pass->command_seed);
	pass->is_evidence = true;
}

static void add_failure(struct suite *s, struct pass *pass, struct test_record *test, const json_t *j, bool odd_clock)
{
	struct find *find = suite_read_find(s, pass->batch->unit->dir, account_get(j, ACCOUNT_FIND));
	const enum suspicion suspicion = odd_clock ? SUSPICION_ODD_CLOCK : SUSPICION_FAILED;
	const bool is_better = is_better_evidence(test, pass, find, suspicion);

	ENSURE(find);
	suite_apply_known(s, test, find);
	test_record_count(test,
			  odd_clock && !find->pin && (is_better || !finds_failures(&test->finds)) ? OUTCOME_UNDECIDED
												  : OUTCOME_FAILED,
			  1);
	if (is_better && (!find->pin || (!odd_clock && !test_record_has_passed(test) && !test->isolations)))
		mark_for_isolation(test, pass, find, suspicion);
	if (!find->pin && odd_clock && is_better) {
		test_record_set_unconfirmed(test, find);
	} else if (!find->pin && !is_better) {
		if (test->unisolated)
			test->unisolated->count++;
		find_free(find);
	} else if (find->pin) {
		test_record_add_find(test, find);
	} else {
		find->count += test_record_drop_unisolated(test);
		test->unisolated = finds_append(&test->finds, find);
		test_record_add_notes(test, j);
	}
}

static void add_success(const struct pass *pass, struct test_record *test, bool whole)
{
	test_record_count(test, OUTCOME_PASSED, 1);
	test->passed_whole |= whole;
	test->passed_in_order |= !pass->number && pass->tests.n > 1;
}

/* Adds one test's result to its record. Returns whether the listed test needs no further run in this suite run. */
static bool add_outcome(struct suite *s, struct pass *pass, struct test_record *test, const json_t *j,
			const json_t *account)
{
	const enum test_state state = (enum test_state)account_number(j, ACCOUNT_STATE);
	const bool odd_clock = account_flag(account, ACCOUNT_ODD_CLOCK);
	struct test_record *top = test->parent ? test->parent : test;

	if (account_get(j, ACCOUNT_FIND) && account_flag(account, ACCOUNT_LATER_DATE) && has_expired(test)) {
		test_record_count(test, OUTCOME_FAILED, 1);
	} else if (account_get(j, ACCOUNT_FIND)) {
		add_failure(s, pass, test, j, odd_clock);
	} else if (account_flag(j, ACCOUNT_EXCUSED)) {
		test_record_count(test, OUTCOME_UNDECIDED, 1);
		pass->batch->clock.dismissed++;
	} else if (state == STATE_PASSED || state == STATE_SUBTEST_FAILED) {
		add_success(pass, test, state == STATE_PASSED);
	} else if (state == STATE_SKIPPED) {
		test_record_count(test, OUTCOME_UNDECIDED, !test->skips++);
	} else if (state == STATE_RUNNING && account_number(account, ACCOUNT_END) == BATCH_STUCK) {
		if (is_better_evidence(test, pass, NULL, SUSPICION_STUCK)) {
			mark_for_isolation(test, pass, NULL, SUSPICION_STUCK);
			test->stuck_on_one_cpu = batch_run_config(&s->o->run, pass).cpus == 1 && s->o->run.cfg.cpus > 1;
			test->abandoned_ms = (int64_t)account_number(account, ACCOUNT_WAITED_MS);
		}
	} else {
		return false;
	}
	top->leaves_passes |= state == STATE_RUNNING && (!odd_clock || test->abandoned_ms) &&
			      !(pass->batch->unit->flags & UNIT_OPAQUE);
	test->searched |= ++test->passes > 1 || test->earlier_passes;
	test->has_threads |= account_flag(j, ACCOUNT_HAS_THREADS);
	test->activities |= (unsigned)account_number(j, ACCOUNT_ACTIVITIES);
	test->turns = MAX(test->turns, account_number(j, ACCOUNT_TURNS));
	test->has_timers |= account_flag(j, ACCOUNT_HAS_TIMERS);
	pass->batch->wants_hunts |=
		test->has_threads || test->has_timers || test->activities || test->finds.n || test->failed_before;
	test->ms += pass->ms / (int64_t)json_array_size(account_get(account, ACCOUNT_TESTS));
	tally_add_doubts(&test->doubts, account_get(account, ACCOUNT_DOUBTS));
	suite_update(s, test);
	return !test->parent || state == STATE_RUNNING;
}

/*
 * Returns whether the run hung outside any test: as the runner loaded or exited, or in a test that it did not announce.
 */
static bool is_stuck_outside(const json_t *account)
{
	return account_number(account, ACCOUNT_END) == BATCH_STUCK && !account_flag(account, ACCOUNT_IN_TEST);
}

static void add_outside(struct suite *s, struct batch *batch, const json_t *account)
{
	struct find *find = suite_read_find(s, batch->unit->dir, account_get(account, ACCOUNT_OUTSIDE));

	batch->clean_runs += account_flag(account, ACCOUNT_CLEAN);
	if (batch->outside)
		test_record_count(batch->outside, OUTCOME_PASSED, account_flag(account, ACCOUNT_CLEAN));
	if (is_stuck_outside(account))
		suite_outside(s, batch)->abandoned_ms = (int64_t)account_number(account, ACCOUNT_WAITED_MS);
	if (!find)
		return;
	test_record_count(suite_outside(s, batch), OUTCOME_FAILED, 1);
	suite_apply_known(s, batch->outside, find);
	if (finds_failures(&batch->outside->finds))
		find_free(find);
	else
		test_record_add_find(batch->outside, find);
	suite_update(s, batch->outside);
}

static void add_unfiltered(struct suite *s, const struct pass *pass, const json_t *account)
{
	const json_t *tests = account_get(account, ACCOUNT_TESTS);

	for (size_t i = 0; i < pass->tests.n; i++)
		suite_record(s, pass->tests.v[i])->suite_tried = account_number(account, ACCOUNT_END) != BATCH_CUT;
	for (size_t i = 0; i < json_array_size(tests); i++) {
		const json_t *j = json_array_get(tests, i);
		const struct listed_test *listed = pass->batch->unit->tests[account_number(j, ACCOUNT_POSITION)];

		if (account_number(j, ACCOUNT_STATE) != STATE_PASSED || account_get(j, ACCOUNT_SUBTEST) ||
		    !test_list_has(&pass->tests, listed))
			continue;
		suite_record(s, listed)->passed_in_order = true;
		suite_update(s, suite_record(s, listed));
	}
}

/*
 * Returns whether the run has passed and would have named any test that ran. That excludes GoogleTest, because a
 * program may replace its printer.
 */
static bool names_every_test(const struct test_unit *unit, const json_t *account)
{
	return account_flag(account, ACCOUNT_CLEAN) && !account_flag(account, ACCOUNT_IN_TEST) &&
	       !(unit->flags & UNIT_OPAQUE) && unit->runner->progress != PROGRESS_GOOGLETEST;
}

/*
 * Returns a new suite run for the tests of `pass` that are not in `done`, or NULL if none is needed. If no test got a
 * result, it also returns NULL, and leaves the tests to their own hunts, which will show why.
 */
static struct pass *rest_of(struct suite *s, const struct pass *pass, const struct map *done, const json_t *account)
{
	struct pass *rest = pass_like(pass);
	bool is_wanted = false, advances;

	rest->serial |= (account_get(account, ACCOUNT_OUTSIDE) || is_stuck_outside(account)) &&
			(pass->batch->unit->flags & UNIT_PARALLEL);
	for (size_t i = 0; i < pass->tests.n; i++)
		if (!map_get(done, (uintptr_t)pass->tests.v[i]))
			test_list_add(&rest->tests, pass->tests.v[i]);
	advances = rest->tests.n < pass->tests.n || rest->serial != pass->serial;
	for (size_t i = 0; i < rest->tests.n; i++) {
		struct test_record *test = suite_record(s, rest->tests.v[i]);

		is_wanted |= test != NULL;
		if (!test || advances || account_flag(account, ACCOUNT_ODD_CLOCK))
			continue;
		test->leaves_passes = true;
		test->unreported = !test->passes && names_every_test(pass->batch->unit, account);
		if (!test->problem.len)
			buf_adds(&test->problem, account_text(account, ACCOUNT_ERROR));
		suite_update(s, test);
	}
	if (advances && is_wanted)
		return rest;
	suite_release_pass(s, rest);
	return NULL;
}

static void add_entry(struct suite *s, struct pass *pass, const json_t *j, const json_t *account, struct map *done)
{
	const struct listed_test *listed = pass->batch->unit->tests[account_number(j, ACCOUNT_POSITION)];
	char *subtest = json_exact_text(account_get(j, ACCOUNT_SUBTEST));
	struct test_record *test = suite_record(s, listed);

	if (!subtest)
		test_list_add(&pass->started, listed);
	if (account_flag(j, ACCOUNT_OVERLAPPED) && !test_list_has(&pass->batch->parallel, listed))
		test_list_add(&pass->batch->parallel, listed);
	if (!test || add_outcome(s, pass, subtest ? suite_subtest(s, test, subtest) : test, j, account))
		map_put(done, (uintptr_t)listed, pass);
	free(subtest);
}

struct pass *pass_add(struct suite *s, struct pass *pass, const json_t *account)
{
	const json_t *tests = account_get(account, ACCOUNT_TESTS);
	struct pass *rest = NULL;
	struct map done = {0};

	if (pass->unfiltered) {
		add_unfiltered(s, pass, account);
		return NULL;
	}
	if (account_flag(account, ACCOUNT_MAY_SHARE) || account_flag(account, ACCOUNT_ENDS_SHARING))
		pass->batch->shares_loading = account_flag(account, ACCOUNT_MAY_SHARE);
	if (account_flag(account, ACCOUNT_NEVER_ASKED))
		pass->pass_seed = 0;
	pass->epoch_s = (int64_t)account_number(account, ACCOUNT_EPOCH_S);
	if (!pass->number) {
		pass->batch->epoch_s = MAX(pass->batch->epoch_s, pass->epoch_s);
		pass->batch->usual_ms += pass->ms;
		pass->batch->first_was_cut = account_number(account, ACCOUNT_END) == BATCH_CUT;
		pass->batch->clock.usual_ns += (int64_t)account_number(account, ACCOUNT_VIRTUAL_NS);
	}
	for (size_t i = 0; i < json_array_size(tests); i++)
		add_entry(s, pass, json_array_get(tests, i), account, &done);
	add_outside(s, pass->batch, account);
	if ((account_number(account, ACCOUNT_END) != BATCH_CUT || *account_text(account, ACCOUNT_ERROR)) &&
	    !account_flag(account, ACCOUNT_IN_SETUP))
		rest = rest_of(s, pass, &done, account);
	map_clear(&done);
	return rest;
}
