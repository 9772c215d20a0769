#include "search/hunt/profile_budget.h"

#include "base/mem.h"

#include <math.h>

enum {
	START_COST = 600,    /* of any run */
	STOPS_PER_S = 25000, /* of one job on a slow host */
	USEFUL_STOPS = 5000, /* a smaller profile sees too little; a short hunt may spend this much */
	USING_RUNS = 3,      /* that must follow a profile */
};

void profile_budget_add_run(struct profile_budget *b, uint64_t syscalls)
{
	b->runs++;
	b->run_cost += START_COST + syscalls;
}

static double allowance(const struct profile_budget *b, const struct run_options *o)
{
	const double by_runs = o->max_runs ? (double)b->run_cost / (double)b->runs * (double)o->max_runs / 4 : INFINITY;
	const double by_time = o->for_s ? (double)o->for_s * (double)o->jobs * STOPS_PER_S / 5 : INFINITY;

	return fmax(fmin(by_runs, by_time), fmax((double)b->series_s * STOPS_PER_S / 5, USEFUL_STOPS));
}

uint64_t profile_budget_grant(struct profile_budget *b, const struct run_options *o, uint64_t run, uint64_t wanted)
{
	const double granted = fmin(allowance(b, o) - (double)b->spent, (double)wanted);

	ENSURE(b->runs && wanted >= USEFUL_STOPS);
	if (granted < USEFUL_STOPS || (o->max_runs && run + USING_RUNS > o->max_runs))
		return 0;
	b->spent += (uint64_t)granted;
	return (uint64_t)granted;
}

void profile_budget_settle(struct profile_budget *b, uint64_t granted, uint64_t used)
{
	ENSURE(b->spent >= granted);
	b->spent = b->spent - granted + used;
}
