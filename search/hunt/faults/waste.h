/*
 * Measures how much of a run was wasted: it was inconclusive, failed, or did few operations, or it cost many times the
 * first run.
 */
#ifndef HUNT_FAULTS_WASTE_H
#define HUNT_FAULTS_WASTE_H

#include "run/config/fault_config.h"
#include "run/run.h"

struct waste {
	uint64_t first_calls, first_ops; /* the syscalls and successful operations of the run without faults */
	uint64_t costly_runs;
};

/*
 * Returns the fraction of a run that counts as wasted, from 0 to 1, because the run was inconclusive, failed or did few
 * operations. It also increments w->costly_runs if the run made several times the syscalls of the first.
 */
double waste_add(struct waste *w, const struct run_result *res);
/*
 * Returns the syscalls that a run's restarts have cost: its excess over the run without faults, up to one start-up for
 * each restart.
 */
uint64_t waste_of_restarts(const struct run_result *res, const struct plan *applied, uint64_t first_calls,
			   uint64_t startup_calls);

#endif
