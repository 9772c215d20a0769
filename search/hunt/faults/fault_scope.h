/* Which faults a hunt has and has not tested, for its summary. Only a fault that had an effect counts. */
#ifndef HUNT_FAULTS_FAULT_SCOPE_H
#define HUNT_FAULTS_FAULT_SCOPE_H

#include "search/hunt/faults/profile.h"
#include "search/hunt/generator.h"
#include "run/fault_tally.h"

struct fault_scope {
	struct fault_tally tally;
	uint64_t lossy_runs;    /* the runs in which a power loss lost or tore an operation */
	uint64_t moving_runs;   /* the runs in which a moving outage had an effect */
	uint64_t stops;         /* the exits after disk errors, in runs that passed */
	int64_t outage_ns;      /* the longest outage in a run that passed */
	unsigned disks;         /* a bit for each file system that had a power loss */
	uint64_t hit_clients;   /* a bit for each client whose link a fault has affected */
	bool kept_failed_pages; /* whether the pages of a failed sync have stayed in the cache in some run */
	bool stayed_full;       /* whether a disk has stayed full until its node freed space */
	bool *given; /* whether each fault of -fault or -plan has had an effect; NULL before their first run */
};

void fault_scope_add(struct fault_scope *s, const struct profile *p, const struct recipe *t,
		     const struct run_result *res, const struct observed *run);
/*
 * Returns how long the fault has kept a node or link down, or 0. The end of the faults or of the run may cut that
 * short.
 */
int64_t fault_scope_outage_ns(const struct plan_entry *entry, const struct run_result *res, const struct observed *run);
/* Notes which of the user's faults had an effect in a run. */
void fault_scope_add_given(struct fault_scope *s, const struct plan *given, const struct plan *applied);
/*
 * Appends to `list` the kinds of fault that a default hunt has and these options leave out. A kind that the user has
 * excluded by name (-faults -KIND) is listed only with `also_excluded`.
 */
void fault_scope_left_out(const struct fault_config *options, bool also_excluded, struct buf *list);
void fault_scope_clear(struct fault_scope *s);
void fault_scope_describe(const struct fault_scope *s, const struct profile *p, const struct run_options *o,
			  struct hunt_scope *out);

#endif
