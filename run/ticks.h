/*
 * Computation takes no virtual time, so two nearby clock reads nearly always show the same millisecond, and I/O always
 * beats a timer. A tick delays one thread by about a millisecond, before a clock read or an I/O syscall.
 * tracer/preempt/ticks.h injects ticks, and search/clock/ searches with them.
 */
#ifndef RUN_TICKS_H
#define RUN_TICKS_H

#include "base/buf.h"

#include <stdint.h>

enum tick_mode {
	TICKS_OFF,
	TICKS_ON,
	TICKS_SECONDS, /* no thread waits: the wall clock steps to its next second, which no healthy machine does */
};

enum tick_kind { TICK_IO, TICK_MONOTONIC, TICK_WALL, TICK_KINDS };

/* As run_config.first_tick: the run has no tick, and lists each event that could have one. */
#define TICK_NONE INT64_C(1000000000000000)

enum { TICK_IO_NS = 1200000 };

/* run_result.ticks is an array of these, in the order of time. */
struct tick {
	int64_t id;       /* it names the same event in a run with fewer ticks, unless the threads take other paths */
	int64_t at_ns;    /* since the start */
	int32_t delay_ns; /* 0: the event is only listed */
	int32_t kind;
};

static inline size_t ticks_count(const struct buf *ticks)
{
	return ticks->len / sizeof(struct tick);
}

static inline struct tick ticks_at(const struct buf *ticks, size_t i)
{
	return ((const struct tick *)(const void *)ticks->data)[i];
}

#endif
