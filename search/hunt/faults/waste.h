/* How runs are wasted: by being inconclusive, thin, failed, or many times as expensive as the first. */
#ifndef HUNT_FAULTS_WASTE_H
#define HUNT_FAULTS_WASTE_H

#include "run/config/fault_config.h"
#include "run/run.h"

struct waste {
	uint64_t first_calls, first_ops; /* of the run without faults */
	uint64_t costly_runs;
};

/* Counts the run if it is costly. Returns how far it says nothing, from 0 to 1. */
double waste_add(struct waste *w, const struct run_result *res);
/*
 * The syscalls that the restarts of a run have cost: what it has more than the run without faults, up to one start-up
 * for each restart.
 */
uint64_t waste_of_restarts(const struct run_result *res, const struct plan *applied, uint64_t first_calls,
			   uint64_t startup_calls);

#endif
