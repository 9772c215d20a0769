/* How each dimension varies, for the table of dimension.c. */
#ifndef SEARCH_DIMENSION_VARY_H
#define SEARCH_DIMENSION_VARY_H

#include "search/dimension/dimension.h"

typedef void vary_fn(const struct variation *v, struct candidate *c);

/* These three only move what the candidate has. The generators of a hunt choose new values. */
vary_fn vary_faults, vary_switches, vary_stalls;
vary_fn vary_ticks, vary_date, vary_costs, vary_cpus, vary_policy, vary_order, vary_workload;

#endif
