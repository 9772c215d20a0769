#include "run/config/preempt_level.h"

#include "base/mem.h"

#include <string.h>

/*
 * Swarm: each seed draws, between these, how often a resumption is cut short (one in 2^rarity) and how far it may go
 * (2^reach accesses to shared memory); so some seeds look closely at what follows a call and others far behind it. The same
 * of points: one resumption in 2^every is counted, for 2^passes of them. A budget of instructions, which grows with the
 * number of calls, and one of passes bound the cost: a step takes 3 to 20 µs, as long as a call. So does the hit of a probe,
 * of which a thread may have 2^hits before it gives way.
 */
static const struct level {
	const char *name;
	unsigned rarity[2], reach[2];
	uint64_t budget;
	unsigned every[2], passes[2], around[2];
	int64_t budget_passes;
	unsigned hits[2];
	uint64_t budget_hits;
} levels[] = {
	[PREEMPT_OFF] = {"off", {0, 0}, {0, 0}, 0, {0, 0}, {0, 0}, {0, 0}, 0, {0, 0}, 0},
	[PREEMPT_LIGHT] = {"light", {2, 5}, {1, 8}, 1000, {0, 3}, {0, 12}, {2, 6}, 1 << 20, {1, 6}, 500},
	[PREEMPT_DEFAULT] = {"default", {1, 5}, {1, 10}, 2000, {0, 2}, {0, 14}, {2, 8}, 1 << 22, {1, 8}, 1000},
	[PREEMPT_HEAVY] = {"heavy", {0, 3}, {1, 12}, 20000, {0, 2}, {2, 20}, {2, 9}, 1 << 24, {2, 10}, 10000},
};

bool preempt_parse(const char *name, enum preempt_level *out)
{
	for (size_t i = 0; i < ARRAY_LEN(levels); i++)
		if (!strcmp(name, levels[i].name)) {
			*out = (enum preempt_level)i;
			return true;
		}
	return false;
}

const char *preempt_name(enum preempt_level l)
{
	return levels[l].name;
}

/* Some seeds look behind calls only, so that what is found there best is not missed for what is found elsewhere. */
static void draw_kinds(struct preempt_drawn *d, enum preempt_level level, struct rng *r)
{
	enum { STEPS_ONLY, BOTH, KINDS = 4 /* the others: points only */ } kind = rng_below(r, KINDS);

	d->steps = level != PREEMPT_OFF && (kind == STEPS_ONLY || kind == BOTH);
	d->points = level != PREEMPT_OFF && kind != STEPS_ONLY;
}

/* Most seeds set probes often; some seldom, so that the budget outlasts the start of a large program. */
static void draw_probes(struct preempt_drawn *d, const struct level *l, uint64_t seed)
{
	enum { SEEDS = 4 /* one of them has probes */, RAREST = 7 };
	struct rng r;

	rng_init(&r, seed, "preempt probes");
	d->probes = l->budget_hits && !rng_below(&r, SEEDS);
	d->probed = rng_below(&r, 2) ? 0 : (unsigned)rng_range(&r, 1, RAREST);
	d->hits = (unsigned)rng_range(&r, l->hits[0], l->hits[1]);
	d->budget_hits = l->budget_hits;
	if (d->probes)
		d->steps = d->points = d->meets = false;
}

struct preempt_drawn preempt_drawn(enum preempt_level level, uint64_t seed, struct rng *r)
{
	const struct level *l = &levels[level];
	struct preempt_drawn d = {.budget = l->budget, .budget_passes = l->budget_passes};
	struct rng of_points;

	rng_init(r, seed, "preempt");
	d.rarity = (unsigned)rng_range(r, l->rarity[0], l->rarity[1]);
	d.reach = (unsigned)rng_range(r, l->reach[0], l->reach[1]);
	rng_init(&of_points, seed, "preempt points");
	draw_kinds(&d, level, &of_points);
	d.every = (unsigned)rng_range(&of_points, l->every[0], l->every[1]);
	d.passes = (unsigned)rng_range(&of_points, l->passes[0], l->passes[1]);
	d.accesses = rng_below(&of_points, 3) != 0;
	d.around = 1u << rng_range(&of_points, l->around[0], l->around[1]);
	d.meets = d.points && rng_below(&of_points, 2);
	draw_probes(&d, l, seed);
	return d;
}
