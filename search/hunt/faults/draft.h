/* What the generators of faults share: the choice of a kind, a node, a trigger and a length. */
#ifndef HUNT_FAULTS_DRAFT_H
#define HUNT_FAULTS_DRAFT_H

#include "run/config/plan/fault_harm.h"
#include "search/hunt/faults/fault_entry.h"
#include "search/hunt/generator.h"

#include <string.h>

enum { DRAFT_FAULTS_MAX = 40 };

/* The state of one generator of faults while it adds to one run. */
struct draft {
	const struct hunt_context *h;
	const struct profile *profile; /* the profile of the period in which it may add faults */
	const struct fault_config *options;
	struct map *tries;
	struct rng *rng;
	struct recipe *trial;
	void *generator; /* the state that draft_with_state() was given, or NULL */
	bool leads;
	bool few_restarts; /* the hunt cannot yet afford many restarts, each of which costs a start-up */
	int restarts_left; /* how many more faults that may restart a node can be chosen */
	kind_set barred;   /* the kinds that must not be chosen */
	int64_t each_ns;   /* the longest duration of the next fault */
	unsigned nadded;
};

/*
 * Calls `fill` to add faults to the run `t`. It passes a struct draft with what that needs, such as the possible
 * targets and the number of restarts that the hunt can afford. Returns whether `fill` has added a fault, or the caller
 * has already made the run repeat an earlier run's faults. Generators of faults call this from their add().
 */
bool draft_with(struct hunt_context *h, struct recipe *t, void (*fill)(struct draft *d));
/* The same for a generator that has its own state, which `fill` finds in d->generator. */
bool draft_with_state(struct hunt_context *h, struct recipe *t, void (*fill)(struct draft *d), void *generator);
/* Returns the syscalls of a run, with a penalty if it failed or tested little. It serves as a generator's cost(). */
double draft_cost(void *context, const struct recipe *t, const struct run_result *res);

static inline bool restarts_node(unsigned kind)
{
	return fault_kind_has(&fault_kinds[kind], "downtime");
}

static inline bool is_outage(unsigned kind)
{
	return fault_kinds[kind].flags & (KIND_DOWN | KIND_STALL);
}

static inline bool is_action(unsigned kind)
{
	return fault_kinds[kind].flags & KIND_ACTION;
}

/* Returns whether the kind lasts for the whole run or concerns its start, and so has no trigger to choose. */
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

/*
 * Returns the relative chance of choosing this kind for the run's next fault. It is 0 if the kind has no target, is in
 * d->barred, or may restart a node when the run can afford no more restarts.
 */
double draft_weight(const struct draft *d, unsigned kind);
/*
 * Returns a random kind of fault from the set, by weight, or -1 if none has a target. It skips the kinds that last for
 * the whole run or concern its start.
 */
int draft_choose_kind(const struct draft *d, kind_set among);
/*
 * Returns a random class of events at which the kind could fire, or NULL. A class's chance does not depend on how many
 * events it has. `as_crash_point` admits only a target's syscalls with a path or a peer.
 */
const struct event_class *draft_choose_class(const struct draft *d, unsigned kind, bool as_crash_point);
struct occurrence draft_choose_sample(const struct draft *d, const struct event_class *cls);
struct trigger trigger_of_event(const struct event_class *cls, struct occurrence at);
/* Returns a trigger at a random time between these percentages of the workload. */
struct trigger draft_random_time(const struct draft *d, int64_t from, int64_t to);
/* Returns a random short duration: from 1 ms to a hundredth of the workload. */
int64_t draft_brief_ns(const struct draft *d);
/* Returns a length in the range that -faults gives the kind, or else `usual_ns`. */
int64_t draft_length(const struct draft *d, unsigned kind, int64_t usual_ns);
/*
 * Returns a fault of the kind with a random node and length. Its trigger is `given`, or random if that is NULL. Either
 * way `after` is random, and the trigger falls back to its time if the kind or its settings rule out the syscall.
 */
struct chosen_fault draft_choose_fault(const struct draft *d, unsigned kind, const struct trigger *given);
/* Adds the fault to the run's plan. Returns its id, which is valid until the plan changes. */
const char *draft_add_fault(struct draft *d, const struct chosen_fault *f);
/* Adds a random fault of one of the kinds, if any has a target and the plan has room. `given` may be NULL. */
void draft_add_one_of(struct draft *d, kind_set kinds, const struct trigger *given);
/* Moves the fault *spec into the run's plan, and makes it begin when the test's workload does. */
void draft_add_for_load(struct draft *d, struct fault_spec *spec);

/*
 * Adds an entry to the plan that makes `simrun workload` run `by_ns` longer, or four times as long if that is 0.
 * `slower`, unless 0, divides its rate of operations meanwhile. Returns whether that was allowed. Defined in load.c.
 */
bool draft_lengthen_load(struct draft *d, int64_t by_ns, int64_t slower);
/*
 * Makes `simrun workload` run four times as long, by a chance that grows with the run's size. It does so only if the
 * caller is the run's main generator. Returns whether it has.
 */
bool draft_grow_load(struct draft *d);
/*
 * Returns whether a hunt with large values may narrow a replica's links until the end of the run. `load` is from the
 * run without faults. Defined in load.c.
 */
bool may_keep_link_narrow(const struct profile *p, const struct workload_record *load, const struct run_options *o);
/* Returns whether -faults gives the kind a length or a range of lengths. */
bool has_own_length(const struct fault_config *options, unsigned kind);
/*
 * Returns the longest outage that the hunt may add; in a retest, that of its find. It is at most half of the `liveness`
 * limit, because TCP and clients back off for up to as long as an outage has lasted.
 */
int64_t longest_allowed_outage_ns(const struct hunt_context *h);
/*
 * Chooses the longest duration for an outage of this kind that moves from node to node during the run. Defined in
 * outages.c.
 */
int64_t draft_moving_length(const struct draft *d, unsigned kind);
/*
 * Sets `count` and the setting named `rate` of *spec, an entry that chooses its restarts while the run goes on
 * (tracer/fault/online/). The rate is the number of events for each restart, and at least `least`. It follows from the
 * number of `events` in the first run, so that a short workload gets as many restarts as a long one. Defined in
 * restarts.c.
 */
void draft_pace_restarts(struct draft *d, struct fault_spec *spec, const char *rate, int64_t events, int64_t least);
/*
 * Returns whether the plan has an entry that follows its power losses with a handover: partitions that make the members
 * without the lost write the majority. Defined in search/hunt/storage/storage.c.
 */
bool has_handover(const struct plan *plan);
/* named.c: chooses the trigger for a kind that fails the node's disk. */
struct trigger draft_aim_disk_error(const struct draft *d, unsigned kind, unsigned node);

#endif
