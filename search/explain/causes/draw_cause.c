/*
 * Finds the draw that decides the failure of a Go program. A draw is a random choice of Go's runtime, such as the order
 * of a map (run/config/draws.h). Go has a random generator for each thread, so any delay, tick or fault changes the
 * draws, and would get the blame.
 *
 * One run records the draws. They are the cause only if a run that is forced to repeat them fails without any
 * disturbance, and one with other values passes. Bisection then finds the last draw that must keep its value. Further
 * schedules must agree with both neighbouring results, because a draw also moves events, and so can decide a race.
 */
#include "base/mem.h"
#include "base/mix.h"
#include "base/parse/json_get.h"
#include "binary/code/stack.h"
#include "engine/threads/result.h"
#include "run/config/draws.h"
#include "search/explain/shrink/shrink.h"
#include "search/explain/shrink/shrinker.h"

#include <stdlib.h>
#include <string.h>

enum { VARIANTS = 5, SCHEDULES = 3, LATE_RUNS = 24, FRAMES_SHOWN = 3 };

struct search {
	struct shrinker *s;
	const json_t *seen;
	unsigned variant;
	json_t *failing; /* the draws that suffice; the deciding one is first */
};

/*
 * Returns a copy of the best run without faults, switches, stalls or an unusual clock, in which Go's runtime is forced
 * to make the random choices in `draws`. It takes over that reference. `schedule` numbers its schedule; 0 is fifo.
 */
static struct candidate undisturbed(struct shrinker *s, json_t *draws, unsigned schedule)
{
	struct candidate c = shrinker_copy(s);

	c.cfg.switches = NULL;
	dimensions_reset(DIMENSION_FAULTS | DIMENSION_SWITCHES | DIMENSION_STALLS | DIMENSIONS_OF_CLOCK, &c);
	c.cfg.sched = schedule ? sched_policy_in_turn(schedule) : SCHED_POLICY_FIFO;
	c.cfg.sched_seed = schedule;
	c.cfg.draws = shrinker_hold(s, draws);
	return c;
}

/*
 * Returns whether the run ends with `answer` under each schedule from number `first` to before `end`, if it has no
 * faults or switches and Go's runtime is forced to make the random choices in `draws`. It takes over `draws`.
 */
static bool all_schedules_give(struct shrinker *s, json_t *draws, unsigned first, unsigned end, enum answer answer)
{
	for (shrinker_hold(s, draws); first < end; first++) {
		const struct candidate c = undisturbed(s, json_incref(draws), first);
		const enum answer given = shrinker_answer(s, &c, NULL);

		/* Another failure in a test's run is that of another test. */
		if ((given == ANSWER_OTHER && s->best.cfg.test ? ANSWER_PASSES : given) != answer)
			return false;
	}
	return true;
}

static bool may_change(const json_t *draw)
{
	/* A map's seed keeps its value, or the creation of the map would get the blame. */
	return strcmp(json_text_at(draw, "kind"), DRAW_SEED) != 0;
}

/*
 * Returns a new list of the recorded random choices of Go's runtime, in which those from index `kept` on have other
 * values. The value 0 gives a map the order of its insertions.
 */
static json_t *changed_from(const struct search *x, size_t kept)
{
	json_t *list = json_array();

	for (size_t i = 0; i < json_array_size(x->seen); i++) {
		const json_t *d = json_array_get(x->seen, i);
		const uint64_t own = draw_value(d), other[VARIANTS] = {0, ~own, 1, mix_word(own, 1), mix_word(own, 2)};

		json_array_append_new(list, draw_new(json_text_at(d, "kind"), json_text_at(d, "function"),
						     json_number_at(d, "pass"),
						     i >= kept && may_change(d) ? other[x->variant] : own));
	}
	return list;
}

static bool test_prefix(void *ctx, int64_t kept, bool *happens)
{
	const struct search *x = ctx;

	*happens = all_schedules_give(x->s, changed_from(x, (size_t)kept), 0, 1, ANSWER_FAILS);
	return !shrinker_spent(x->s);
}

static json_t *subset(const struct search *x, const bool *keep)
{
	json_t *list = json_array();

	for (size_t i = 0; i < json_array_size(x->failing); i++)
		if (!i || keep[i - 1])
			json_array_append(list, json_array_get(x->failing, i));
	return list;
}

static bool test_subset(void *ctx, bool *const *keep, size_t count, bool *happens)
{
	const struct search *x = ctx;

	*happens = all_schedules_give(x->s, subset(x, *keep), 0, SCHEDULES, ANSWER_FAILS);
	return !shrinker_spent(x->s);
}

/*
 * Returns a new list of the fewest random choices of Go's runtime that must be forced to make the run fail, or NULL if
 * not even all of them do. The choice with index `deciding` comes first. One may not suffice: the order of a large map
 * also needs its seed, and a test may compare two orders.
 */
static json_t *needed_draws(struct search *x, size_t deciding)
{
	const size_t n = json_array_size(x->seen);
	bool *keep = xnewn(bool, n);
	json_t *needed = NULL;

	x->failing = shrinker_hold(x->s, changed_from(x, deciding + 1));
	json_array_insert(x->failing, 0, json_array_get(x->failing, deciding));
	json_array_remove(x->failing, deciding + 1);
	if (all_schedules_give(x->s, subset(x, keep), 0, SCHEDULES, ANSWER_FAILS)) {
		needed = subset(x, keep);
	} else if (all_schedules_give(x->s, json_incref(x->failing), 1, SCHEDULES, ANSWER_FAILS)) {
		memset(keep, true, n);
		shrink_set(&(struct shrink){.n = n - 1, .batch = 1, .ctx = x, .test = test_subset}, keep);
		needed = subset(x, keep);
	}
	free(keep);
	return needed;
}

static const json_t *record(struct shrinker *s)
{
	bool alike;
	const json_t *threads = shrinker_profile(s, &s->best, json_pack("{s:s}", "purpose", "draws"), &alike);

	return alike ? json_object_get(threads, "draws") : NULL;
}

static void add_cause(struct shrinker *s)
{
	const json_t *draw = json_array_get(s->best.cfg.draws, 0);
	const char *kind = json_text_at(draw, "kind");
	json_t *frames = json_object_get(record(s), "stack");
	struct cause *cause = causes_add(&s->causes, CAUSE_RANDOM);
	struct stack stack = {0};
	struct buf place = {0};

	stack_from_json(&stack, frames);
	stack_short(&stack, FRAMES_SHOWN, &place);
	cause_say(cause, "depends on %s in %s",
		  !strcmp(kind, DRAW_RANGE)    ? "the random order of a map, at the range"
		  : !strcmp(kind, DRAW_SELECT) ? "which ready case is chosen by the select"
					       : "a random number",
		  frames ? place.data : json_text_at(draw, "function"));
	cause->details = json_pack("{s:O,s:O*}", "draws", s->best.cfg.draws, "stack", frames);
	buf_clear(&place);
	stack_clear(&stack);
}

static bool find_draw(struct search *x)
{
	struct shrinker *s = x->s;
	int64_t kept = (int64_t)json_array_size(x->seen);
	struct candidate c;
	json_t *needed;
	bool is_best;

	/* The recorded draws alone must make the run fail, and other values must make it pass. */
	while (kept && !may_change(json_array_get(x->seen, (size_t)kept - 1)))
		kept--;
	if (!kept || !all_schedules_give(s, changed_from(x, SIZE_MAX), 0, 1, ANSWER_FAILS))
		return false;
	while (!all_schedules_give(s, changed_from(x, 0), 0, 1, ANSWER_PASSES))
		if (++x->variant == VARIANTS)
			return false;
	/* Find the last draw that must keep its value, and check it under further schedules. */
	if (!shrink_number(&kept, test_prefix, x) ||
	    !all_schedules_give(s, changed_from(x, (size_t)kept - 1), 1, SCHEDULES, ANSWER_PASSES))
		return false;
	needed = needed_draws(x, (size_t)kept - 1);
	shrinker_allow(s, STAGE_NAME, 2); /* for the run below, and for the stack of its draw */
	if (!needed)
		return false;
	c = undisturbed(s, needed, 0);
	is_best = shrinker_digest(s, &c) == shrinker_digest(s, &s->best);
	return shrinker_try(s, &c) || is_best;
}

bool pass_draw_cause(struct shrinker *s)
{
	const json_t *draws;
	struct search x = {.s = s};

	/* Outside the hunt of a test, faults seldom matter only through the draws, and the runs are long. */
	if (!s->ran_go || (!s->best.cfg.test && s->best.plan->n > shrinker_needs_stall(s)))
		return false;
	shrinker_allow(s, STAGE_NAME, s->best.cfg.test ? LATE_RUNS : 0);
	draws = record(s);
	x.seen = json_object_get(draws, "seen");
	if (json_is_true(json_object_get(draws, "uncontrolled"))) {
		s->draws = DRAWS_UNCONTROLLED;
	} else if (find_draw(&x)) {
		add_cause(s);
		s->draws = DRAWS_DECIDE;
	} else if (!draws || json_is_true(json_object_get(draws, "partial")) || shrinker_spent(s)) {
		s->draws = DRAWS_UNCHECKED;
	}
	return s->draws == DRAWS_DECIDE;
}
