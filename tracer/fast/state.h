/* The state of the fast path. Only tracer/fast includes this file. */
#ifndef TRACER_FAST_STATE_H
#define TRACER_FAST_STATE_H

#include "tracer/core/sim.h"
#include "tracer/guest/fast_page.h"

/* struct sim.fast */
struct fast {
	struct fast_page *page;
	const struct task *holder; /* of the grant; NULL: none is in force */
	uint64_t granted;          /* syscalls */

	/* While an event is deferred: */
	const struct task *ahead; /* its thread; NULL at other times */
	int status;
	bool interrupt_wanted;   /* sim.interrupt_wanted at the event */
	struct fast_clock clock; /* the clock page at the event */
	uint64_t logged, taken;
	struct fast_entry entry; /* the last that was taken */
};

#endif
