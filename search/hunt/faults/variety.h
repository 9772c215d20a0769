/* What makes runs differ besides their faults: a restart before the final reads, and another load. */
#ifndef HUNT_FAULTS_VARIETY_H
#define HUNT_FAULTS_VARIETY_H

#include "search/hunt/faults/draft.h"
#include "search/hunt/strategy.h"

struct variety {
	const struct hunt_context *h;
	bool may_restart, may_hasten, may_mix;
	uint64_t restarted_runs, restarted_failures, fast_runs, mixed_runs;
	int64_t fast_debt; /* in syscalls: what runs at a higher rate have had beyond their share */
};

struct variety variety_of(struct hunt_context *h, const struct run_result *first);
/* For a run from scratch, after its faults. */
void variety_add(struct variety *v, struct draft *d);
/* Sees the result of every run. */
void variety_learn(struct variety *v, const struct recipe *t, const struct run_result *res);
bool variety_is_fast(const struct plan *plan);
void variety_describe(const struct variety *v, struct hunt_scope *scope);

#endif
