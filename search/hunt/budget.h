/*
 * What a hunt has cost, and what it can afford. Costs are counts of executed syscalls: unlike CPU time they keep the
 * hunt deterministic, and unlike runs they give an expensive generator fewer runs, not more time.
 */
#ifndef HUNT_BUDGET_H
#define HUNT_BUDGET_H

#include <stdbool.h>
#include <stdint.h>

enum {
	RUN_START_CALLS = 600,       /* the start and end of any run cost about as much as this many syscalls */
	EXPENSIVE_RUN_CALLS = 50000, /* a hunt whose runs have so many makes few of them */
};

/* What the command asks for. */
struct budget_limits {
	uint64_t runs;    /* 0: no limit */
	double job_s;     /* -for, times the jobs; 0: no limit */
	int64_t series_s; /* as in struct hunt_options */
};

struct budget {
	struct budget_limits limits;
	uint64_t runs, run_cost; /* so far, with the first run and without the profiles */
	uint64_t profile_stops;  /* a profile that is under way counts with its whole grant */
};

/* Sees every run, with the syscalls after its shared start-up. */
void budget_count_run(struct budget *b, uint64_t calls);
/* The restarts that one run may have, if each costs so many syscalls; at least 1. */
uint64_t budget_restarts(const struct budget *b, uint64_t startup_calls);

/*
 * Thread profiles and store profiles together get a fifth of a hunt. Their costs are in stops of a guest, of which a
 * syscall and a trap are one each.
 */

/* The stops that a profile in this run may take, at most `wanted`; or 0. They count as spent. */
uint64_t budget_grant_profile(struct budget *b, uint64_t run, uint64_t wanted);
void budget_settle_profile(struct budget *b, uint64_t granted, uint64_t used);

#endif
