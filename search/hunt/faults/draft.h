/* Adds faults to the plan of a trial: which kind, on which node, when, and for how long. */
#ifndef HUNT_FAULTS_DRAFT_H
#define HUNT_FAULTS_DRAFT_H

#include "search/hunt/faults/arms.h"
#include "search/hunt/faults/fault_entry.h"
#include "search/hunt/faults/waste.h"
#include "search/hunt/recipe.h"
#include "run/config/plan/fault_harm.h"

enum { DRAFT_FAULTS_MAX = 40, FAULT_ARMS = 3 };

/* A fault that a trial added, for the credit after its run. */
struct added_fault {
	char id[64];
	uint64_t arm[FAULT_ARMS];
};

struct draft {
	const struct profile *profile;
	const struct fault_config *options;
	const struct waste *waste;
	struct arms *arms;
	struct rng *rng;
	struct recipe *trial;
	enum part part;
	bool untried;            /* no run of the hunt has had this sort of outage */
	bool few_restarts;       /* each costs a node's start-up, and the hunt has only begun */
	int restarts_left;       /* at 0, no further kind is chosen that restarts a node */
	bool aims_at_startup;    /* its series of restarts is to be one of the first start */
	bool affords_startup;    /* a mild run need not share one */
	bool has_generated_load; /* simrun workload makes the operations */
	bool exact;          /* the trial has the profile's seed, so the profile's times hold until its first fault */
	bool is_branch;      /* it can continue from a snapshot near its first new fault */
	int64_t from_ns;     /* a late run has no fault before this time; 0: any time */
	uint64_t odd;        /* nodes with a role of their own; 0: none known */
	uint64_t kinds;      /* those of this trial */
	uint64_t barred;     /* kinds that it must not have */
	int64_t late_ns;     /* how late its timers may be; 0: not at all */
	int64_t each_ns;     /* the longest duration of the next fault */
	bool has_long_fault; /* one for each trial may exceed that */
	struct added_fault added[DRAFT_FAULTS_MAX];
	unsigned nadded;
};

/* Adds the faults of a new run of d->part. If the options or the profile rule those out, it adds episodes. */
void draft_from_scratch(struct draft *d);
/* Adds one episode at or shortly after the event, and sometimes later ones. An episode is a fault, and sometimes faults
 * that follow it. */
void draft_at_event(struct draft *d, const struct trigger *event);
/* Rules out the kinds that do more harm. It does nothing and returns false if no kind would remain. */
bool draft_limit_harm(struct draft *d, enum harm most);
/* The same for the kinds that concern disks. */
bool draft_spare_disks(struct draft *d);
/* Makes the timers of a few nodes late, from the end of start-up on. The nodes need not be targets of other faults. */
void draft_add_late_timers(struct draft *d);
/* Whether an outage can move among the targets. */
bool draft_has_peers(const struct profile *p, const struct fault_config *options);
/* Whether there are faults for a run in which no node restarts. */
bool draft_can_avoid_restarts(const struct profile *p);
/* The trigger for an occurrence of a class of the profile, or of another run. */
struct trigger trigger_of_event(const struct event_class *cls, int node, struct occurrence at);

#endif
