#include "search/hunt/budget.h"

#include "base/err.h"
#include "base/mem.h"

#include <math.h>

void budget_count_run(struct budget *b, uint64_t calls)
{
	b->runs++;
	b->run_cost += RUN_START_CALLS + calls;
}

/*
 * Returns how many restarts one run may have: as many as cost EXPENSIVE_RUN_CALLS syscalls plus half of the hunt's
 * syscalls so far. No snapshot can skip the start-up of a restarted node, and one run must not dominate the hunt.
 */
uint64_t budget_restarts(const struct budget *b, uint64_t startup_calls)
{
	return MAX((EXPENSIVE_RUN_CALLS + b->run_cost / 2) / (startup_calls + 1), (uint64_t)1);
}

/* ---- profiles ---- */

enum {
	STOPS_PER_S = 25000, /* the stops that one job makes in a second on a slow host */
	USEFUL_STOPS = 5000, /* the smallest useful profile, which even a short hunt may take */
	USING_RUNS = 3,      /* the runs that must be left after a profile, to make use of it */
};

/*
 * Returns how often all thread profiles and store profiles of the hunt together may stop a guest, at a syscall or a
 * trap. That number is the measure of their cost.
 */
static double profile_allowance(const struct budget *b)
{
	const struct budget_limits *most = &b->limits;
	const double by_runs = most->runs ? (double)b->run_cost / (double)b->runs * (double)most->runs / 4 : INFINITY;
	const double by_time = most->job_s > 0 ? most->job_s * STOPS_PER_S / 5 : INFINITY;

	return fmax(fmin(by_runs, by_time), fmax((double)most->series_s * STOPS_PER_S / 5, USEFUL_STOPS));
}

uint64_t budget_grant_profile(struct budget *b, uint64_t run, uint64_t wanted)
{
	const double granted = fmin(profile_allowance(b) - (double)b->profile_stops, (double)wanted);

	ENSURE(b->runs && wanted >= USEFUL_STOPS);
	if (granted < USEFUL_STOPS || (b->limits.runs && run + USING_RUNS > b->limits.runs))
		return 0;
	b->profile_stops += (uint64_t)granted;
	return (uint64_t)granted;
}

void budget_settle_profile(struct budget *b, uint64_t granted, uint64_t used)
{
	ENSURE(b->profile_stops >= granted);
	b->profile_stops = b->profile_stops - granted + used;
}
