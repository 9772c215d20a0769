/*
 * The clock page, shared by the supervisor and every guest, and the vDSO image that reads it. The same struct is compiled
 * into the image (tracer/guest/vdso/vdso.c).
 *
 * Only one guest thread runs at a time, and threads change places at calls only, so plain loads and stores suffice, and
 * one page serves all nodes: the supervisor writes the values of the node whose thread it is about to run.
 */
#ifndef TRACER_VDSO_H
#define TRACER_VDSO_H

#include <stdint.h>

enum { SITE_COUNTERS = 64, SWITCH_COUNTERS = 64, METER_COUNTERS = 8 };

struct clock_page {
	int64_t boot_ns;     /* CLOCK_BOOTTIME; every read advances it by step_ns, which grows with many reads in a row */
	int64_t mono_off_ns; /* CLOCK_MONOTONIC - CLOCK_BOOTTIME: 0, until the machine has slept */
	int64_t wall_off_ns; /* CLOCK_REALTIME - CLOCK_BOOTTIME */
	int64_t step_ns;
	int64_t reads;       /* in a row: see CLOCK_ROW_SHIFT */
	int64_t limit_ns;    /* no read goes beyond: the supervisor must be entered, a timer may be due */
	int64_t cpu;         /* what getcpu shows */
	int64_t tai_off_ns;  /* CLOCK_TAI - CLOCK_REALTIME */
	int64_t wall_reads;  /* those of reads that were of the wall clock */
	uint64_t site_scratch;
	uint64_t xsave_parts; /* what __simrun_xsave saves: of XSAVE_PARTS those that the processor has */
	uint64_t xsave_size;  /* of them in compacted format */
	int64_t site_left[SITE_COUNTERS]; /* of each counting site, counted down by detours (tracer/patch/detour.h) */
	int64_t point_left; /* of all counting points together (tracer/preempt/points.h): the counter behind those of sites */
	int64_t row_ns;     /* what the clock reads in a row have cost so far */
	int64_t switch_left[SWITCH_COUNTERS]; /* passes until a switch is due (tracer/switches/switch.c) */
	int64_t meter_left[METER_COUNTERS];   /* -1 less the passes of each meter (tracer/preempt/meter.h) */
	int64_t hook_events, hook_events_max; /* logged in this time slice, and the limit (tracer/guest/hooks.h) */
};

/* The state that the dynamic linker keeps while it binds a function: vector registers, bounds and masks (STATE_SAVE_MASK). */
enum { XSAVE_PARTS = 0xee };
/* Where the supervisor may put bytes for a call that it makes in a guest. */
enum { CLOCK_PAGE_SPARE = 2048 };
/*
 * A loop that polls the clock must end without costing real time for every read, and one that reads it in each of so many rounds
 * must not lose much more time than it would natively. So no read costs less than this part of what the reads in a row have
 * cost, up to the greatest step. Any other call, of any thread, puts it back.
 */
enum { CLOCK_ROW_SHIFT = 16, CLOCK_READS_PER_STEP = 1024, CLOCK_STEP_MAX_NS = 1000 };
/*
 * Computing costs no time, but some programs do something ever more often until the clock has moved by a microsecond, to learn how
 * long it takes (.NET). So two reads in so many take as long as if the thread had been interrupted: one of them ends such a
 * measurement, whichever read began it, before it has become long. Who goes on reading for long does not lose more time by that than
 * natively by the reads themselves.
 */
enum { CLOCK_DELAY_NS = 1000, CLOCK_DELAY_OFTEN = 14, CLOCK_DELAY_SELDOM = 126, CLOCK_DELAY_LONG = 1024 };
#define CLOCK_DELAYED(reads) \
	(((reads) & CLOCK_DELAY_OFTEN) == CLOCK_DELAY_OFTEN && \
	 ((reads) < CLOCK_DELAY_LONG || ((reads) & CLOCK_DELAY_SELDOM) == CLOCK_DELAY_SELDOM))
/* When the clock would stand at the next read. */
static inline int64_t clock_page_next(const struct clock_page *p)
{
	return p->boot_ns + p->step_ns + (CLOCK_DELAYED(p->reads) ? CLOCK_DELAY_NS : 0);
}
/* Advances the clock by one read. tick() in vdso/vdso.c does the same, and must keep its instructions for stored runs. */
static inline void clock_page_tick(struct clock_page *p)
{
	p->boot_ns = clock_page_next(p);
	p->row_ns += p->step_ns;
	if (!(++p->reads % CLOCK_READS_PER_STEP) && p->step_ns < CLOCK_STEP_MAX_NS && p->row_ns >> CLOCK_ROW_SHIFT > p->step_ns)
		p->step_ns = p->row_ns >> CLOCK_ROW_SHIFT;
}
/*
 * How far a thread may read the clock forward without a call. While another one could run its turn is short, or it would hold up
 * the one that it waits for, which natively has a processor of its own. It grows a little with what the thread has spent on that
 * in a row (2^-CLOCK_POLL_SHIFT of it), for the others may compute for long between their calls, which takes no time here; and only
 * when nobody does anything but read the clock are the turns as long as all of that has lasted. Alone it may go on.
 */
enum {
	CLOCK_TURN_MIN_NS = 2000,
	CLOCK_TURN_POLL_NS = 100000,
	CLOCK_POLL_SHIFT = 6,
	CLOCK_TURN_MAX_NS = 1000000,
	CLOCK_ALONE_NS = 1000000000
};
/* Stands in the image where the page's address belongs; replaced in each copy. */
#define VDSO_PAGE_MAGIC 0x5ec0de5ec10c4a6eull

#endif
