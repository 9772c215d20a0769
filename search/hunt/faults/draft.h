/* Adds faults to the plan of a trial: which kind, on which node, when, and for how long. */
#ifndef HUNT_FAULTS_DRAFT_H
#define HUNT_FAULTS_DRAFT_H

#include "base/map.h"
#include "search/hunt/faults/fault_entry.h"
#include "search/hunt/faults/waste.h"
#include "search/hunt/recipe.h"
#include "run/config/plan/fault_harm.h"

enum { DRAFT_FAULTS_MAX = 40 };

struct draft {
	const struct profile *profile;
	const struct fault_config *options;
	const struct waste *waste;
	struct map *tries; /* how often the hunt has had each sort of outage, series and mild run */
	struct rng *rng;
	struct recipe *trial;
	enum part part;
	bool is_cluster;
	bool is_store;           /* and no application */
	bool has_named_kind;     /* the run is for a kind that -faults names */
	bool few_restarts;       /* each costs a node's start-up, and the hunt has only begun */
	int restarts_left;       /* at 0, no further kind is chosen that restarts a node */
	bool aims_at_startup;    /* its series of restarts is to be one of the first start */
	bool affords_startup;    /* a mild run need not share one */
	bool has_generated_load; /* simrun workload makes the operations */
	bool varies_conditions;  /* it may have a slow disk or a long life in place of its usual faults */
	bool has_slow_disk;      /* for the whole load; a last restart would cure what that leaves stuck */
	bool keeps_a_node_up;    /* no crash of all nodes replaces a power loss */
	bool is_fast;            /* at a higher rate */
	bool exact;      /* the trial has the profile's seed, so the profile's times hold until its first fault */
	kind_set barred; /* kinds that it must not have */
	int64_t late_ns; /* how late its timers may be; 0: not at all */
	int64_t each_ns; /* the longest duration of the next fault */
	unsigned nadded;
};

/* Adds the faults of a new run of d->part. If the options or the profile rule those out, it adds episodes. */
void draft_from_scratch(struct draft *d);
/* Adds a few faults of this kind, which has a target. A restart may follow damage to files. */
void draft_add_kind(struct draft *d, unsigned kind);
/* Adds one fault at or shortly after an event of the node, which may be -1. */
void draft_at_event(struct draft *d, int64_t time_ns, int node);
/* Rules out the kinds that concern disks. It does nothing and returns false if no kind would remain. */
bool draft_spare_disks(struct draft *d);
/* Makes the timers of a few nodes late, from the end of start-up on. The nodes need not be targets of other faults. */
void draft_add_late_timers(struct draft *d);
/* Whether there are faults for a run in which no node restarts. */
bool draft_can_avoid_restarts(const struct profile *p);

#endif
