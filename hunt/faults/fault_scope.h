/* Which faults a hunt has and has not tested, for its summary. Only a fault that had an effect counts. */
#ifndef HUNT_FAULTS_FAULT_SCOPE_H
#define HUNT_FAULTS_FAULT_SCOPE_H

#include "hunt/faults/profile.h"
#include "hunt/strategy.h"
#include "run/fault_tally.h"

struct fault_scope {
	struct fault_tally tally;
	uint64_t lossy_runs; /* in which a power loss lost or tore an operation */
	unsigned disks;      /* a bit for each file system that had a power loss */
};

void fault_scope_add(struct fault_scope *s, const struct trial *t, const struct run_result *res);
void fault_scope_describe(const struct fault_scope *s, const struct profile *p, const struct run_options *o,
			  struct hunt_scope *out);

#endif
