/* The id of a tick (run/ticks.h) counts the periods of its run, and the events of its kind in its period. */
#ifndef RUN_TICK_ID_H
#define RUN_TICK_ID_H

#include "run/ticks.h"

#include <stdlib.h>

enum { TICK_IDS_PER_KIND = 300, TICK_IDS_PER_PERIOD = 1000, TICK_PERIODS_PER_OUTPUT = 10000 };

static inline int64_t tick_id(int64_t period, enum tick_kind kind, int64_t event)
{
	return period * TICK_IDS_PER_PERIOD + (int64_t)kind * TICK_IDS_PER_KIND + event;
}

/* How many outputs, periods and events an edit must add or remove to turn one id into the other. */
static inline int64_t tick_distance(int64_t a, int64_t b)
{
	const int64_t p = a / TICK_IDS_PER_PERIOD, q = b / TICK_IDS_PER_PERIOD;

	return llabs(p / TICK_PERIODS_PER_OUTPUT - q / TICK_PERIODS_PER_OUTPUT) +
	       llabs(p % TICK_PERIODS_PER_OUTPUT - q % TICK_PERIODS_PER_OUTPUT) +
	       llabs(a % TICK_IDS_PER_PERIOD - b % TICK_IDS_PER_PERIOD);
}

#endif
