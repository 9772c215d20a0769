/* Which kinds of fault waste runs: by making them inconclusive, thin, failed, or many times as expensive as the first.
 */
#ifndef HUNT_FAULTS_WASTE_H
#define HUNT_FAULTS_WASTE_H

#include "run/config/fault_config.h"
#include "run/run.h"

struct waste_count {
	double runs, wasted;
};

struct waste {
	uint64_t first_calls, first_ops; /* of the run without faults */
	struct waste_count kind[FAULT_KINDS_MAX];
	uint64_t costly_runs;
};

/* Blames the kinds that had an effect in the run. Returns how far the run says nothing, from 0 to 1. */
double waste_add(struct waste *w, const struct run_result *res, const struct plan *applied);
/* What remains of the kind's weight: at most 1, and never 0, so that a kind can recover. */
double waste_factor(const struct waste *w, unsigned kind);
/*
 * The syscalls that the restarts of a run have cost: what it has more than the run without faults, up to one start-up
 * for each restart.
 */
uint64_t waste_of_restarts(const struct run_result *res, const struct plan *applied, uint64_t first_calls,
			   uint64_t startup_calls);

#endif
