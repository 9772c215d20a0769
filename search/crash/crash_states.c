#include "search/crash/crash_states.h"

#include "base/array.h"
#include "base/mem.h"
#include "engine/snapshots/pool.h"
#include "fsfaults/crash.h"
#include "fsfaults/selector.h"

#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

enum {
	BATCH = 4, /* consecutive states taken from one point; all but the first continue from its snapshot */
	RECOVERY_POINTS_MAX = 256, /* the most unfinished recovery points in a class; later runs keep listing more */
	ALL_KEPT = 2,              /* the numbered state in which nothing is lost */
};

struct crash_class {
	struct listed_point **points; /* the points that have untried states */
	size_t n;
	unsigned tries;
	bool was_reached;
};

/* ---- the states of a point ---- */

static void add_state(int *states, unsigned *n, int state)
{
	if (states)
		states[*n] = state;
	++*n;
}

/*
 * Returns how many crash states a crash point has, and stores them in `states` unless that is NULL. The states that
 * lose only one kind of file operation come first, because they reveal a missing sync, which few random states do.
 */
static unsigned list_states(const struct listed_point *p, int *states)
{
	const struct crash_point *at = p->at;
	const bool numbered = p->depth == DEPTH_FIRST;
	const bool loses = numbered || (!at->sync_follows && at->states > 1);
	const bool has_sorts = at->actions & (at->actions - 1);
	unsigned n = 0;

	for (int action = DISK_ACTIONS; loses && !numbered && has_sorts && action-- > 0;)
		if (at->actions >> action & 1)
			add_state(states, &n, STATE_LOSES - action);
	for (int k = 1; loses && k <= (int)at->states; k++)
		add_state(states, &n, k == ALL_KEPT && !numbered ? STATE_CRASH : k);
	if (!loses)
		add_state(states, &n, STATE_CRASH);
	return n;
}

static void retire(struct listed_point *p)
{
	struct crash_class *cls = p->cls;
	size_t i = 0;

	while (cls->points[i] != p)
		i++;
	cls->points[i] = cls->points[--cls->n];
	free(p->untried);
	p->untried = NULL;
}

/* Removes and returns one of the point's untried states. `skip` is its index among the untried ones. */
static struct crash_state take(struct listed_point *p, unsigned skip)
{
	struct crash_state taken = {.point = p, .nth = p->cls->tries++};

	ENSURE(skip < p->left);
	if (!p->untried) {
		p->untried = xnewn(int, p->total);
		list_states(p, p->untried);
	}
	taken.state = p->untried[skip];
	memmove(p->untried + skip, p->untried + skip + 1, (--p->left - skip) * sizeof *p->untried);
	if (!p->left)
		retire(p);
	return taken;
}

/* ---- points and classes ---- */

static struct crash_class *class_of(struct crash_states *cs, enum crash_depth depth, uint64_t id)
{
	struct crash_level *level = &cs->level[depth];
	struct crash_class *cls = map_get(&level->by_id, id);

	if (!cls) {
		map_put(&level->by_id, id, cls = xnew(struct crash_class));
		ARRAY_APPEND(level->classes, level->nclasses, cls);
	}
	return cls;
}

void crash_states_add(struct crash_states *cs, enum crash_depth depth, const struct buf *survey, uint64_t seed,
		      const struct plan *earlier)
{
	struct crash_level *level = &cs->level[depth];
	struct plan *copy = NULL;

	for (struct crash_point *at = NULL; (at = crash_points_next(survey, at));) {
		struct crash_class *cls = class_of(cs, depth, at->cls);
		struct listed_point *p;

		if (depth == DEPTH_RECOVERY && cls->n >= RECOVERY_POINTS_MAX)
			continue;
		if (earlier && !copy) {
			plan_copy(copy = xnew(struct plan), earlier);
			ARRAY_APPEND(cs->plans, cs->nplans, copy);
		}
		p = xnew(struct listed_point);
		*p = (struct listed_point){.at = memcpy(xmalloc(at->size), at, at->size),
					   .cls = cls,
					   .depth = depth,
					   .earlier = copy,
					   .seed = seed,
					   .first = level->states};
		p->left = p->total = list_states(p, NULL);
		ENSURE(p->total);
		level->states += p->total;
		level->has_more |= at->has_more;
		ARRAY_APPEND(level->points, level->npoints, p);
		ARRAY_APPEND(cls->points, cls->n, p);
	}
}

/*
 * Returns whether the class of crash points `a` is tried before `b`. The class with fewer tries comes first, then one
 * whose points have several crash states, and then the one with fewer points left.
 */
static bool precedes(const struct crash_class *a, const struct crash_class *b)
{
	const bool a_loses = a->points[0]->total > 1, b_loses = b->points[0]->total > 1;

	if (a->tries != b->tries)
		return a->tries < b->tries;
	return a_loses != b_loses ? a_loses : a->n < b->n;
}

static struct crash_class *least_tried(const struct crash_level *level)
{
	struct crash_class *best = NULL;

	for (size_t i = 0; i < level->nclasses; i++)
		if (level->classes[i]->n && (!best || precedes(level->classes[i], best)))
			best = level->classes[i];
	return best;
}

unsigned crash_states_least_tries(const struct crash_states *cs, enum crash_depth depth)
{
	const struct crash_level *level = &cs->level[depth];
	const struct crash_class *cls = least_tried(level);

	if (level->batch_left && level->batch->left)
		return 0;
	return cls ? cls->tries : UINT_MAX;
}

bool crash_states_by_class(struct crash_states *cs, enum crash_depth depth, struct crash_state *out)
{
	struct crash_level *level = &cs->level[depth];
	struct listed_point *p = level->batch;

	if (!level->batch_left || !p->left) {
		const struct crash_class *cls = least_tried(level);

		if (!cls)
			return false;
		p = level->batch = cls->points[rng_below(&cs->rng, cls->n)];
		level->batch_left = BATCH;
	}
	level->batch_left--;
	*out = take(p, p->cls->tries < BATCH ? 0 : (unsigned)rng_below(&cs->rng, p->left));
	/* A point with a single state cannot share its snapshot, so it is charged as a whole batch. */
	p->cls->tries += p->total == 1 && p->cls->tries > 1 ? BATCH - 1 : 0;
	return true;
}

bool crash_states_in_order(struct crash_states *cs, enum crash_depth depth, struct crash_state *out)
{
	struct crash_level *level = &cs->level[depth];

	while (level->in_order < level->npoints && !level->points[level->in_order]->left)
		level->in_order++;
	if (level->in_order == level->npoints)
		return false;
	*out = take(level->points[level->in_order], 0);
	return true;
}

void crash_states_count(struct crash_states *cs, const struct crash_state *state)
{
	cs->level[state->point->depth].tried++;
	state->point->cls->was_reached = true;
}

/* ---- runs ---- */

struct fault_spec crash_state_fault(const struct crash_state *state)
{
	const struct crash_point *at = state->point->at;
	struct fault_spec f = fault_spec_of("power");

	fault_spec_put_text(&f, "node", at->node);
	if (state->state > 0) {
		fault_spec_put_text(&f, "policy", disk_policy_name(DISK_EACH));
		fault_spec_put(&f, "state", state->state);
	} else if (state->state < 0) {
		char *lose = xasprintf("%s:*", disk_selector_word(STATE_LOSES - state->state, PORTION_ALL));

		fault_spec_put_text(&f, "lose", lose);
		free(lose);
	} else {
		fault_spec_put_text(&f, "policy", disk_policy_name(DISK_NONE_LOST));
	}
	fault_spec_put(&f, *at->pattern ? "since" : "at", at->since_ns);
	if (*at->pattern) {
		fault_spec_put_text(&f, "call", at->call);
		fault_spec_put_text(&f, "path", at->pattern);
		f.after = at->after;
	}
	ENSURE(fault_spec_check(&f, &(struct err){0}) == 0);
	return f;
}

/* Returns the earliest time at which a run can differ because of a fault at the point. */
static int64_t trigger_ns(const struct crash_point *at)
{
	return *at->where ? at->at_ns : at->since_ns;
}

void crash_state_list_recovery(const struct crash_state *state, unsigned states, struct run_config *cfg)
{
	cfg->survey = states;
	cfg->survey_scope = SURVEY_RECOVERY;
	cfg->survey_from_ns = trigger_ns(state->point->at);
}

/*
 * Requests a snapshot shortly before the crash point. A point is reached in the step that makes its syscall, so the
 * snapshot must come one syscall earlier.
 */
void crash_state_snapshot(const struct crash_state *state, const struct run_config *cfg, struct snapshot_points *points)
{
	points->min_syscalls = SNAPSHOT_GAIN_MIN;
	snapshot_points_add(points, trigger_ns(state->point->at) - 2 * cfg->call_cost_ns);
}

/* ---- summary and clean-up ---- */

static size_t crash_classes_reached(const struct crash_level *level)
{
	size_t reached = 0;

	for (size_t i = 0; i < level->nclasses; i++)
		reached += level->classes[i]->was_reached;
	return reached;
}

static void add_classes(const struct crash_level *level, struct buf *out)
{
	const size_t reached = crash_classes_reached(level);

	if (reached == level->nclasses && reached > 1)
		buf_addf(out, "all %zu classes", reached);
	else
		buf_addf(out, "%zu of %zu class%s", reached, level->nclasses, level->nclasses == 1 ? "" : "es");
}

void crash_states_describe(const struct crash_states *cs, struct buf *out)
{
	const struct crash_level *first = &cs->level[DEPTH_FIRST], *recovery = &cs->level[DEPTH_RECOVERY];

	add_classes(first, out);
	buf_addf(out, " of crash state, and %" PRIu64 " of %s%" PRIu64 " states; ", first->tried,
		 first->has_more ? "more than " : "", first->states);
	if (!recovery->nclasses) {
		buf_adds(out, "no crash point was seen during recovery");
		return;
	}
	buf_adds(out, "in recovery, ");
	add_classes(recovery, out);
}

void crash_states_clear(struct crash_states *cs)
{
	for (struct crash_level *level = cs->level; level < cs->level + CRASH_DEPTHS; level++) {
		for (size_t i = 0; i < level->npoints; i++) {
			free(level->points[i]->untried);
			free(level->points[i]->at);
			free(level->points[i]);
		}
		for (size_t i = 0; i < level->nclasses; i++) {
			free(level->classes[i]->points);
			free(level->classes[i]);
		}
		free(level->points);
		free(level->classes);
		map_clear(&level->by_id);
	}
	for (size_t i = 0; i < cs->nplans; i++) {
		plan_clear(cs->plans[i]);
		free(cs->plans[i]);
	}
	free(cs->plans);
}
