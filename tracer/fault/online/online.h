/*
 * Generators that choose faults at the syscalls of a run (KIND_GENERATOR). After the first fault no plan can know which
 * node leads, or when it installs a snapshot, but the run can follow what the nodes do.
 *
 * A generator adds an ordinary entry whose trigger is the present syscall, and the engine fires it like any other. So
 * the applied plan, which omits the generator, repeats the run. Stored runs also repeat the generator itself: a change
 * of its choices needs a new setting.
 */
#ifndef TRACER_FAULT_ONLINE_ONLINE_H
#define TRACER_FAULT_ONLINE_ONLINE_H

#include "base/map.h"
#include "run/config/fault_spec.h"
#include "tracer/fault/call_place.h"

struct fault;
struct faults;
struct node;
struct rng;

/* Generators leave the nodes from this index on alone. */
enum { ONLINE_NODES_MAX = 64 };

/* The state that all these generators share. Each generator's own struct has it as its first member. */
struct online {
	struct online *next;
	struct fault *entry;
	struct callset calls; /* the syscalls that the generator sees */
	struct call_history history;
	unsigned made;
	void (*call)(struct online *o, struct call *c, const struct call_place *place);
	void (*line)(struct online *o, const struct node *n, const char *line); /* may be NULL */
};

/* How often each class of syscalls has occurred. */
struct online_classes {
	struct map counts;
	uint64_t total;
};

/* ---- for the engine ---- */

/*
 * Shows a syscall to the generators, which may add faults at it. Call it before the syscall is matched against the
 * plan, and only while faults may start.
 */
void online_call(struct faults *fs, struct call *c);
void online_line(struct faults *fs, const struct node *n, const char *line);

/* ---- for generators ---- */

/* Registers a generator for the plan's `entry`. It will see the syscalls of the set `calls`, such as "%disk". */
void online_begin(struct online *o, struct fault *entry, const char *calls);
int64_t online_setting(const struct online *o, const char *name);
/* Returns true with the probability that the named setting gives in millionths. */
bool online_choose_by_setting(struct online *o, const char *chance);
/*
 * Counts a syscall of the class `cls`, a hash that similar syscalls share, and returns at random whether it gets a
 * fault. On average one syscall in `mean` does, and a rare class gets as many faults as a frequent one.
 */
bool online_choose_by_class(struct online_classes *all, uint64_t cls, int64_t mean, struct rng *r);
/*
 * Returns whether a fault of this kind may hit the node now: the node is a target, is up, and is not a starting
 * dependency.
 */
bool online_may_hit(const struct online *o, const struct node *n, const struct fault_kind *k);
/*
 * Gives the fault the present syscall as its trigger, adds it to the run, and clears *spec. Returns NULL instead if it
 * would exceed max_down or the setting `count`.
 */
struct fault *online_add(struct online *o, struct fault_spec *spec, struct call *c, const struct call_place *place);
/* Makes an active fault from online_add() end within `ns` from now, and updates its for= setting. `f` may be NULL. */
void online_end_within(struct fault *f, int64_t ns);

#endif
