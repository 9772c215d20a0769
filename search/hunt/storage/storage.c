/* The generator for the crash states of search/crash/: a run has one of them, or a second one in its recovery. */
#include "search/hunt/generator.h"

#include "base/mem.h"
#include "search/crash/crash_states.h"
#include "search/hunt/faults/fault_entry.h"
#include "search/hunt/weighted.h"
#include "trial/tally.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

enum {
	STATES_MAX = 32,    /* the most crash states of one crash point */
	FIRST_TRIES = 4,    /* the tries of each class before any recovery is interrupted */
	WHOLE_PERCENT = 12, /* the share of runs that go on to the end; only a later read shows some losses */
	RUNG_CALLS = 400,   /* the least syscalls between two snapshots of a cheap run that lists points */
	RUNGS = 24,         /* the most snapshots of such a run */
	FAILED_TRIES = 32,  /* the tries for which a class is postponed after a run failed or missed its point */
};
static const int64_t downtime_ns = 10 * NS_PER_MS;

/* The recipe.state of a run that this generator leads. */
struct attempt {
	struct crash_state state; /* if it has no point, the run only lists the crash points */
	bool may_end_early;
	char id[sizeof((struct fault_spec){0}).id];
};

struct storage_search {
	struct hunt_context *h;
	bool is_listing;
	bool is_over;         /* there is nothing to try, and no further run is to list points */
	uint64_t restartable; /* a bit for each node whose crash states are tried */
	struct crash_states states;
	double spent[CRASH_DEPTHS];
	enum crash_depth depth; /* the depth of the state that was tried last */
	uint64_t listings, ended_early;
};

/*
 * Returns the nodes that the named kind can hit, or 0 if -faults gives that kind any setting but a downtime. A crash
 * state needs its own trigger and losses.
 */
static uint64_t targets_of(const struct storage_search *ss, const char *name)
{
	const unsigned kind = kind_named(name);

	return profile_takes_any_setting(&ss->h->profile, &ss->h->options->faults, kind) ? ss->h->profile.targets[kind]
											 : 0;
}

static bool is_at_sites(const struct storage_search *ss)
{
	return ss->h->focus && ss->h->focus->at_sites;
}

static uint64_t key_of(enum crash_depth depth, uint64_t cls)
{
	return mix_word(mix_text(cls, "crash states"), depth);
}

static uint64_t listing_key(void)
{
	return mix_text(0, "crash points");
}

static unsigned earlier_tries(struct crash_states *cs, enum crash_depth depth, uint64_t cls)
{
	return corpus_recall(container_of(cs, struct storage_search, states)->h->corpus, key_of(depth, cls)) % INT_MAX;
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct storage_search *ss = xnew(struct storage_search);
	const struct observed *seen = &h->profile.seen;

	ss->h = h;
	rng_init(&ss->states.rng, h->profile.seed, "hunt storage");
	ss->states.earlier_tries = earlier_tries;
	ss->states.without_power = !targets_of(ss, "power");
	ss->states.without_crash = !targets_of(ss, "crash");
	for (unsigned i = 0; i < seen->run.nnodes; i++)
		ss->restartable |= (uint64_t)(seen->node[i].changes_files && !seen->node[i].is_dependency) << i;
	ss->restartable &= ss->states.without_power ? targets_of(ss, "crash") : targets_of(ss, "power");
	if (is_at_sites(ss) && !focus_is_on_files(h->focus))
		ss->restartable = 0;
	h->has_disk_faults |= ss->restartable != 0;
	return ss;
}

static bool has_states(const struct storage_search *ss, enum crash_depth depth)
{
	return crash_states_least_tries(&ss->states, depth) != UINT_MAX;
}

/*
 * Returns whether the next run must be one that only lists the crash points. One is needed at the beginning, and
 * another, under a new seed, once all listed crash states outside recoveries have been tried.
 */
static bool needs_points(const struct storage_search *ss)
{
	return !ss->is_over && !ss->is_listing && !has_states(ss, DEPTH_FIRST);
}

/*
 * Returns WORK_NEW while there are crash points to list or crash states to try, and otherwise WORK_NONE. Once the
 * points have been listed under a second seed, it returns WORK_STALE instead, which gets fewer runs.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct storage_search *ss = self;

	if (!ss->restartable || !(needs_points(ss) || has_states(ss, DEPTH_FIRST) || has_states(ss, DEPTH_RECOVERY)))
		return WORK_NONE;
	if (ss->listings > 1)
		return is_at_sites(ss) ? WORK_NONE : WORK_STALE;
	return WORK_NEW;
}

/* ---- choosing ---- */

/* Returns whether to try a first crash or one in a recovery. After the first tries, the two share the cost evenly. */
static enum crash_depth choose_depth(const struct storage_search *ss)
{
	const struct crash_level *last = &ss->states.level[ss->depth];

	if (last->batch_left && last->batch->left)
		return ss->depth;
	if (!has_states(ss, DEPTH_RECOVERY) || crash_states_least_tries(&ss->states, DEPTH_FIRST) < FIRST_TRIES)
		return DEPTH_FIRST;
	return has_states(ss, DEPTH_FIRST) && ss->spent[DEPTH_FIRST] < ss->spent[DEPTH_RECOVERY] ? DEPTH_FIRST
												 : DEPTH_RECOVERY;
}

static void add_state(struct storage_search *ss, struct attempt *a, struct recipe *t)
{
	const struct listed_point *p = a->state.point;
	struct fault_spec spec = crash_state_fault(&ss->states, &a->state);

	recipe_repeat(t, p->seed, p->at->since_ns);
	t->is_complete = a->state.is_leading;
	t->shared_ns = p->at->since_ns;
	if (p->earlier)
		recipe_set_plan(t, p->earlier);
	fault_spec_put(&spec, "downtime", downtime_ns);
	fault_entry_apply_options(&spec, &ss->h->options->faults, &ss->states.rng);
	memcpy(a->id, recipe_add_fault(t, &spec, t->shared_ns), sizeof a->id);
	/* Most runs end after the recovery. A replay goes to the end, so a run that -keep stores must do so too. */
	a->may_end_early =
		!a->state.is_leading && !ss->h->options->keep && !percent_chance(&ss->states.rng, WHOLE_PERCENT);
}

static bool add(void *self, struct recipe *t)
{
	struct storage_search *ss = self;
	struct attempt *a = t->state = xnew(struct attempt);

	if (needs_points(ss)) {
		recipe_repeat(t, ss->listings++ ? 1 + rng_below(&ss->states.rng, SEED_LIMIT) : ss->h->profile.seed, 0);
		return ss->is_listing = t->is_complete = true;
	}
	ss->depth = choose_depth(ss);
	ENSURE(crash_states_by_class(&ss->states, ss->depth, &a->state));
	add_state(ss, a, t);
	return true;
}

static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	const struct storage_search *ss = self;
	const struct attempt *a = t->state;

	if (t->lead != &storage_generator)
		return;
	if (!a->state.point) {
		cfg->survey = STATES_MAX;
		cfg->survey_scope = SURVEY_SAMPLE;
		/* Faults during start-up are left to the few runs that the hunt makes for them. */
		if (ss->h->spares_startup || ss->h->options->scenario.faults_after_setup)
			cfg->survey_from_ns = ss->h->profile.seen.run.startup.time_ns + cfg->call_cost_ns;
		if (!ss->h->is_expensive)
			t->start.points.every_syscalls = MAX(ss->h->calls / RUNGS, (uint64_t)RUNG_CALLS);
		return;
	}
	crash_state_list_recovery(&a->state, a->state.point->depth == DEPTH_FIRST ? STATES_MAX : 1, cfg);
	cfg->ends_after_recovery = a->may_end_early;
	if (a->state.point->left && !ss->h->is_expensive)
		crash_state_snapshot(&a->state, cfg, &t->start.points);
}

static void release(void *self, struct recipe *t)
{
	if (t->lead == &storage_generator && !((const struct attempt *)t->state)->state.point)
		((struct storage_search *)self)->is_listing = false;
}

/* ---- learning ---- */

static bool is_in_focus(const struct storage_search *ss, const struct crash_point *at, unsigned node)
{
	return !is_at_sites(ss) || focus_has_file(ss->h->focus, &ss->h->profile, node, at->pattern) ||
	       focus_has_file(ss->h->focus, &ss->h->profile, node, at->changed);
}

/*
 * Adds the crash points that a run has listed, for the nodes that may be restarted. A scenario can exempt a node from
 * single kinds, and a fault that names its node would override that.
 */
static void add_points(struct storage_search *ss, enum crash_depth depth, const struct recipe *t,
		       const struct run_result *res)
{
	struct buf points = {0};

	for (struct crash_point *at = NULL; (at = crash_points_next(&res->survey, at));) {
		const int node = profile_node(&ss->h->profile, at->node);
		const uint64_t crashing = ss->states.without_crash ? UINT64_MAX : targets_of(ss, "crash");

		if (node >= 0 && ((ss->restartable & crashing) >> node & 1) && is_in_focus(ss, at, (unsigned)node))
			buf_add(&points, at, at->size);
	}
	crash_states_add(&ss->states, depth, &points, t->seed, depth == DEPTH_FIRST ? NULL : &t->plan);
	buf_clear(&points);
}

/* Returns the syscalls that the run has executed after the snapshot from which it could probably continue. */
static double cost(void *self, const struct recipe *t, const struct run_result *res)
{
	const struct storage_search *ss = self;
	const struct listed_point *p = ((const struct attempt *)t->state)->state.point;
	const uint64_t skipped = p ? p->at->calls - MIN(p->at->calls, ss->h->calls / RUNGS / 2) : t->start.shared_calls;

	/* an earlier hunt paid for the listing */
	if (!p && ss->listings == 1 && corpus_recall(ss->h->corpus, listing_key()))
		return -RUN_START_CALLS;
	return (double)(res->calls - MIN(skipped, res->calls));
}

static void learn_state(struct storage_search *ss, const struct recipe *t, const struct run_result *res)
{
	const struct attempt *a = t->state;
	const bool was_reached = plan_fired_at(plan_lookup(t->applied, a->id)) >= 0;
	const enum crash_depth depth = a->state.point->depth;

	ss->spent[depth] += cost(ss, t, res) + RUNG_CALLS;
	if (was_reached && outcome_of(res) != OUTCOME_ERROR) {
		const uint64_t key = key_of(depth, a->state.point->at->cls);

		corpus_note(ss->h->corpus, key, corpus_recall(ss->h->corpus, key) + a->state.nth + 1);
		crash_states_count(&ss->states, &a->state);
		ss->ended_early += res->ended_early;
	}
	if (recipe_is_mixed(t)) /* the other generators may have caused its failure, or changed its recovery */
		return;
	if (!was_reached || outcome_of(res) != OUTCOME_PASSED)
		crash_state_postpone_class(&a->state, FAILED_TRIES);
	else if (depth == DEPTH_FIRST)
		add_points(ss, DEPTH_RECOVERY, t, res);
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct storage_search *ss = self;
	const struct attempt *a = t->lead == &storage_generator ? t->state : NULL;

	if (a && a->state.point) {
		learn_state(ss, t, res);
	} else if (a) {
		if (outcome_of(res) == OUTCOME_PASSED)
			add_points(ss, DEPTH_FIRST, t, res);
		corpus_note(ss->h->corpus, listing_key(), 1);
		ss->is_over = !has_states(ss, DEPTH_FIRST) || is_at_sites(ss);
	}
	return 0;
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct storage_search *ss = self;
	const struct crash_level *recovery = &ss->states.level[DEPTH_RECOVERY];
	const bool has_tried = ss->states.level[DEPTH_FIRST].tried;
	struct buf phrase = {0};
	bool has_stores = false;

	for (uint64_t left = targets_of(ss, "crash") | targets_of(ss, "power"); left; left &= left - 1) {
		const struct observed_node *n = &ss->h->profile.seen.node[__builtin_ctzll(left)];

		has_stores |= n->maps_files && !n->is_dependency;
	}
	scope->classes += crash_classes_reached(&ss->states.level[DEPTH_FIRST]);
	for (enum crash_depth depth = DEPTH_FIRST; depth <= DEPTH_RECOVERY; depth++)
		scope->explored.row[depth == DEPTH_FIRST ? EXPLORED_CRASHES : EXPLORED_RECOVERY] =
			(struct explored_count){crash_classes_reached(&ss->states.level[depth]),
						ss->states.level[depth].nclasses};
	if (has_stores)
		strvec_add(
			&scope->untested,
			"crash states between stores to mapped files (simrun -explore crashes tries each syscall there)");
	if (!ss->states.level[DEPTH_FIRST].nclasses)
		return;
	buf_adds(&phrase, is_at_sites(ss) ? "at the pinned file: " : "");
	if (has_tried)
		crash_states_describe(&ss->states, &phrase);
	else
		buf_addf(&phrase, "any of the %zu classes of crash state",
			 (size_t)ss->states.level[DEPTH_FIRST].nclasses);
	if (ss->ended_early)
		buf_addf(&phrase, "; %" PRIu64 " of these runs ended early, without a final check", ss->ended_early);
	strvec_add(has_tried ? &scope->tested : &scope->untested, phrase.data);
	buf_clear(&phrase);
	if (recovery->nclasses && !crash_classes_reached(recovery))
		strvec_add(&scope->untested, "a second crash aimed at a crash state, during or after a node's recovery "
					     "(the hunt was too short; crashes that were not aimed do not count)");
}

static void destroy(void *self)
{
	struct storage_search *ss = self;

	crash_states_clear(&ss->states);
	free(ss);
}

const struct hunt_generator storage_generator = {
	.name = "storage",
	.dimension = DIMENSION_FAULTS,
	.create = create,
	.work = work,
	.add = add,
	.configure = configure,
	.learn = learn,
	.cost = cost,
	.release = release,
	.describe = describe,
	.destroy = destroy,
};
