/* The levels of -preempt, and the parameters that a seed draws at each. */
#ifndef CONFIG_PREEMPT_LEVEL_H
#define CONFIG_PREEMPT_LEVEL_H

#include "base/rng.h"

#include <stdbool.h>
#include <stdint.h>

enum preempt_level { PREEMPT_OFF, PREEMPT_LIGHT, PREEMPT_DEFAULT, PREEMPT_HEAVY };

bool preempt_parse(const char *name, enum preempt_level *out);
const char *preempt_name(enum preempt_level l);

/* What a seed draws. */
struct preempt_drawn {
	bool steps, points, probes; /* which kinds of places */
	unsigned rarity, reach; /* of so many (2^) resumptions one is cut short, after at most so many (2^) accesses */
	uint64_t budget;        /* of instructions stepped in the run */
	unsigned every, passes; /* of so many (2^) resumptions one is counted, for at most so many (2^) passes of points */
	unsigned around;        /* points are in so many functions before and behind one: points.h */
	bool accesses;          /* and at accesses to memory, too */
	bool meets;             /* points are where threads were seen to go */
	int64_t budget_passes;  /* of them in the run */
	unsigned probed, hits;  /* of so many (2^) resumptions one gets probes, for at most so many (2^) hits */
	uint64_t budget_hits;   /* of them in the run */
};
struct preempt_drawn preempt_drawn(enum preempt_level l, uint64_t seed, struct rng *r);

#endif
