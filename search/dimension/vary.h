/* The functions that vary each dimension, for the table in dimension.c. */
#ifndef SEARCH_DIMENSION_VARY_H
#define SEARCH_DIMENSION_VARY_H

#include "search/dimension/dimension.h"

typedef void vary_fn(const struct variation *v, struct candidate *c);

/* These three only modify the faults, switches or stalls that the candidate has. A hunt's generators add new ones. */
vary_fn vary_faults, vary_switches, vary_stalls;
vary_fn vary_ticks, vary_date, vary_costs, vary_cpus, vary_policy, vary_order, vary_workload;

#endif
