#include "search/explain/shrink/shrinker.h"

#include "base/array.h"
#include "base/duration.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "engine/threads/result.h"
#include "fsfaults/selector.h"
#include "report/text/status_line.h"
#include "run/config/plan/fault_harm.h"
#include "run/config/switch_spec.h"
#include "run/result.h"
#include "search/explain/shrink/attempt.h"
#include "search/explain/shrink/losses.h"
#include "store/pin/recorded_failure.h"
#include "store/rundir/bounds.h"
#include "vclock/clock.h"
#include "symptom/anomalies.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/*
 * The most run_result.storm_waits with which a run is also tried without -throttle. With more, that run would take
 * seconds.
 */
enum { STORM_WAITS_MAX = 100000 };

/*
 * A candidate is abandoned after CUT_FACTOR times the recorded run's virtual time, plus CUT_EXTRA_S. A failure that
 * came later would not be simpler.
 */
enum { CUT_FACTOR = 10, CUT_EXTRA_S = 120 };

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

bool shrinker_is_stopped(const struct shrinker *s)
{
	return s->signal || deadline_has_passed(s->deadline_ms);
}

bool shrinker_out_of_time(const struct shrinker *s)
{
	return deadline_has_passed(s->deadline_ms) || (s->guide && s->guide->is_late(s->guide->ctx)) ||
	       (s->max_ms && sweep_now_ms() - s->started_ms >= s->max_ms);
}

void shrinker_allow(struct shrinker *s, enum shrink_stage stage, unsigned late_runs)
{
	const uint64_t taken = 2 + (stage < STAGE_NAME ? s->reducing : 0);

	s->stage = stage;
	s->misses = 0;
	s->pass_limit = s->charged + MIN(s->max_runs - MIN(taken, s->max_runs), UINT64_MAX - s->charged);
	s->late_limit = s->charged + late_runs;
}

bool shrinker_spent(const struct shrinker *s)
{
	if (shrinker_is_stopped(s) || s->has_joined || s->e.msg[0])
		return true;
	return !s->ignores_budget && ((s->max_runs && s->charged >= s->pass_limit) ||
				      (s->charged >= s->late_limit && shrinker_out_of_time(s)));
}

/* ---- attempts ---- */

/*
 * Returns whether the candidate moves a fault from after set-up into it. Such a candidate is skipped, because judge()
 * would refuse it, and it could not use a snapshot.
 */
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

/*
 * Returns whether the candidate's run may be abandoned early, which requires the same options as the best run. If a run
 * with other options does not fail, passes conclude that the failure needs the present ones, so that run must be whole.
 */
static bool may_cut(const struct shrinker *s, const struct candidate *c)
{
	for (const struct config_row *row = config_table; row->key; row++)
		if (config_differs(row, &c->cfg, &s->best.cfg))
			return false;
	return c->cfg.env == s->best.cfg.env;
}

static bool has_doses(const struct run_config *cfg)
{
	json_t *doses = values_of_doses(cfg);

	json_decref(doses);
	return doses != nullptr;
}

/* Returns the digest of a run's options with its doses mixed in, because those are only in its environment. */
static uint64_t with_doses(uint64_t digest, const struct run_config *cfg)
{
	json_t *doses = values_of_doses(cfg);
	char *text = values_text(doses);

	digest = doses ? mix_text(digest, text) : digest;
	free(text);
	json_decref(doses);
	return digest;
}

/* Applies the candidate to a run's options as candidate_configure() does, and also its doses and values of -vary. */
static void shrinker_configure(const struct candidate *c, struct run_config *cfg, struct fault_config *faults,
			       struct scenario *scenario)
{
	candidate_configure(c, cfg, faults, scenario);
	if (scenario->vary || has_doses(cfg) || has_doses(&c->cfg)) {
		cfg->env = c->cfg.env;
		cfg->env_options = c->cfg.env_options;
	}
}

void shrinker_use_best(struct shrinker *s)
{
	struct run_options *o = s->o;

	fault_config_clear(&o->faults);
	shrinker_configure(&s->best, &o->cfg, &o->faults, &o->scenario);
	plan_copy(&o->faults.plan, s->best.plan); /* the options own their plan */
}

static bool has_observer(const struct candidate *c)
{
	return c->cfg.disk_stacks || c->cfg.observe || c->cfg.until_ns || c->cfg.thread_profile;
}

static bool is_given_up_early(const struct attempt *a)
{
	return a->cut_ns && a->cut_ns == a->check_ns;
}

/*
 * Returns the attempt's key in s->seen. An attempt that is abandoned early gets a key of its own, so that the candidate
 * can run again in full when few faults are left.
 */
static uint64_t seen_key(const struct attempt *a)
{
	return is_given_up_early(a) ? mix_text(a->digest, "early") : a->digest;
}

/*
 * Initialises the attempt for a candidate: its digest, and the times at which its run may end early. Returns false if
 * the candidate's plan is invalid.
 */
static bool prepare(const struct shrinker *s, const struct candidate *c, struct attempt *a)
{
	struct run_config cfg = s->o->cfg;
	struct scenario scenario = s->o->scenario;
	struct fault_config faults;

	*a = (struct attempt){
		.of = c, .may_be_cut = s->accepted && may_cut(s, c), .cut_ns = may_cut(s, c) ? s->cut_ns : 0};
	a->check_ns = s->early.misleads || has_observer(c) ? 0 : s->early.check_ns;
	if (a->check_ns && a->may_be_cut && s->early.has_shown &&
	    plan_count_faults(s->best.plan, INT64_MAX) > FEW_FAULTS)
		a->cut_ns = a->check_ns;
	if (plan_check(c->plan, &(struct err){0}) < 0)
		return false;
	shrinker_configure(c, &cfg, &faults, &scenario);
	a->digest = with_doses(rundir_config_digest(&cfg), &cfg);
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

/*
 * Returns whether the failure violates -available, and the candidate shortens a fault or the workload. After a fix,
 * such a run could not test -available.
 */
static bool shortens_test_of_promise(const struct shrinker *s, const struct candidate *c)
{
	if (!s->breaks_promise)
		return false;
	plan_each(entry, s->best.plan) {
		const struct plan_entry *kept = plan_lookup(c->plan, entry->spec.id);

		if (strcmp(entry->spec.kind->name, "longer-load") != 0) {
			if (kept && fault_spec_duration(&kept->spec) < fault_spec_duration(&entry->spec))
				return true;
		} else if (!kept || fault_spec_number(&kept->spec, "by") < fault_spec_number(&entry->spec, "by")) {
			return true;
		}
	}
	return c->ops != s->best.ops;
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
	const struct attempt *a = ctx;
	const struct shrinker *s = a->s;
	const struct candidate *c = a->of;

	t->may_be_cut = a->may_be_cut;
	t->deadline_ms = s->deadline_ms;
	shrinker_join_family(s, &t->cfg);
	t->scenario = s->o->scenario;
	shrinker_configure(c, &t->cfg, &t->faults, &t->scenario);
	/*
	 * Probes take snapshots only if similar runs will follow, as when a remedy is tried with several disk states.
	 */
	if (!a->is_probe || thread_profile_purpose(c->cfg.thread_profile) == PROFILE_CALM ||
	    (s->accepted && c->cfg.durable != s->best.cfg.durable))
		shrinker_snapshot_points(s, c, &t->points);
	t->cfg.snapshot_points = c->cfg.disk_stacks ? NULL : &t->points; /* a snapshot has no stacks */
	t->cfg.disk_stacks = c->cfg.disk_stacks;
	t->cfg.observe |= c->cfg.observe;
	t->cfg.until_ns = c->cfg.until_ns ?: a->cut_ns;
	t->cfg.ends_at_verdict = a->ends_at_verdict;
	t->cfg.check_ns = a->check_ns;
	t->cfg.checks_history = !json_count_at(s->failure.symptom, "ended_ns");
	t->cfg.omits_waits = true;
	return SOURCE_TRIAL;
}

static void attempted(void *ctx, struct trial *t)
{
	struct attempt *a = ctx;
	struct shrinker *s = a->s;

	attempt_remember(s, a, t->res);
	s->runs++;
	s->timeouts += t->timed_out && !a->is_probe;
	a->done = true;
	plan_copy(&a->applied, trial_applied(t));
	a->res = t->res;
	t->res = (struct run_result){0};
}

void shrinker_note_progress(const struct shrinker *s)
{
	if (s->watched)
		*s->watched = (struct shrink_progress){s->runs, s->best.plan->n, s->recorded_faults};
}

/*
 * Runs the source's trials. It moves a signal or an error from the engine to s->signal or s->e, so that the engine can
 * still make the final run.
 */
static void shrinker_run(struct shrinker *s, const struct source *source)
{
	shrinker_note_progress(s);
	engine_run(&s->en, source);
	engine_take_error(&s->en, &s->e);
	if (s->en.tally.signal)
		s->signal = s->en.tally.signal;
	s->en.tally.signal = 0;
}

static void show_progress(void *ctx)
{
	const struct shrinker *s = ((struct attempt *)ctx)->s;
	char ops[48] = "";

	if (s->best.ops)
		snprintf(ops, sizeof ops, ", %" PRId64 " operations", s->best.ops);
	status_line_show(status_line_left(sweep_now_ms() - s->started_ms, s->max_ms, s->charged, s->max_runs),
			 "%s  %" PRIu64 " runs  %zu of %zu faults%s", s->progress, s->runs,
			 s->best.plan ? s->best.plan->n : s->recorded_faults, s->recorded_faults, ops);
}

static void run_once(struct shrinker *s, struct attempt *a)
{
	if (attempt_recall(s, a))
		return;
	a->s = s;
	shrinker_run(s, &(struct source){.ctx = a,
					 .count = 1,
					 /* This must match the runs whose snapshots it shares. */
					 .stores = s->origin != NULL,
					 .next = next_attempt,
					 .result = attempted,
					 .progress = s->progress ? show_progress : NULL,
					 .aside = true,
					 .keeps_snapshots = true,
					 .usual_ms = s->real_ms});
}

/* Gets the attempt's result. If the run ended early with another failure, it is repeated in full. */
static void run(struct shrinker *s, struct attempt *a)
{
	run_once(s, a);
	if (!a->res.failed_early || shrinker_is_alike(s, &a->res) || is_given_up_early(a))
		return;
	/* The wanted symptom may still come later. If it has never shown early, stop ending runs early. */
	s->early.misleads |= !s->early.has_shown;
	attempt_clear(a);
	a->check_ns = 0;
	run_once(s, a);
}

bool shrinker_is_alike(const struct shrinker *s, const struct run_result *res)
{
	return failure_shown_by(&s->failure, res) && (!s->keeps_anomalies || anomalies_shown_by(&s->failure, res));
}

/*
 * Returns whether the `applied` plan would make the failure seem to need more severe faults than it does, and so must
 * not replace `best`. That is so if it turns mild faults into harsher ones, because it says more that mild faults
 * suffice than that a plan is short. It is also so if it has a new SIGTERM that the node does not handle, which is only
 * a crash under another name.
 */
static bool overstates_harm(const struct plan *best, const struct plan *applied)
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

/*
 * Records the length of the new best run, whose result is `res`, and the time at which later candidates are checked for
 * an early failure.
 */
static void learn_times(struct shrinker *s, const struct run_result *res)
{
	struct failure f = failure_of(res, failure_key(&s->failure));
	const int64_t soon_ns = vclock_add(f.at_ns, f.at_ns / 8 + NS_PER_S);

	if (!res->failed_early)
		s->virtual_ns = res->virtual_ns;
	s->early.has_shown |= res->failed_early;
	s->early.check_ns = soon_ns < s->virtual_ns ? soon_ns : 0;
	failure_clear(&f);
}

/*
 * Charges the attempt to the budget, and makes its candidate the best if it fails in the same way. Returns whether it
 * did.
 */
static bool judge(struct shrinker *s, const struct attempt *a)
{
	const bool is_open = is_given_up_early(a) && (attempt_is_cut(a, &a->res) || a->res.failed_early) &&
			     !shrinker_is_alike(s, &a->res);

	s->charged++;
	map_put(&s->seen, is_open ? seen_key(a) : a->digest, s);
	s->early.given_up += is_open;
	s->cut += !is_given_up_early(a) && attempt_is_cut(a, &a->res);
	if (!a->done || attempt_is_cut(a, &a->res) || !shrinker_is_alike(s, &a->res))
		return false;
	/* A fault that moves into setup would make a real failure look like a fragile script. */
	if (s->setup == SETUP_CLEAN && a->res.setup != SETUP_CLEAN)
		return false;
	if (s->accepted && overstates_harm(s->best.plan, &a->applied))
		return false;
	/* Accept the candidate, and keep what the passes need from its result. */
	s->best = *a->of;
	s->setup = a->res.setup;
	if (a->res.workload.clients) /* a fill changes the default number of keys */
		s->workload = a->res.workload;
	s->accepted++;
	s->loses_power = a->res.disks.len;
	s->closes_twice = a->res.double_closes.len;
	learn_times(s, &a->res);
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

/*
 * Returns whether a pass that simplifies is to skip its further candidates, because a search cannot afford them. That
 * is so after some misses. While the search waits, it is also so for a plan that has stayed a chain, since plainer
 * faults would double its runs and leave it as hard to follow.
 */
static bool gives_up(const struct shrinker *s)
{
	enum { MISSES_MAX = 6 };

	return s->stage == STAGE_SIMPLIFY && s->guide && !s->guide->may_polish(s->guide->ctx) &&
	       (s->misses >= MISSES_MAX || (s->guide->delays_search && plan_is_chain(s->best.plan)));
}

int shrinker_first(struct shrinker *s, const struct candidate *c, size_t n)
{
	int found = -1;

	for (size_t i = 0; found < 0 && i < n && !shrinker_spent(s) && !gives_up(s); i++) {
		struct attempt a;

		if (shortens_test_of_promise(s, &c[i]) || !prepare(s, &c[i], &a) || map_get(&s->seen, a.digest) ||
		    map_get(&s->seen, seen_key(&a)) || moves_fault_into_setup(s, &c[i]))
			continue;
		run(s, &a);
		if (judge(s, &a))
			found = (int)i;
		s->misses = found < 0 ? s->misses + 1 : 0;
		attempt_clear(&a);
	}
	for (size_t i = 0; i < n; i++)
		if (!is_held(s, c[i].plan))
			free_plan(c[i].plan);
	return found;
}

bool shrinker_probe(struct shrinker *s, const struct candidate *c, struct run_result *res)
{
	struct attempt a = {0};

	if (!shrinker_spent(s) && prepare(s, c, &a)) {
		a.is_probe = true;
		a.may_be_cut = s->accepted; /* other callers take a missing result for an answer */
		a.cut_ns = 0;
		if (json_array_size(c->cfg.durable) > json_array_size(s->best.cfg.durable))
			a.check_ns = 0; /* a remedy may leave a dead node that the test tolerates */
		run(s, &a);
		s->charged++;
	}
	shrinker_discard(c);
	plan_clear(&a.applied);
	*res = a.res;
	return a.done && (!verdict_by_host(res) || shrinker_is_alike(s, res));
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
	s->en.tally.ignores_gaps = true;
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

/*
 * Reuses the trial in which a search found the failure (s->origin): it copies the point at which start-up ends, and
 * caches the result, so that shrinking need not first repeat that run. The result is not cached if the recorded plan
 * has other faults than that trial had, such as those that a generator chose.
 */
static void learn_from_origin(struct shrinker *s, const struct rundir_record *rec, const struct attempt *a)
{
	const struct trial *t = s->origin;
	struct observed seen;

	if (!t || t->res.hash != rec->hash)
		return;
	observed_view(&t->res.observed, &seen);
	s->startup = seen.run.startup;
	if (t->cfg.faults && plan_same_faults(&t->cfg.faults->plan, a->of->plan))
		attempt_remember(s, a, t->res);
}

/*
 * Returns the virtual time at which candidates are abandoned, given the recorded run's result, or 0 for never. Failures
 * that consist in waiting get 0, because a run with a time to stop at waits for that time and reports no deadlock.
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

	s->first = whole;
	ENSURE(prepare(s, &whole, &a));
	learn_from_origin(s, rec, &a);
	run(s, &a);
	if (a.done && verdict_status(a.res.cls) == STATUS_FAIL) {
		s->failure = failure_of(&a.res, s->symptom ? s->symptom : recorded_failure_symptom(s->recorded));
		s->cut_ns = cut_time(&a.res);
		s->ops_asked = a.res.budget_asked;
		s->workload = a.res.workload;
		s->breaks_promise = !strcmp(a.res.group, WORKLOAD_UNAVAILABLE_GROUP);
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

bool shrinker_undo_early_ends(struct shrinker *s)
{
	if (!s->early.has_shown)
		return false;
	s->early = (struct early_end){.misleads = true};
	s->best = s->first;
	shrinker_use_best(s);
	s->o->cfg.causes = NULL;
	s->order = (struct thread_order){0};
	s->draws = DRAWS_IRRELEVANT;
	s->setup = SETUP_OPEN;
	s->needs_posix = s->needs_throttle = s->needs_age = s->fewest_faults = s->fewest_losses = false;
	s->inexact_losses = s->shortest_stall = s->tear_needs_no_sync = s->has_untried_remedy = s->met_limit =
		s->was_late = false;
	s->accepted = s->charged = s->reducing = s->cut = s->timeouts = s->machine = 0;
	strvec_clear(&s->needed_variables);
	causes_clear(&s->causes);
	failure_clear(&s->failure);
	buf_clear(&s->ticks);
	map_clear(&s->seen);
	return true;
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
	json_decref(s->threads);
	json_decref(s->losses);
	json_decref(s->rounds);
	json_decref(s->held);
	attempts_forget(s);
	causes_clear(&s->causes);
	json_decref(s->recorded);
	failure_clear(&s->failure);
	buf_clear(&s->ticks);
	map_clear(&s->seen);
	return s->en.o ? engine_close(&s->en) : STATUS_HARNESS;
}
