#include "search/shrink/shrinker.h"

#include "base/array.h"
#include "base/duration.h"
#include "base/mem.h"
#include "fsfaults/selector.h"
#include "engine/report/recorded_failure.h"
#include "engine/report/text/status_line.h"
#include "run/result.h"
#include "search/dimension/bounds.h"
#include "search/shrink/losses.h"
#include "search/shrink/scout.h"
#include "engine/threads/result.h"
#include "run/config/plan/fault_harm.h"
#include "run/config/switch_spec.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* Of run_result.storm_waits. Without -throttle, a run with more would take seconds. */
enum { STORM_WAITS_MAX = 100000 };

/* Estimates of attempt.chance. */
#define CHANCE_OF_TRY 0.4
#define CHANCE_OF_PROBE 0.25
#define CHANCE_OF_RECHECK 0.85

/* The result of an attempt, for a pass that asks for the same run. */
struct made_run {
	uint64_t digest;
	bool was_cut;
	bool is_ahead, ends_at_verdict; /* these three as in struct attempt */
	int64_t cut_ns;
	struct buf packed;
};

enum { MADE_BYTES_MAX = 32 << 20 };

/* A failure that came so much later than the recorded one would not be a simpler one. */
enum { CUT_FACTOR = 10, CUT_EXTRA_S = 120 };

struct batch {
	struct shrinker *s;
	struct attempt **v;
};

json_t *shrinker_hold(struct shrinker *s, json_t *j)
{
	json_array_append_new(s->held, j);
	return j;
}

struct candidate shrinker_copy(struct shrinker *s)
{
	struct candidate c = s->best;

	c.plan = xnew(struct plan);
	plan_copy(c.plan, s->best.plan);
	return c;
}

static bool is_held(const struct shrinker *s, const struct plan *plan)
{
	for (size_t i = 0; i < s->nplans; i++)
		if (s->plans[i] == plan)
			return true;
	return false;
}

static void free_plan(struct plan *plan)
{
	plan_clear(plan);
	free(plan);
}

void shrinker_discard(const struct candidate *c)
{
	free_plan(c->plan);
}

bool shrinker_needs_fault(const struct shrinker *s)
{
	return plan_has_fault(s->best.plan);
}

bool shrinker_needs_disk(const struct shrinker *s)
{
	plan_each(entry, s->best.plan)
		if (entry->spec.kind->flags & KIND_DISK)
			return true;
	return s->loses_power;
}

/* ---- the budget ---- */

bool shrinker_out_of_time(const struct shrinker *s)
{
	if (s->clock)
		return !s->clock->may_go_on(s->clock->ctx, s->charged);
	return s->max_ms && sweep_now_ms() - s->started_ms >= s->max_ms;
}

/* How many runs the present pass may still make. One is left for the run directory. */
static uint64_t runs_left(const struct shrinker *s)
{
	uint64_t taken = s->charged + s->reserved + 1;
	uint64_t left = s->max_runs ? s->max_runs - MIN(taken, s->max_runs) : UINT64_MAX;

	if (s->signal || s->e.msg[0])
		return 0;
	if (shrinker_out_of_time(s))
		return MIN(left, s->granted - MIN(s->charged, s->granted));
	return left;
}

bool shrinker_spent(const struct shrinker *s)
{
	return !runs_left(s);
}

/* How many runs may be made ahead, beside one that a pass wants. */
static size_t idle_jobs(const struct shrinker *s)
{
	const uint64_t jobs = s->clock ? MIN(s->o->jobs, (uint64_t)s->clock->jobs(s->clock->ctx)) : s->o->jobs;

	return s->may_scout && jobs > 1 ? MIN(jobs - 1, (uint64_t)FORECASTS_MAX) : 0;
}

/* ---- results that are known ---- */

static bool reaches_cut(const struct attempt *a, const struct run_result *res)
{
	return a->cut_ns && res->virtual_ns >= a->cut_ns;
}

/* The latest, since a whole run may have followed one that was cut. */
static struct made_run *find_made(const struct shrinker *s, const struct attempt *a)
{
	struct made_run *ahead = NULL;

	for (size_t i = s->nmade; i-- && !a->of->cfg.observe;) {
		struct made_run *made = &s->made[i];

		if (made->digest != a->digest)
			continue;
		if (!made->is_ahead && (a->cut_ns || !made->was_cut))
			return made;
		if (made->is_ahead && made->cut_ns == a->cut_ns && made->ends_at_verdict == a->ends_at_verdict)
			ahead = made;
	}
	return ahead;
}

static void remember(struct shrinker *s, const struct attempt *a, struct run_result res)
{
	struct made_run made = {.digest = a->digest,
				.was_cut = reaches_cut(a, &res),
				.is_ahead = a->is_ahead,
				.cut_ns = a->cut_ns,
				.ends_at_verdict = a->ends_at_verdict};

	if (a->of->cfg.observe || (a->is_ahead && verdict_by_host(&res)))
		return;
	res.observed = res.accesses = res.inputs = (struct buf){0};
	result_pack(&made.packed, &res);
	s->made_bytes += made.packed.len;
	while (s->nmade && s->made_bytes > MADE_BYTES_MAX) {
		s->made_bytes -= s->made[0].packed.len;
		buf_clear(&s->made[0].packed);
		memmove(s->made, s->made + 1, --s->nmade * sizeof *s->made);
	}
	ARRAY_APPEND(s->made, s->nmade, made);
}

static bool recall(struct shrinker *s, struct attempt *a)
{
	struct made_run *made = find_made(s, a);

	if (!made)
		return false;
	s->runs += made->is_ahead;
	s->runs_ahead += made->is_ahead;
	made->is_ahead = false;
	a->done = result_unpack(&made->packed, &a->res) == 0;
	ENSURE(a->done);
	plan_from_result(&a->applied, &a->res.plan);
	return true;
}

/* ---- attempts ---- */

/* judge() would refuse such a run, which could not use a snapshot either. */
static bool moves_fault_into_setup(const struct shrinker *s, const struct candidate *c)
{
	if (s->setup != SETUP_CLEAN || !s->startup.said)
		return false;
	plan_each(entry, c->plan) {
		const struct fault_spec *f = &entry->spec;
		const struct plan_entry *before = plan_lookup(s->best.plan, f->id);

		if (before && before->spec.at_ns >= s->startup.time_ns &&
		    f->at_ns < s->startup.time_ns - f->trigger.lag_ns)
			return true;
	}
	return false;
}

/* Passes conclude from a run with other options that the failure needs the present ones. So that run must be whole. */
static bool may_cut(const struct shrinker *s, const struct candidate *c)
{
	for (const struct config_row *row = config_table; row->key; row++)
		if (config_differs(row, &c->cfg, &s->best.cfg))
			return false;
	return c->cfg.env == s->best.cfg.env;
}

void shrinker_configure(const struct candidate *c, struct run_config *cfg, struct fault_config *faults,
			struct scenario *scenario)
{
	candidate_configure(c, cfg, faults, scenario);
	if (scenario->vary) {
		cfg->env = c->cfg.env;
		cfg->env_options = c->cfg.env_options;
	}
}

static bool has_observer(const struct candidate *c)
{
	return c->cfg.disk_stacks || c->cfg.observe || c->cfg.until_ns || c->cfg.thread_profile;
}

/* Returns false if the candidate is no valid plan. */
static bool prepare(const struct shrinker *s, const struct candidate *c, struct attempt *a)
{
	struct run_config cfg = s->o->cfg;
	struct scenario scenario = s->o->scenario;
	struct fault_config faults;

	*a = (struct attempt){
		.of = c, .may_be_cut = s->accepted && may_cut(s, c), .cut_ns = may_cut(s, c) ? s->cut_ns : 0};
	if (plan_check(c->plan, &(struct err){0}) < 0)
		return false;
	shrinker_configure(c, &cfg, &faults, &scenario);
	a->digest = rundir_config_digest(&cfg);
	if (c->cfg.until_ns)
		a->digest = mix_word(a->digest, (uint64_t)c->cfg.until_ns);
	if (c->cfg.disk_stacks)
		a->digest = mix_text(a->digest, "stacks");
	for (size_t i = 0; i < json_array_size(c->cfg.disk_stacks); i++)
		a->digest = mix_word(a->digest, (uint64_t)json_integer_value(json_array_get(c->cfg.disk_stacks, i)));
	/* A remedy has another start-up, so only a whole run proves it. */
	a->ends_at_verdict = s->skips_shutdown && shrinker_shares_startup(s, c) && !has_observer(c);
	return true;
}

uint64_t shrinker_digest(const struct shrinker *s, const struct candidate *c)
{
	struct attempt a;

	ENSURE(prepare(s, c, &a));
	return a.digest;
}

void shrinker_keep_own_syncs(struct shrinker *s, struct candidate *c)
{
	const json_t *rules = c->cfg.durable;

	c->cfg.durable = NULL;
	for (size_t i = 0; i < json_array_size(rules); i++)
		if (!strcmp(json_string_value(json_array_get(rules, i)), DURABLE_SETUP))
			c->cfg.durable = shrinker_hold(s, json_pack("[s]", DURABLE_SETUP));
}

void shrinker_add_remedy(struct shrinker *s, const json_t *remedy, struct candidate *c)
{
	if (remedy)
		ENSURE(shrinker_hold(s, remedy_apply(remedy, &c->cfg, &(struct err){0})));
}

static enum source_answer next_attempt(void *ctx, uint64_t n, struct trial *t)
{
	const struct batch *b = ctx;
	const struct candidate *c = b->v[n]->of;

	t->user = b->v[n];
	t->may_be_cut = b->v[n]->may_be_cut;
	t->is_optional = b->v[n]->is_ahead;
	shrinker_join_family(b->s, &t->cfg);
	t->scenario = b->s->o->scenario;
	shrinker_configure(c, &t->cfg, &t->faults, &t->scenario);
	/* A remedy is tried with several states of the disk. */
	if (!b->v[n]->is_probe || thread_profile_purpose(c->cfg.thread_profile) == PROFILE_CALM ||
	    (b->s->accepted && c->cfg.durable != b->s->best.cfg.durable))
		shrinker_snapshot_points(b->s, c, &t->points);
	t->cfg.snapshot_points = c->cfg.disk_stacks ? NULL : &t->points; /* a snapshot has no stacks */
	t->cfg.disk_stacks = c->cfg.disk_stacks;
	t->cfg.observe |= c->cfg.observe;
	t->cfg.until_ns = c->cfg.until_ns ?: b->v[n]->cut_ns;
	t->cfg.ends_at_verdict = b->v[n]->ends_at_verdict;
	return SOURCE_TRIAL;
}

static void attempted(void *ctx, struct trial *t)
{
	struct attempt *a = t->user;
	struct shrinker *s = ((struct batch *)ctx)->s;

	remember(s, a, t->res);
	if (a->is_ahead) {
		s->may_scout &= !t->timed_out; /* further guesses would hold up the passes again */
		return;
	}
	s->runs++;
	s->timeouts += t->timed_out && !a->is_probe;
	a->done = true;
	plan_copy(&a->applied, trial_applied(t));
	a->res = t->res;
	t->res = (struct run_result){0};
}

void shrinker_run(struct shrinker *s, const struct source *source)
{
	ENSURE(!s->scout);
	engine_run(&s->en, source);
	engine_take_error(&s->en, &s->e);
	if (s->en.tally.signal)
		s->signal = s->en.tally.signal;
	s->en.tally.signal = 0;
}

static void show_progress(void *ctx)
{
	const struct shrinker *s = ((struct batch *)ctx)->s;
	char ops[48] = "";

	if (s->best.ops)
		snprintf(ops, sizeof ops, ", %" PRId64 " operations", s->best.ops);
	status_line_show(status_line_left(sweep_now_ms() - s->started_ms, s->max_ms, s->charged, s->max_runs),
			 "%s  %" PRIu64 " runs  %zu of %zu faults%s", s->progress, s->runs,
			 s->best.plan ? s->best.plan->n : s->recorded_faults, s->recorded_faults, ops);
}

/* A scout takes a run to pass, or to be like the best one. */
static void guess(struct shrinker *s, struct attempt *a)
{
	if (scout_guess(s, a))
		ENSURE(result_unpack(&s->best_result, &a->res) == 0);
	else
		a->res.cls = CLASS_PASS;
	a->done = true;
	plan_copy(&a->applied, a->of->plan);
	remember(s, a, a->res);
}

static void run_together(struct shrinker *s, struct attempt *wanted, struct forecast *ahead, size_t nahead)
{
	struct attempt *all[1 + FORECASTS_MAX] = {wanted};

	for (size_t i = 0; i < nahead; i++)
		all[1 + i] = &ahead[i].attempt;
	shrinker_run(s, &(struct source){.ctx = &(struct batch){s, all},
					 .count = 1 + nahead,
					 .stores = s->origin != NULL, /* as the runs of its family */
					 .next = next_attempt,
					 .result = attempted,
					 .progress = s->progress ? show_progress : NULL,
					 .aside = true,
					 .keeps_snapshots = true,
					 .usual_ms = s->real_ms});
}

static void run(struct shrinker *s, struct attempt *a)
{
	const size_t room = idle_jobs(s);
	struct forecast *ahead;
	size_t nahead;

	if (recall(s, a))
		return;
	ahead = xnewn(struct forecast, room + 1);
	nahead = scouts_send(s, a, ahead, room);
	if (s->scout)
		guess(s, a);
	else
		run_together(s, a, ahead, nahead);
	while (nahead)
		forecast_clear(&ahead[--nahead]);
	free(ahead);
}

bool shrinker_is_alike(const struct shrinker *s, const struct run_result *res)
{
	return failure_shown_by(&s->failure, res);
}

/*
 * That mild faults suffice says more than a shorter plan would. And a stop replaces a crash only if the node shuts down
 * by itself: otherwise it is the same crash under another name.
 */
static bool obscures_harm(const struct plan *best, const struct plan *applied)
{
	plan_each(entry, applied) {
		const struct plan_entry *before = plan_lookup(best, entry->spec.id);

		if ((entry->spec.kind->flags & KIND_GRACEFUL) && harm_of_fault(entry) > HARM_STOP &&
		    (!before || before->spec.kind != entry->spec.kind))
			return true;
	}
	if (best->n > FEW_FAULTS && applied->n < best->n && harm_of_plan(best) == HARM_JITTER)
		return false; /* many short stalls are really a long one */
	return harm_of_plan(best) <= HARM_MILD && harm_of_plan(applied) > HARM_MILD;
}

/* Charges the attempt, and makes it the best if it fails in the same way. */
static bool judge(struct shrinker *s, const struct attempt *a)
{
	s->charged++;
	map_put(&s->seen, a->digest, s);
	s->cut += reaches_cut(a, &a->res);
	s->latest_ms = a->res.real_ms;
	s->has_long_startup |= a->res.branch.from_syscall > a->res.calls / 3;
	if (!a->done || reaches_cut(a, &a->res) || !shrinker_is_alike(s, &a->res))
		return false;
	/* A fault that moves into setup would make a real failure look like a fragile script. */
	if (s->setup == SETUP_CLEAN && a->res.setup != SETUP_CLEAN)
		return false;
	if (s->accepted && obscures_harm(s->best.plan, &a->applied))
		return false;
	s->best = *a->of;
	buf_reset(&s->best_result);
	result_pack(&s->best_result, &a->res);
	s->setup = a->res.setup;
	s->accepted++;
	s->loses_power = a->res.disks.len;
	s->virtual_ns = a->res.virtual_ns;
	s->has_wait_storm = a->res.storm_waits > STORM_WAITS_MAX;
	if (!is_held(s, s->best.plan))
		ARRAY_APPEND(s->plans, s->nplans, s->best.plan);
	plan_take_outcomes(s->best.plan, &a->applied);
	json_decref(s->threads);
	s->threads = threads_result(&a->res);
	json_decref(s->losses);
	s->losses = losses_parse(&a->res.disks);
	json_decref(s->rounds);
	s->rounds = rounds_parse(&a->res.disks);
	return true;
}

int shrinker_first(struct shrinker *s, const struct candidate *c, size_t n)
{
	int found = -1;

	for (size_t i = 0; found < 0 && i < n && runs_left(s); i++) {
		struct attempt a;

		if (!prepare(s, &c[i], &a) || map_get(&s->seen, a.digest) || moves_fault_into_setup(s, &c[i]))
			continue;
		a.chance = 1 / (1 / CHANCE_OF_TRY + (double)(n - 1 - i)); /* less, while others remain */
		run(s, &a);
		if (judge(s, &a))
			found = (int)i;
		attempt_clear(&a);
	}
	for (size_t i = 0; i < n; i++)
		if (!is_held(s, c[i].plan))
			free_plan(c[i].plan);
	return found;
}

static bool probe(struct shrinker *s, const struct candidate *c, double chance, struct run_result *res)
{
	struct attempt a = {0};

	if (runs_left(s) && prepare(s, c, &a)) {
		a.is_probe = true;
		a.may_be_cut = s->accepted; /* other callers take a missing result for an answer */
		a.cut_ns = 0;
		a.chance = chance;
		run(s, &a);
		s->charged++;
	}
	shrinker_discard(c);
	plan_clear(&a.applied);
	*res = a.res;
	return a.done && (!verdict_by_host(res) || shrinker_is_alike(s, res));
}

bool shrinker_probe(struct shrinker *s, const struct candidate *c, struct run_result *res)
{
	return probe(s, c, CHANCE_OF_PROBE, res);
}

bool shrinker_recheck(struct shrinker *s, const struct candidate *c, struct run_result *res)
{
	return probe(s, c, CHANCE_OF_RECHECK, res);
}

/* ---- the beginning and the end ---- */

int shrinker_open(struct shrinker *s, const char *dir, struct rundir_record *rec, enum report_style style)
{
	struct run_options *o = s->o;

	s->started_ms = sweep_now_ms();
	s->held = json_array();
	ARRAY_APPEND(s->plans, s->nplans, xnew(struct plan));
	if (rundir_load(dir, o, rec, &s->e) < 0 || plan_from_dir(s->plans[0], dir, &s->e) < 0)
		return -1;
	s->recorded = recorded_failure_read(dir);
	s->recorded_faults = s->plans[0]->n;
	bounds_derive(o);
	s->best = candidate_of(&o->cfg, s->plans[0]);
	seeds_next(&o->seeds, &s->best.cfg.seed);
	engine_open(&s->en, o, style);
	if (s->origin && s->origin->cfg.files) { /* the runs of a family must agree on these */
		o->keep = s->origin->cfg.files->when_passing;
		o->files.many = !s->origin->cfg.files->notice_args;
	}
	return engine_take_error(&s->en, &s->e) ? -1 : 0;
}

static int explain_no_failure(struct shrinker *s, const struct rundir_record *rec, const struct attempt *a)
{
	if (s->e.msg[0])
		return -1;
	if (!a->done)
		return err_set(&s->e, 0, "interrupted before anything was found");
	if (a->res.cls != CLASS_PASS)
		return err_set(&s->e, 0, "there is no failure to shrink: %s: %s", verdict_class_name(a->res.cls),
			       a->res.message);
	if (rec->cls && *rec->cls)
		return err_set(&s->e, 0, "it failed once (%s), and passes now; simrun replay reports what has changed",
			       rec->cls);
	return err_set(&s->e, 0, "there is no failure to shrink");
}

/* The search's run is the baseline, unless its recorded plan has other faults, such as those that a generator chose. */
static void learn_from_origin(struct shrinker *s, const struct rundir_record *rec, const struct attempt *a)
{
	const struct trial *t = s->origin;
	struct observed seen;

	if (!t || t->res.hash != rec->hash)
		return;
	observed_view(&t->res.observed, &seen);
	s->startup = seen.run.startup;
	if (t->cfg.faults && plan_same_faults(&t->cfg.faults->plan, a->of->plan))
		remember(s, a, t->res);
}

/* A run that has a time to stop at waits for it, and reports no deadlock. So failures that consist in waiting get none.
 */
static int64_t cut_time(const struct run_result *res)
{
	const bool waits = res->cls == CLASS_DEADLOCK || res->cls == CLASS_LIVENESS || res->cls == CLASS_IDLE ||
			   res->cls == CLASS_HANG;

	if (waits || res->virtual_ns > DURATION_MAX / CUT_FACTOR / 2)
		return 0;
	return CUT_FACTOR * res->virtual_ns + CUT_EXTRA_S * NS_PER_S;
}

int shrinker_baseline(struct shrinker *s, const struct rundir_record *rec)
{
	struct candidate whole = s->best;
	struct attempt a;
	int rc = 0;

	ENSURE(prepare(s, &whole, &a));
	learn_from_origin(s, rec, &a);
	run(s, &a);
	if (a.done && verdict_status(a.res.cls) == STATUS_FAIL) {
		s->failure = failure_of(&a.res, s->symptom ? s->symptom : recorded_failure_symptom(s->recorded));
		s->cut_ns = cut_time(&a.res);
		s->ops_asked = a.res.budget_asked;
		s->workload = a.res.workload;
		s->skips_shutdown = s->origin && a.res.shutdown == SHUTDOWN_NONE && !strcmp(a.res.node, "driver");
		s->real_ms = a.res.branch.is_branch ? 0 : MAX(a.res.real_ms, 1); /* 0: the recorded limit stays */
	}
	if (!judge(s, &a))
		rc = explain_no_failure(s, rec, &a);
	s->ran_go = a.res.ran_go;
	s->had_power_loss = a.res.disks.len;
	s->ticks = a.res.ticks;
	a.res.ticks = (struct buf){0};
	attempt_clear(&a);
	return rc;
}

int shrinker_close(struct shrinker *s)
{
	for (size_t i = 0; i < s->nplans; i++)
		free_plan(s->plans[i]);
	free(s->plans);
	for (size_t i = 0; i < s->norders; i++)
		free(s->orders[i]);
	free(s->orders);
	for (size_t i = 0; i < s->nenvs; i++)
		values_env_clear(&s->envs[i]);
	free(s->envs);
	strvec_clear(&s->needed_variables);
	for (size_t i = 0; i < s->nmade; i++)
		buf_clear(&s->made[i].packed);
	free(s->made);
	json_decref(s->threads);
	json_decref(s->losses);
	json_decref(s->rounds);
	json_decref(s->held);
	causes_clear(&s->causes);
	json_decref(s->recorded);
	failure_clear(&s->failure);
	buf_clear(&s->ticks);
	buf_clear(&s->best_result);
	map_clear(&s->seen);
	return s->en.o ? engine_close(&s->en) : STATUS_HARNESS;
}
