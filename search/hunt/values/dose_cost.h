/*
 * The cost of a hunt's runs with large values, a fill or idle connections (aged.h), and whether the hunt can afford
 * one. Costs are microseconds as in run_cost_us(), plus a price for the bytes of values, which that does not see.
 */
#ifndef HUNT_VALUES_DOSE_COST_H
#define HUNT_VALUES_DOSE_COST_H

#include "trial/settings.h"

/* The runs with doses get one in so many parts of a hunt. */
enum { DOSE_PARTS = 5 };

/* All zero, except for `o`, is the state before the first run. */
struct dose_account {
	const struct run_options *o;
	uint64_t first_us;             /* of the hunt's first run */
	uint64_t request_us;           /* of each request in that run */
	uint64_t byte_ns;              /* what a byte of large values has added to run_cost_us() */
	uint64_t usual_us, usual_runs; /* of the finished runs without doses */
	uint64_t dosed_us;             /* of the finished runs with doses */
};

/* Returns the cost of a finished run. A branch does not repeat its fill, but has to restore and read the files. */
uint64_t dose_cost_us(const struct run_result *res);
/* Counts a run without doses. The first must be the run without faults, whose start-up had `startup_calls` syscalls. */
void dose_count_usual(struct dose_account *a, const struct run_result *res, uint64_t startup_calls);
/* Learns the cost of a byte from a run that differs from the first only by its large values. */
void dose_learn_bytes(struct dose_account *a, const struct run_result *res);
/* Returns an estimate for a run from the beginning with a fill, or with idle connections. */
uint64_t dose_estimate_us(const struct dose_account *a, int64_t writes, int64_t bytes, int64_t connections);
/* Returns whether the share of -for has room for a further run with this cost. Without -for it always has. */
bool dose_fits_time(const struct dose_account *a, uint64_t us);
/* The same for -runs, if the remaining runs cost as much as those so far. */
bool dose_fits_runs(const struct dose_account *a, uint64_t us);
/* Returns the -for in seconds, rounded up to a minute, whose share would have room for that run. */
int64_t dose_needed_s(const struct dose_account *a, uint64_t us);

#endif
