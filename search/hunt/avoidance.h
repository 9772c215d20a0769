/* What keeps a run from failing for causes that are already known. */
#ifndef HUNT_AVOIDANCE_H
#define HUNT_AVOIDANCE_H

#include "run/config/plan/plan.h"
#include "run/result/cause.h"

/* The remedies and the faults to leave out for the known causes. A zeroed one avoids nothing. */
struct avoidance {
	json_t *remedy;           /* the options that fix the known causes (run/result/cause.h); may be NULL */
	struct plan crash_points; /* faults that restart a node at a syscall */
	struct plan outages;      /* outages that a script without retries did not survive; longer ones count too */
};

/* Adds a remedy of the causes. If they have none, it adds the last crash point of the plan, if there is one. */
void avoidance_learn(struct avoidance *a, const struct causes *causes, const struct plan *plan);
/* Adds the crash point of a run that failed because of a restart, if all its restarts were at that one point. */
void avoidance_learn_only_point(struct avoidance *a, const struct plan *applied);
/* Adds the plan's only effective fault to the avoided outages, if it is an outage that names its nodes. */
void avoidance_learn_outage(struct avoidance *a, const struct plan *applied);
/* Returns whether the plan has faults that `given` lacks, and all of those are avoided outages. */
bool avoidance_leaves_nothing(const struct avoidance *a, const struct plan *plan, const struct plan *given);
void avoidance_merge(struct avoidance *into, const struct avoidance *other);
bool avoidance_is_empty(const struct avoidance *a);
/* Removes the outages and the faults at the crash points from the plan, except those that `given` has too. */
void avoidance_prune(const struct avoidance *a, struct plan *plan, const struct plan *given);
/* Appends what is avoided as one printable line without a newline, such as "-durable 'create:data/log'". */
void avoidance_describe(const struct avoidance *a, struct buf *out);
void avoidance_clear(struct avoidance *a);

#endif
