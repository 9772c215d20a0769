#include "search/flaky/batch_run.h"

#include "base/parse/json_get.h"
#include "base/rng.h"
#include "run/after_loading.h"
#include "run/observed.h"
#include "run/result.h"
#include "search/flaky/account.h"
#include "search/flaky/origin.h"
#include "search/flaky/runners/runner.h"
#include "search/flaky/runners/unit.h"
#include "search/flaky/test_options.h"

#include <stdlib.h>
#include <string.h>

enum {
	CHECK_MS = 1000,
	LOADING_TIMEOUTS = 4, /* a runner may take this many times -timeout to load, or to report at all */
	TIMEOUT_MAX_S = 86400,
};

struct watch {
	struct engine *en;
	struct batch_run *run;
	struct unit_command command;
	struct strvec env, env_options;
	const struct trial *trial; /* the running trial; NULL once it has ended */
	size_t events;             /* the starts and ends of tests so far */
	int64_t changed_ms, checked_ms;
	bool stopped;
};

/*
 * Sets the clock, the number of CPUs and the delays of thread wake-ups in *cfg for this suite run. The number of CPUs
 * also decides how many tests run at once. The scheduling policy is left to the seed.
 */
static void vary_config(const struct run_options *o, const struct pass *pass, struct run_config *cfg)
{
	const unsigned cpus = pass->number > 2 && (pass->batch->unit->flags & UNIT_PARALLEL) ? DIMENSION_CPUS : 0;
	struct candidate c = {.cfg = *cfg};
	struct rng rng;

	rng_init(&rng, pass->number, "cpus");
	dimensions_vary(((pass->loop ? 0 : DIMENSIONS_OF_CLOCK) | cpus) & ~dimensions_given(o),
			&(struct variation){.rng = &rng, .number = pass->number, .clock = &pass->clock}, &c);
	dimensions_copy(DIMENSIONS_ALL, cfg, &c.cfg);
	if (json_array_size(pass->loop) && pass->number % 2)
		cfg->switches = json_array_get(pass->loop, pass->number / 2 % json_array_size(pass->loop));
}

struct run_config batch_run_config(const struct run_options *o, const struct pass *pass)
{
	struct run_config cfg = o->cfg;

	cfg.seed = pass->seed;
	cfg.epoch_s = pass->epoch_s;
	vary_config(o, pass, &cfg);
	return cfg;
}

static void begin_after_loading(const struct watch *w, struct trial *t)
{
	t->cfg.pass_seed = w->run->pass->pass_seed;
	t->cfg.test_order = w->command.order.data;
	t->cfg.sched = sched_policy_for(t->cfg.sched, seed_after_loading(&t->cfg, t->cfg.seed));
	if (!w->run->shares_loading)
		return;
	t->cfg.loading_epoch_s = w->run->pass->epoch_s;
	t->points.after_loading = true;
	t->cfg.snapshot_points = &t->points;
}

static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	struct watch *w = ctx;
	struct pass *pass = w->run->pass;
	const struct run_options *o = w->en->o;
	const int64_t timeouts = LOADING_TIMEOUTS + (int64_t)pass->batch->unit->n;

	t->cfg.argv = w->command.argv.v;
	t->cfg.env = (const char *const *)w->env.v;
	t->cfg.env_options = (const char *const *)w->env_options.v;
	t->cfg.seed = pass->seed;
	t->cfg.until_output = NULL;
	t->cfg.trace = MAX(t->cfg.trace, (enum trace_level)TRACE_EVENTS);
	t->cfg.timeout_s = w->run->timeout_s ? w->run->timeout_s
					     : MIN(MIN(o->cfg.timeout_s, (int64_t)TIMEOUT_MAX_S) * timeouts,
						   (int64_t)TIMEOUT_MAX_S);
	if (o->cfg.faults)
		plan_copy_scope(&t->plan, &o->cfg.faults->plan);
	trial_use_plan(t);
	if (!pass->epoch_s)
		pass->epoch_s = test_options_epoch(o, &t->cfg);
	t->cfg.epoch_s = pass->epoch_s;
	vary_config(o, pass, &t->cfg);
	if (w->run->clock) {
		dimensions_copy(DIMENSIONS_OF_CLOCK | DIMENSION_CPUS, &t->cfg, w->run->clock);
		t->cfg.draws = w->run->clock->draws;
		t->cfg.switches = json_is_array(w->run->clock->switches) ? w->run->clock->switches : NULL;
	}
	if (pass->pass_seed)
		begin_after_loading(w, t);
	t->cfg.log_turns = w->run->logs_turns;
	w->trial = t;
	return SOURCE_TRIAL;
}

static void read_results(const struct watch *w, bool ended, struct test_results *out)
{
	static const struct run_result unfinished = {.cls = CLASS_TIMEOUT};

	*out = (struct test_results){0};
	test_results_read(out, w->run->pass->batch->unit, &w->trial->cfg, ended ? &w->trial->res : &unfinished);
}

static void deliver_results(struct watch *w, struct trial *t)
{
	read_results(w, w->run->end == BATCH_ENDED, &w->run->results);
	w->run->see(w->run, t);
	if (t->dir)
		origin_set_batch(w->en->o, w->run, t, &w->command.env);
	test_results_clear(&w->run->results);
	w->trial = NULL;
}

static void result(void *ctx, struct trial *t)
{
	struct watch *w = ctx;

	w->run->end = BATCH_ENDED;
	deliver_results(w, t);
}

static void release(void *ctx, struct trial *t)
{
	if (((struct watch *)ctx)->trial)
		deliver_results(ctx, t);
}

/* Returns whether no test has started or ended for longer than the time limit. Checks at most every CHECK_MS. */
static bool is_stuck(struct watch *w, int64_t now_ms)
{
	const int64_t timeout_ms = w->en->o->cfg.timeout_s * 1000;
	const bool is_opaque = w->run->pass->batch->unit->runner == &any_runner;
	struct test_results results;
	size_t events = 0, running = 0;

	if (w->run->timeout_s || now_ms - w->checked_ms < CHECK_MS)
		return false;
	read_results(w, false, &results);
	for (size_t i = 0; i < results.n; i++) {
		events += 1 + (results.v[i].state >= STATE_PASSED);
		running += results.v[i].state == STATE_RUNNING;
	}
	test_results_clear(&results);
	w->checked_ms = now_ms + 20 * (sweep_now_ms() - now_ms); /* check less often if reading the output is slow */
	if (events != w->events)
		w->changed_ms = now_ms;
	w->events = events;
	w->run->waited_ms = now_ms - w->changed_ms;
	if (!events || is_opaque)
		return w->run->waited_ms > LOADING_TIMEOUTS * timeout_ms;
	return w->run->waited_ms > (running && w->run->patience_ms ? MIN(w->run->patience_ms, timeout_ms) : timeout_ms);
}

static void progress(void *ctx)
{
	struct watch *w = ctx;
	const int64_t now_ms = sweep_now_ms();

	if (!w->trial || *w->en->e.msg)
		return;
	if (is_stuck(w, now_ms))
		w->run->end = BATCH_STUCK;
	w->stopped = w->run->end == BATCH_STUCK || (w->run->deadline_ms && now_ms >= w->run->deadline_ms);
	if (w->stopped)
		err_set(&w->en->e, 0, "the run was abandoned");
}

static struct selection selection_of(const struct pass *pass)
{
	const struct test_unit *unit = pass->batch->unit;
	const bool all = pass->unfiltered ||
			 (pass->tests.n == unit->n && !memcmp(pass->tests.v, unit->tests, unit->n * sizeof(void *)));

	return (struct selection){.tests = all ? NULL : pass->tests.v,
				  .n = all ? 0 : pass->tests.n,
				  .shuffle = pass->shuffle,
				  .serial = pass->serial,
				  .asks = pass->pass_seed != 0,
				  .unfiltered = pass->unfiltered};
}

void batch_run(struct engine *en, struct batch_run *run)
{
	const struct selection selection = selection_of(run->pass);
	struct watch w = {.en = en, .run = run, .command = unit_command(run->pass->batch->unit, &selection)};

	run->end = BATCH_CUT;
	en->o->files.test_reports = run->pass->batch->unit->runner == &any_runner;
	w.env = test_options_env(en->o, &w.command.env, &w.env_options);
	w.changed_ms = w.checked_ms = sweep_now_ms();
	if (json_is_string(en->o->cfg.switches)) /* ignore "auto", which would profile the user's command */
		en->o->cfg.switches = NULL;
	engine_run(en, &(struct source){.ctx = &w,
					.count = 1,
					.next = next,
					.result = result,
					.release = release,
					.progress = progress,
					.keeps_snapshots = run->keeps_snapshots,
					.stores = true});
	if (w.stopped)
		engine_take_error(en, &(struct err){0});
	unit_command_clear(&w.command);
	strvec_clear(&w.env);
	strvec_clear(&w.env_options);
}

void batch_run_close(struct engine *en, json_t *account)
{
	struct err e = {0};

	if (engine_take_error(en, &e))
		account_set(account, ACCOUNT_ERROR, json_bytes(e.msg, strlen(e.msg)));
	engine_close(en);
}

/* ---- failures ---- */

bool batch_run_blames(const struct batch_run *run, const struct trial *t, const struct test_outcome *outcome)
{
	if (outcome->state != STATE_RUNNING)
		return outcome->state == STATE_FAILED;
	for (const struct test_outcome *other = run->results.v; other < run->results.v + run->results.n; other++)
		if (other != outcome && (other->state == STATE_RUNNING ||
					 (other->state == STATE_FAILED && other->overlapped && outcome->overlapped)))
			return false;
	return run->end == BATCH_ENDED && outcome_is_bad(&t->res);
}

void batch_run_store(struct trial *t, const char *name)
{
	uint64_t command = mix_text(0, name);

	for (char **word = t->cfg.argv; *word; word++)
		command = mix_text(command, *word);
	if (!t->dir)
		t->dir = hunt_unused_path(name, (uint32_t)command | 1, t->cfg.seed, t->index + 1, true);
}

/*
 * Returns the run's failure that belongs to this test, or NULL if none does. Without a test's symptom, returns the
 * run's last failure. Shrinking and pin files know only the run's own symptoms, in which a test's name may lack its
 * file or class.
 */
static const struct failure *failure_of_test(const struct failures *all, const struct test_outcome *outcome)
{
	const struct failure *partial = NULL;

	if (!outcome || !outcome->symptom)
		return all->n ? &all->v[all->n - 1] : NULL;
	for (size_t i = 0; i < all->n; i++) {
		const char *name = json_text_at(all->v[i].symptom, "test");

		if (!strcmp(name, outcome->id) || !strcmp(name, outcome->symptom->test))
			return &all->v[i];
		if (*name && test_name_ends_with(outcome->id, name))
			partial = &all->v[i];
	}
	return partial;
}

struct find *batch_run_find(struct trial *t, const struct test_outcome *outcome)
{
	struct failures all = {0};
	const struct failure *failure;
	struct find *find;

	if (outcome_is_bad(&t->res))
		all = failures_of(&t->res);
	failure = failure_of_test(&all, outcome);
	if (!failure) {
		struct run_result own = {.cls = CLASS_EXIT, .node = "driver"};

		ENSURE(outcome && outcome->symptom);
		if (outcome->symptom->source == SYMPTOM_VERDICT)
			SYMPTOM_SET(own.message, outcome->symptom->message);
		symptoms_store(&own.symptoms, json_pack("[o]", symptom_json(outcome->symptom, NULL)));
		failures_clear(&all);
		all = failures_of(&own);
		failure = all.v;
		buf_clear(&own.symptoms);
	}
	find = find_new(failure, t, t->dir ? t->dir : "");
	find->count = 1;
	if (!t->dir) {
		free(find->record.dir);
		find->record.dir = NULL;
	}
	failures_clear(&all);
	return find;
}
