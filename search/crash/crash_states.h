/*
 * Chooses the crash states that -explore tries, and their order. A store has thousands of states but few
 * classes of crash point, and a bug usually lies in a rare class. So the least tried class comes next, with a few
 * states of one of its points. The run of a state can list the crash points of its own recovery, which have
 * DEPTH_RECOVERY.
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
	const struct plan *earlier; /* the faults that lead to this point; may be NULL */
	uint64_t seed;
	uint64_t first; /* the index of its first state among all states of its depth */
	unsigned total, left;
	int *untried; /* private */
};

/*
 * Special values of crash_state.state. STATE_CRASH loses no data. STATE_LOSES minus an enum disk_action loses only the
 * operations of that kind. A positive value is a state number for policy=each.
 */
enum { STATE_CRASH = 0, STATE_LOSES = -1 };

struct crash_state {
	struct listed_point *point;
	int state;
	unsigned nth; /* how many tries the class had before this one */
};

struct crash_states {
	struct rng rng; /* the caller initialises it */
	struct crash_level {
		struct listed_point **points; /* in the order in which they were listed */
		size_t npoints, in_order;
		struct crash_class **classes;
		size_t nclasses;
		struct map by_id;
		uint64_t states, tried;
		bool has_more;              /* some point has more states than were listed */
		struct listed_point *batch; /* the point from which the next `batch_left` states are taken */
		unsigned batch_left;
	} level[CRASH_DEPTHS];
	struct plan **plans;
	size_t nplans;
};

/* Adds the crash points that a run has listed in `survey`. The run had `seed` and the faults `earlier`, or NULL. */
void crash_states_add(struct crash_states *cs, enum crash_depth depth, const struct buf *survey, uint64_t seed,
		      const struct plan *earlier);
/*
 * Returns how often the least tried class of crash points that has a state left was tried, or UINT_MAX if there is
 * none. Returns 0 while crash_states_by_class() has further states to take from its current crash point.
 */
unsigned crash_states_least_tries(const struct crash_states *cs, enum crash_depth depth);
/*
 * Sets *out to the next crash state to try. It takes a few states in a row from one crash point, and then picks a point
 * of the least tried class. Returns false if no state is left.
 */
bool crash_states_by_class(struct crash_states *cs, enum crash_depth depth, struct crash_state *out);
/*
 * Sets *out to the untried crash state that is earliest in the run, so that each snapshot can be made from the previous
 * one. Returns false if no state is left.
 */
bool crash_states_in_order(struct crash_states *cs, enum crash_depth depth, struct crash_state *out);
/* Counts a state as tested. Call this when its run has reached the crash point. */
void crash_states_count(struct crash_states *cs, const struct crash_state *state);

/* Returns the power loss that produces the state, without an id or a downtime. */
struct fault_spec crash_state_fault(const struct crash_state *state);
/* Configures a run to list the crash points of its recovery from `state`, with at most `states` states each. */
void crash_state_list_recovery(const struct crash_state *state, unsigned states, struct run_config *cfg);
/* Requests a snapshot just before the state's crash point, from which the point's other states can start. */
void crash_state_snapshot(const struct crash_state *state, const struct run_config *cfg,
			  struct snapshot_points *points);

/* Appends a summary such as "all 41 classes of crash state, and 697 of 697 states; in recovery, 12 of 30 classes". */
void crash_states_describe(const struct crash_states *cs, struct buf *out);
void crash_states_clear(struct crash_states *cs);

#endif
