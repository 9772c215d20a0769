/* What the files that add faults to a draft share. */
#ifndef HUNT_FAULTS_DRAFT_PARTS_H
#define HUNT_FAULTS_DRAFT_PARTS_H

#include "search/hunt/faults/draft.h"

#include <string.h>

enum { TORN_PERCENT = 15 }; /* of the chains */
enum { LOAD_FACTOR = 4 };   /* of a longer load */

static inline bool restarts_node(unsigned kind)
{
	return fault_kind_has(&fault_kinds[kind], "downtime");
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
	return d->nadded == DRAFT_FAULTS_MAX;
}

/* ---- draft.c ---- */

/* One of the set, by weight; -1 if none has a target. */
int draft_choose_kind(const struct draft *d, kind_set among);
/* A class of the profile, or NULL. Each is as likely as the next, however rare its events are. */
const struct event_class *draft_choose_class(const struct draft *d, unsigned kind, bool as_crash_point);
struct occurrence draft_choose_sample(const struct draft *d, const struct event_class *cls);
struct trigger trigger_of_event(const struct event_class *cls, struct occurrence at);
/* A random time between these percentages of the workload. */
struct trigger draft_random_time(const struct draft *d, int64_t from, int64_t to);
int64_t draft_brief_ns(const struct draft *d);
/* A random fault of the kind. `given` may be NULL. */
struct chosen_fault draft_choose_fault(const struct draft *d, unsigned kind, const struct trigger *given);
/* Returns the fault's id, which is valid until the plan changes. */
const char *draft_add_fault(struct draft *d, const struct chosen_fault *f);

/* ---- series.c ---- */

/* Restarts nodes at many occurrences of one class of syscalls. False if there is none. */
bool draft_add_series(struct draft *d);
/* Adds a power loss or a crash of several nodes, after this part of the workload, if the run can afford it. */
void draft_add_blackout(struct draft *d, int64_t from_percent);
/* Tears one early write of each node that has a certain file, and adds a late blackout. False if it cannot. */
bool draft_add_torn_writes(struct draft *d);

/* ---- conditions.c ---- */

/* Makes one node's disk slow for the whole load. False if it cannot. */
bool draft_add_slow_disk(struct draft *d, bool for_one_class);
/* Adds a longer load with a few graceful stops in its first half. False if it cannot. */
bool draft_add_long_life(struct draft *d);
/* In some runs of a single store, adds graceful stops that each have a power loss. Returns whether it did. */
bool draft_add_shutdowns(struct draft *d);

/* ---- disk_errors.c ---- */

/* The trigger of a kind that fails the node's disk. */
struct trigger draft_aim_disk_error(const struct draft *d, unsigned kind, unsigned node);
/* Adds such a fault to the recovery after the restart `id`. */
void draft_add_recovery_error(struct draft *d, unsigned kind, const struct chosen_fault *restart, const char *id);

/* ---- mild.c ---- */

/* Adds graceful stops, or late timers with jitter and short stalls. */
void draft_add_mild(struct draft *d);

/* ---- peers.c ---- */

/* Takes over an entry, which starts with the load. */
void draft_add_for_load(struct draft *d, struct fault_spec *spec);
void draft_lengthen_load(struct draft *d);
/* Adds a generator of restarts at file changes. False if no target changes a file. */
bool draft_add_restarts(struct draft *d);
/* Adds a moving outage, and perhaps restarts at file changes and a power loss. False if no outage can move. */
bool draft_add_peers(struct draft *d);

#endif
