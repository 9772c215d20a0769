/*
 * The crash states that `hunt` and -explore try, and their order. A store has thousands of states but few classes of
 * crash point, and a bug usually lies in a rare class. So the least tried class comes next, with a few states of one of
 * its points. The run of a state can list the points of its own recovery, whose states have depth 2.
 */
#ifndef SEARCH_CRASH_CRASH_STATES_H
#define SEARCH_CRASH_CRASH_STATES_H

#include "base/map.h"
#include "base/rng.h"
#include "run/config/plan/plan.h"
#include "run/run.h"

enum crash_depth { DEPTH_FIRST, DEPTH_RECOVERY, CRASH_DEPTHS };

struct crash_class;

struct listed_point {
	struct crash_point *at;
	struct crash_class *cls;
	enum crash_depth depth;
	const struct plan *earlier; /* the faults that lead to it; may be NULL */
	uint64_t seed;
	uint64_t first; /* the number of its first state among those of its depth, from 0 */
	unsigned total, left;
	int *untried; /* private */
};

/* A state of a point: one of these, or its number for policy=each. */
enum { STATE_CRASH = 0, STATE_LOSES = -1 /* minus an enum disk_action: only those operations are lost */ };

struct crash_state {
	struct listed_point *point;
	int state;
	unsigned nth;    /* among the tries of its class, from 0 */
	bool is_leading; /* the first state of its class, or the first in which all is lost */
};

struct crash_states {
	/* Set by the caller. */
	bool numbered_only; /* the first depth has each point's numbered states, and no others */
	bool without_power, without_crash;
	struct rng rng;
	/* The tries that earlier searches have given a class, if one has reached it. May be NULL. */
	unsigned (*earlier_tries)(struct crash_states *cs, enum crash_depth depth, uint64_t cls);

	struct crash_level {
		struct listed_point **points; /* in the order in which they were listed */
		size_t npoints, in_order;
		struct crash_class **classes;
		size_t nclasses;
		struct map by_id;
		uint64_t states, tried;
		bool has_more;              /* than those states */
		struct listed_point *batch; /* gives the next `batch_left` states */
		unsigned batch_left;
	} level[CRASH_DEPTHS];
	struct plan **plans;
	size_t nplans;
};

/* Adds the points of a run with this seed and these faults, which may be NULL. */
void crash_states_add(struct crash_states *cs, enum crash_depth depth, const struct buf *survey, uint64_t seed,
		      const struct plan *earlier);
/* The tries of the least tried class that has a state left; UINT_MAX if there is none. */
unsigned crash_states_least_tries(const struct crash_states *cs, enum crash_depth depth);
/* Takes a state of that class. False if there is none. */
bool crash_states_by_class(struct crash_states *cs, enum crash_depth depth, struct crash_state *out);
/* Takes the earliest state that is left, which lets each snapshot follow from the last. False if there is none. */
bool crash_states_in_order(struct crash_states *cs, enum crash_depth depth, struct crash_state *out);
/* The run of the state has reached its point. */
void crash_states_count(struct crash_states *cs, const struct crash_state *state);
/* Makes the state's class wait as if it had had more tries. */
void crash_state_postpone_class(const struct crash_state *state, unsigned tries);

/* The fault, without an id or a downtime. */
struct fault_spec crash_state_fault(const struct crash_states *cs, const struct crash_state *state);
/* Makes a run list the points of its recovery from the state, with so many states each at most. */
void crash_state_list_recovery(const struct crash_state *state, unsigned states, struct run_config *cfg);
/* Adds a snapshot from which the point's other states can start. */
void crash_state_snapshot(const struct crash_state *state, const struct run_config *cfg,
			  struct snapshot_points *points);

/* Appends "all 41 classes of crash state, and 697 of 697 states; in recovery, 12 of 30 classes". */
void crash_states_describe(const struct crash_states *cs, struct buf *out);
size_t crash_classes_reached(const struct crash_level *level);
void crash_states_clear(struct crash_states *cs);

#endif
