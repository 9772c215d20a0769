#include "search/hunt/faults/mix.h"

#include <math.h>

static const double share[SHAPES] = {[SHAPE_EPISODES] = 35,
				     [SHAPE_CRASH_POINT] = 22,
				     [SHAPE_BURST] = 13,
				     [SHAPE_OUTAGE] = 8,
				     [SHAPE_EXTENSION] = 22};
/* The start and end of any run cost about as much as this many syscalls. */
static const double start_calls = 2000;
/* One run that hangs until the time limit must not end its shape's part in the hunt. */
static const double cost_max = 8;

static double share_of(const struct mix *m, enum shape shape)
{
	return shape == SHAPE_MILD ? m->mild_share : share[shape];
}

enum shape mix_choose(struct mix *m, bool can_extend)
{
	enum shape chosen = SHAPE_EPISODES;

	for (enum shape s = SHAPE_EPISODES; s < (can_extend ? SHAPES : SHAPE_EXTENSION); s++)
		if (share_of(m, s) > 0 && m->spent[s] < m->spent[chosen])
			chosen = s;
	if (!can_extend) /* or it would later take all runs until it has caught up */
		m->spent[SHAPE_EXTENSION] = fmax(m->spent[SHAPE_EXTENSION], m->spent[chosen]);
	return mix_take(m, chosen);
}

enum shape mix_take(struct mix *m, enum shape shape)
{
	m->spent[shape] += 1 / share_of(m, shape);
	return shape;
}

void mix_settle(struct mix *m, enum shape shape, uint64_t calls, uint64_t calls_without_faults, double factor)
{
	const double cost = ((double)calls + start_calls) / ((double)calls_without_faults + start_calls);

	m->spent[shape] += (fmin(cost, cost_max) * factor - 1) / share_of(m, shape);
}
