/* What the generators of faults share: the choice of a kind, a node, a trigger and a length. */
#ifndef HUNT_FAULTS_DRAFT_H
#define HUNT_FAULTS_DRAFT_H

#include "run/config/plan/fault_harm.h"
#include "search/hunt/faults/fault_entry.h"
#include "search/hunt/generator.h"

#include <string.h>

enum { DRAFT_FAULTS_MAX = 40 };

/* One generator's part of one run. */
struct draft {
	const struct hunt_context *h;
	const struct profile *profile; /* of the period in which it may add faults */
	const struct fault_config *options;
	struct map *tries;
	struct rng *rng;
	struct recipe *trial;
	bool leads;
	bool few_restarts;    /* each costs a node's start-up, and the hunt has only begun */
	int restarts_left;    /* at 0, no further kind is chosen that restarts a node */
	bool aims_at_startup; /* it takes only the events of the first start */
	kind_set barred;      /* kinds that it must not have */
	int64_t each_ns;      /* the longest duration of the next fault */
	unsigned nadded;
};

/* For hunt_generator.add(): calls `fill`, and returns whether that has added to the plan. */
bool draft_with(struct hunt_context *h, struct recipe *t, void (*fill)(struct draft *d));
/* For hunt_generator.cost(). A run that says nothing costs more. */
double draft_cost(void *context, const struct recipe *t, const struct run_result *res);

static inline bool restarts_node(unsigned kind)
{
	return fault_kind_has(&fault_kinds[kind], "downtime");
}

static inline bool is_outage(unsigned kind)
{
	return fault_kinds[kind].flags & (KIND_DOWN | KIND_STALL);
}

/* Kinds that last for the whole run, or concern its start, have no trigger to choose. */
static inline bool is_background(unsigned kind)
{
	return fault_kinds[kind].flags & (KIND_FOR_RUN | KIND_AT_START);
}

static inline kind_set kinds_that(bool (*test)(unsigned kind))
{
	kind_set kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (test(kind))
			kinds |= kind_bit(kind);
	return kinds;
}

static inline bool draft_is_full(const struct draft *d)
{
	return d->nadded >= DRAFT_FAULTS_MAX;
}

static inline struct fault_spec *draft_last_entry(const struct draft *d)
{
	return &d->trial->plan.v[d->trial->plan.n - 1].spec;
}

/* The kind's weight in this draft; 0: it has no target, or is ruled out. */
double draft_weight(const struct draft *d, unsigned kind);
/* One of the set, by weight; -1 if none has a target. */
int draft_choose_kind(const struct draft *d, kind_set among);
/* A class of the profile, or NULL. Each is as likely as the next, however rare its events are. */
const struct event_class *draft_choose_class(const struct draft *d, unsigned kind, bool as_crash_point);
struct occurrence draft_choose_sample(const struct draft *d, const struct event_class *cls);
struct trigger trigger_of_event(const struct event_class *cls, struct occurrence at);
/* A random time between these percentages of the workload. */
struct trigger draft_random_time(const struct draft *d, int64_t from, int64_t to);
int64_t draft_brief_ns(const struct draft *d);
/* The value in the range that -faults gives the kind's length, or else `usual_ns`. */
int64_t draft_length(const struct draft *d, unsigned kind, int64_t usual_ns);
/* A random fault of the kind. `given` may be NULL. */
struct chosen_fault draft_choose_fault(const struct draft *d, unsigned kind, const struct trigger *given);
/* Returns the fault's id, which is valid until the plan changes. */
const char *draft_add_fault(struct draft *d, const struct chosen_fault *f);
/* Adds a random fault of one of the kinds, if any has a target and the plan has room. `given` may be NULL. */
void draft_add_one_of(struct draft *d, kind_set kinds, const struct trigger *given);
/* Takes over an entry, which starts with the load. */
void draft_add_for_load(struct draft *d, struct fault_spec *spec);

/*
 * load.c: lengthens a generated load, by default to four times its length, and returns whether it could. `slower`
 * divides its rate meanwhile.
 */
bool draft_lengthen_load(struct draft *d, int64_t by_ns, int64_t slower);
/* Does so in some runs that the draft leads, and more often in large ones. Returns whether it has. */
bool draft_grow_load(struct draft *d);
/* Whether -faults gives the kind a range of lengths. */
bool has_own_length(const struct fault_config *options, unsigned kind);
/* outages.c: chooses the longest duration of an outage that the run moves from node to node. */
int64_t draft_moving_length(const struct draft *d, unsigned kind);
/* restarts.c: whether the plan has the partitions of a handover. */
bool has_handover(const struct plan *plan);
/* disk_errors.c: the trigger of a kind that fails the node's disk. */
struct trigger draft_aim_disk_error(const struct draft *d, unsigned kind, unsigned node);

#endif
