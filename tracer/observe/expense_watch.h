/*
 * Measures struct expenses. One guest runs at a time, so the real time between two syscalls goes to the process that
 * makes the second. The clock counts milliseconds, so shorter times are sampled.
 */
#ifndef TRACER_OBSERVE_EXPENSE_WATCH_H
#define TRACER_OBSERVE_EXPENSE_WATCH_H

#include "base/map.h"
#include "run/result/expenses.h"

struct call;

struct expense_watch {
	struct expenses sum;
	uint64_t from_syscall; /* where the branch that is measured began */
	int64_t last_ns;       /* 0: there was no syscall yet */
	uint64_t calm_calls;   /* since a program last started or ended, or used a cache */
	int64_t longest_miss_ns[CACHE_KINDS];
	struct map processes; /* by pid */
	struct map programs;  /* by node and name */
};

void expense_watch_call(struct expense_watch *w, struct call *c);

#endif
