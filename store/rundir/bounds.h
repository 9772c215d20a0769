/*
 * The limits that the user gave a search: the ranges of -faults, -max-stall and -ops. A find keeps only the values that
 * it needs, so run.json and pins store the limits in the member "bounds", and a retest stays within them.
 */
#ifndef STORE_RUNDIR_BOUNDS_H
#define STORE_RUNDIR_BOUNDS_H

#include "trial/settings.h"

enum { BOUND_UNKNOWN = -1 };

struct bounds {
	struct fault_config faults; /* only the preset, by_default and the settings of kinds */
	bool has_faults;            /* "faults" is optional */
	int64_t max_stall_ns, ops;
};

/*
 * Records the limits that the user has set for faults, stalls and operations as JSON in o->bounds, so that a retest can
 * stay within them.
 */
void bounds_record(struct run_options *o, int64_t max_stall_ns);
/*
 * Derives the limits for a retest (o->bounds) from the options of a stored run that recorded none. Does nothing if a
 * search has replaced the user's faults by a plan.
 */
void bounds_derive(struct run_options *o);
/*
 * Reads the "bounds" member `j`, which may be NULL, into *b. Returns 0, or -1 with *e. The caller clears b->faults in
 * both cases.
 */
int bounds_parse(struct bounds *b, json_t *j, struct err *e);

#endif
