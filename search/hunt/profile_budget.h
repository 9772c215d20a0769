/*
 * Limits thread profiles and store profiles together to a fifth of a hunt. Costs are in stops of a guest, of which a
 * syscall and a trap are one each. They do not depend on the host's speed, so a hunt with -runs repeats.
 */
#ifndef HUNT_PROFILE_BUDGET_H
#define HUNT_PROFILE_BUDGET_H

#include "engine/trial/settings.h"

struct profile_budget {
	uint64_t runs, run_cost; /* so far, without the profiles */
	uint64_t spent;          /* on profiles; one that is under way counts with its whole grant */
	int64_t series_s;        /* as in struct hunt_options */
};

void profile_budget_add_run(struct profile_budget *b, uint64_t syscalls);
/* The stops that a profile in this run may take, at most `wanted`; 0 if the hunt cannot use one. They count as spent.
 */
uint64_t profile_budget_grant(struct profile_budget *b, const struct run_options *o, uint64_t run, uint64_t wanted);
void profile_budget_settle(struct profile_budget *b, uint64_t granted, uint64_t used);

#endif
