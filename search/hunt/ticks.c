/* Repeats a hunt's first run with one tick (run/ticks.h) at a time, if the program reads a clock. */
#include "search/hunt/generator.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/text.h"
#include "run/result/tick_id.h"
#include "search/clock/clock.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdlib.h>

enum { TRIES = 12, DRAWS = 8 };

struct tick_search {
	const struct hunt_context *h;
	struct rng rng;
	bool wants_list;
	uint64_t runs;
	struct tick *untried;
	size_t nuntried, listed;
};

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct tick_search *ts = xnew(struct tick_search);

	ts->h = h;
	ts->wants_list = (first->polled_ns || h->focus) && !INPUT_GIVEN(h->options, ticks);
	rng_init(&ts->rng, h->profile.seed, "hunt ticks");
	return ts;
}

/*
 * Returns whether there are ticks to try, or a run must still list the possible ones. The result is WORK_NEW for the
 * first TRIES ticks, WORK_STALE for later ones, and WORK_NONE if none is left. In a retest, whose find then has a tick,
 * all are WORK_URGENT.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct tick_search *ts = self;

	if (!ts->wants_list && !ts->nuntried)
		return WORK_NONE;
	if (ts->h->focus)
		return WORK_URGENT;
	return ts->runs < TRIES ? WORK_NEW : WORK_STALE;
}

static size_t nearest_untried(const struct tick_search *ts, int64_t id)
{
	size_t nearest = 0;

	for (size_t i = 1; i < ts->nuntried; i++)
		if (tick_distance(ts->untried[i].id, id) < tick_distance(ts->untried[nearest].id, id))
			nearest = i;
	return nearest;
}

/*
 * Removes and returns an untried tick: a random one, or in a retest the nearest to the find's. Every second run prefers
 * a read of the wall clock, because most other events are those of a runtime.
 */
static struct tick take_untried(struct tick_search *ts)
{
	size_t i = rng_below(&ts->rng, ts->nuntried);
	struct tick tick;

	for (int draws = 1; ts->runs % 2 == 0 && draws < DRAWS && ts->untried[i].kind != TICK_WALL; draws++)
		i = rng_below(&ts->rng, ts->nuntried);
	if (ts->h->focus)
		i = nearest_untried(ts, ts->h->focus->find.cfg.last_tick);
	tick = ts->untried[i];
	ts->untried[i] = ts->untried[--ts->nuntried];
	ts->runs++;
	return tick;
}

/* Repeats the first run: once only to list the possible ticks, and then with one of them at a time. */
static bool add(void *self, struct recipe *t)
{
	struct tick_search *ts = self;
	const struct tick tick = ts->wants_list ? (struct tick){.id = TICK_NONE} : take_untried(ts);
	const json_int_t fraction_ns = tick.kind == TICK_WALL ? clock_fraction_for(tick) : 0;

	recipe_repeat(t, ts->h->profile.seed, 0);
	t->is_complete = ts->wants_list;
	ts->wants_list = false;
	json_object_set_new(t->options, "tick", json_pack("[I,I]", (json_int_t)tick.id, fraction_ns));
	return true;
}

static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	const struct run_options *o = ((const struct tick_search *)self)->h->options;
	json_int_t id, fraction_ns;

	if (t->lead && t->lead != &tick_generator) /* another lead extends a run that had a tick */
		json_object_del(t->options, "tick");
	/* The values are checked, because a recipe from a corpus may be damaged. */
	if (INPUT_GIVEN(o, ticks) || json_unpack(t->options, "{s:[I,I]}", "tick", &id, &fraction_ns) || id <= 0 ||
	    id > TICK_NONE || fraction_ns < 0 || fraction_ns > NS_PER_S)
		return;
	cfg->ticks = TICKS_ON;
	cfg->first_tick = cfg->last_tick = id;
	if (!INPUT_GIVEN(o, epoch_fraction_ns))
		cfg->epoch_fraction_ns = fraction_ns;
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct tick_search *ts = self;

	if (t->lead == &tick_generator && !ts->listed) {
		for (; ts->listed < ticks_count(&res->ticks); ts->listed++)
			ARRAY_APPEND(ts->untried, ts->nuntried, ticks_at(&res->ticks, ts->listed));
	}
	return 0;
}

static double cost(void *self, const struct recipe *t, const struct run_result *res)
{
	return (double)res->calls;
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct tick_search *ts = self;

	if (ts->runs)
		strvec_addf(&scope->tested, "a tick before %" PRIu64 " of %zu clock reads and I/O syscalls", ts->runs,
			    ts->listed);
}

static void destroy(void *self)
{
	free(((struct tick_search *)self)->untried);
	free(self);
}

const struct hunt_generator tick_generator = {
	.name = "ticks",
	.dimension = DIMENSION_TICKS,
	.create = create,
	.work = work,
	.add = add,
	.configure = configure,
	.learn = learn,
	.cost = cost,
	.describe = describe,
	.destroy = destroy,
};
