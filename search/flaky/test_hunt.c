#include "search/flaky/test_hunt.h"

#include "engine/threads/result.h"
#include "engine/threads/stall.h"
#include "run/observed.h"
#include "search/flaky/account.h"
#include "search/flaky/excused_runs.h"
#include "search/flaky/failed/sighting.h"
#include "search/flaky/hunt_plan.h"
#include "search/flaky/likely_reason.h"
#include "search/flaky/origin.h"
#include "search/hunt/noise/noise.h"
#include "search/hunt/recipe.h"
#include "search/flaky/results/test_results.h"

#include <string.h>
#include <time.h>

enum { SEED_LIMIT = 1000000, SLEEP_NS = 1000000 };

struct account {
	const struct task *hunt;
	struct engine *command;
	json_t *j;
	unsigned usual_cpus, profiles;
	timer_t patience; /* sends SIGTERM, which ends a hunt cleanly */
	bool has_timer, has_failed;
	bool has_pins; /* without pin files, trial.known only means that the symptom has a find */
	enum sighting_kind sighting;
};

static void set_patience(const struct account *a, int64_t ms)
{
	if (a->has_timer)
		timer_settime(a->patience, 0, &(struct itimerspec){.it_value = {ms / 1000, ms % 1000 * 1000000}}, NULL);
}

/*
 * Returns whether the hunt is still within its time, and cancels the timer that would stop a slow run. A test's first
 * hunt is only a brief trial, so it ends after patience_ms unless a run has failed. Only the first run is ever stopped
 * by the timer, because a later slow run may be the rare hang.
 */
static bool has_patience(struct account *a, const struct trial *t)
{
	const struct task *h = a->hunt;

	a->has_failed |= outcome_is_bad(&t->res);
	set_patience(a, 0);
	return a->has_failed || !h->patience_ms || h->test->hunts || t->run == 1 ||
	       sweep_now_ms() - h->started_ms < h->patience_ms;
}

/*
 * Returns whether a hunt should stop searching because this run has a new failure. The failure is still shrunk, but the
 * remaining time is worth more to the other tests. A hunt does not stop if its first run fails, because other seeds
 * have yet to be tried. Unless h->ends_at_failure is set, it also continues after a failure that may need a long stall
 * or a fault.
 */
static bool settles_test(const struct task *h, const struct trial *t)
{
	if (t->run == 1 || !t->kept || t->known || outcome_of(&t->res) != OUTCOME_FAILED)
		return false;
	if (h->ends_at_failure)
		return true;
	return h->for_s && h->test->hunts && recipe_stall_ns(t->user) <= LIKELY_DELAY_NS &&
	       !plan_has_fault(&((const struct recipe *)t->user)->plan);
}

/*
 * Returns whether the run shows the failure that -failed names, without a stall beyond -max-stall. Also tells the
 * command's process about the run if it is the most convincing reproduction so far.
 */
static bool reproduces(struct account *a, const struct trial *t)
{
	const enum sighting_kind kind = recipe_stall_ns(t->user) > a->hunt->likely.limits.max_stall_ns
						? SIGHTING_LONG_STALL
						: SIGHTING_ORDINARY;
	struct failure failure = {0};

	if (!t->dir || (t->known && a->has_pins) || !failure_report_find(a->hunt->likely.report, &t->res, &failure))
		return false;
	if (kind > a->sighting)
		sighting_send_of_hunt(a->hunt, t, &failure, kind);
	a->sighting = MAX(a->sighting, kind);
	failure_clear(&failure);
	return kind == SIGHTING_ORDINARY;
}

/*
 * Returns whether the run has a new failure, and its stall is a reply that is at most LIKELY_REPLY_NS late. The search
 * can then stop: further runs would only delay that reply for longer, and runs of a browser are expensive.
 */
static bool needs_likely_reply(const struct trial *t)
{
	const struct stall stall = stall_of(NULL, &((const struct recipe *)t->user)->plan);

	return t->kept && !t->known && outcome_of(&t->res) == OUTCOME_FAILED && stall.kind == STALL_REPLY &&
	       stall.ns <= LIKELY_REPLY_NS;
}

static bool ends_search(struct account *a, const struct trial *t)
{
	const struct task *h = a->hunt;

	if (!h->likely.report && (needs_likely_reply(t) || settles_test(h, t)))
		return true;
	/* A first run that fails has yet to be tried with other seeds. */
	return (h->likely.report && reproduces(a, t) && t->run > 1) ||
	       (h->search_ms && t->run >= HURRIED_RUNS && sweep_now_ms() - h->started_ms >= h->search_ms);
}

static void count_run(json_t *j, struct account_key key, bool holds)
{
	account_set_number(j, key, account_number(j, key) + holds);
}

/* Counts a finished run of the hunt in the task's JSON result. Returns whether the hunt should continue. */
static bool see_run(void *ctx, const struct trial *t)
{
	json_t *j = ((struct account *)ctx)->j, *threads = threads_result(&t->res);
	const enum outcome outcome = outcome_of(&t->res);
	const bool first_passed = t->run == 1 && outcome == OUTCOME_PASSED;
	const struct test_record *test = ((struct account *)ctx)->hunt->test;
	const enum test_state state = first_passed ? test_state_alone(test->listed, &t->cfg, &t->res) : STATE_PASSED;
	const bool no_test = first_passed && gaps_have(&t->res.gaps, GAP_NO_TEST);
	const bool skipped = no_test || state == STATE_SKIPPED || (state == STATE_WAITING && test->passes) ||
			     (first_passed && gaps_have(&t->res.gaps, GAP_ALL_SKIPPED));
	const bool has_held = !recipe_has_noise(t->user) && threads_first_hold_ns(threads) >= 0;
	struct buf why = {0};

	if (t->run == 1) {
		likely_reason_of_run(j, t);
		/* Syscalls and computation account for the virtual time of a test that never waits. */
		account_set_if(j, ACCOUNT_HAS_TIMERS,
			       t->res.virtual_ns > 2 * (int64_t)t->res.calls * t->cfg.call_cost_ns + SLEEP_NS);
	}
	if (outcome == OUTCOME_UNDECIDED || outcome == OUTCOME_ERROR) {
		outcome_describe(&t->res, &why);
		account_set_text(j, ACCOUNT_UNDECIDED, &why);
	}
	account_set_if(j, ACCOUNT_HAS_THREADS, has_held);
	account_set_if(j, ACCOUNT_HAS_CONFLICTS,
		       json_array_size(json_object_get(json_object_get(threads, "profile"), "conflicts")));
	if (t->run == 1 || (t->cfg.thread_profile && !((struct account *)ctx)->profiles++))
		account_set_number(j, ACCOUNT_OPENING_MS,
				   account_number(j, ACCOUNT_OPENING_MS) + (uint64_t)t->res.real_ms);
	account_set_if(j, ACCOUNT_STUCK_ON_ONE_CPU,
		       t->res.cls == CLASS_TIMEOUT && t->cfg.cpus == 1 && ((struct account *)ctx)->usual_cpus > 1);
	account_set_if(j, ACCOUNT_MATCHED, t->res.matched_output);
	account_set_if(j, ACCOUNT_SKIPPED, skipped);
	account_set_if(j, ACCOUNT_UNREPORTED, state == STATE_WAITING && !test->passes);
	account_set_if(j, ACCOUNT_NO_TEST, no_test);
	excused_runs_note(((struct account *)ctx)->command, t, j);
	count_run(j, ACCOUNT_COSTLY_RUNS, t->res.too_costly);
	count_run(j, ACCOUNT_STALLED_RUNS, recipe_stall_ns(t->user) > 0);
	count_run(j, ACCOUNT_SWITCHED_RUNS, !recipe_stall_ns(t->user) && has_held);
	buf_clear(&why);
	json_decref(threads);
	return has_patience(ctx, t) && !ends_search(ctx, t) && !skipped;
}

static void add_finds(const struct account *a, const struct finds *finds)
{
	json_t *list = json_array();

	for (size_t i = 0; i < finds->n; i++) {
		json_t *find = find_json(finds->v[i]);

		account_set_if(find, ACCOUNT_MATCHED, finds->v[i]->matched);
		if (finds->v[i]->count)
			json_array_append(list, find);
		json_decref(find);
	}
	account_set(a->j, ACCOUNT_FINDS, list);
}

static void see_end(void *ctx, const struct hunt_summary *s)
{
	const struct account *a = ctx;
	const struct tally tally = *s->tally;

	set_patience(a, 0);
	account_set(a->j, ACCOUNT_DOUBTS, tally_doubts_json(&tally));
	account_set_number(a->j, ACCOUNT_RUNS, tally.done);
	account_set_number(a->j, ACCOUNT_PASSED, tally.count[OUTCOME_PASSED]);
	account_set_number(a->j, ACCOUNT_FAILED, tally.count[OUTCOME_FAILED]);
	account_set_number(a->j, ACCOUNT_SEARCH_MS, (uint64_t)s->search_ms);
	account_set_number(a->j, ACCOUNT_LAST_NEW_RUN, s->last_new_run);
	account_set_number(a->j, ACCOUNT_OTHER_SEEDS, s->other_seeds);
	account_set_if(a->j, ACCOUNT_OTHER_SEED_PASSED, s->other_seed_passed);
	account_set(a->j, ACCOUNT_ERROR, json_bytes(s->error, strlen(s->error)));
	if (s->walk)
		account_set(a->j, ACCOUNT_WALK, json_string(s->walk));
	add_finds(a, s->finds);
	json_dumpfd(a->j, a->hunt->account, JSON_COMPACT);
}

/*
 * Sets the hunt's seed, runs, time and jobs. The seed depends on the name of the test or of its file, so neither a
 * filter nor a shard changes a test's runs.
 */
static void set_budget(struct run_options *run, const struct task *h)
{
	const struct listed_test *test = h->test->listed;
	const char *name = test->loads ? test->loads : test->name;
	const uint64_t seed = 1 + mix_text(mix_text(h->seed, "") + h->test->hunts, name) % SEED_LIMIT;

	seeds_set(&run->seeds, seed, seed);
	run->max_runs = h->runs;
	run->for_s = h->for_s;
	run->jobs = h->jobs;
}

int test_hunt(const struct task *h, const struct suite *s)
{
	struct hunt_options *o = s->o;
	struct account account = {
		.hunt = h, .command = s->en, .j = json_object(), .usual_cpus = o->run.cfg.cpus, .has_pins = o->known};
	struct sigevent end = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGTERM};
	const struct hunt_watcher watcher = {&account, see_run, see_end};
	int status;

	set_budget(&o->run, h);
	o->run.cfg.test = h->test->listed->name;
	origin_set_hunt(&o->run, h->test);
	o->run.files.stored = 0;
	o->watcher = &watcher;
	o->skips_long_stalls = h->skips_long_stalls;
	o->likely = &h->likely;
	o->aim = &h->aim;
	o->series_s = h->series_s;
	account.has_timer = !timer_create(CLOCK_MONOTONIC, &end, &account.patience);
	set_patience(&account, h->patience_ms);
	status = hunt_run(o);
	if (account.has_timer)
		timer_delete(account.patience);
	o->watcher = NULL;
	o->likely = NULL;
	o->aim = NULL;
	json_decref(account.j);
	return status;
}
