/* Charges virtual time for syscalls, clock reads and busy waits. */
#ifndef TRACER_CORE_VTIME_H
#define TRACER_CORE_VTIME_H

#include "tracer/core/sim.h"

/* What enters the hash for one completed call, without padding. */
struct call_record {
	int64_t time_ns;
	uint32_t node, pid, tid, nr;
	uint64_t arg[6];
	int64_t result;
	uint64_t clock_reads;
};

/* A row of clock reads ends with any other call of the run: see vdso.h. */
void clock_row_check(const struct sim *s, struct task *t);
/* How often the running thread has read the clock since it was resumed. */
static inline int64_t sim_clock_reads(const struct sim *s)
{
	return s->page->reads - s->reads_before;
}
void dispatch_pause(struct sim *s, struct task *t, int64_t ns); /* a trapped loop of PAUSEs, that long */
void dispatch_clock_insn(struct sim *s, struct task *t); /* a trapped TSC read: counts as a clock call */

/* The vDSO asks the supervisor when it would come to the end of the thread's turn, or to a timer. */
static inline bool may_not_read_on(const struct sim *s)
{
	return clock_page_next(s->page) > s->page->limit_ns;
}

/* Moves the run's clock to where the thread's reads of the clock page have taken it. Returns their number. */
uint64_t absorb_reads(struct sim *s, struct task *t);
void charge_call(struct sim *s, struct task *t, bool reads_clock);
/* Adds an event that is no syscall to the run's hash. */
void hash_event(struct sim *s, struct task *t, uint32_t nr, uint64_t reads);
/* Both block the thread for wait_ns. go_round() also counts that as its CPU time. */
void give_way(struct sim *s, struct task *t, int64_t wait_ns, const char *why);
void go_round(struct sim *s, struct task *t, int64_t wait_ns, const char *why);

#endif
